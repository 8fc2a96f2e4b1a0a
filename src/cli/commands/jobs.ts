import { printableName, printableText } from "../../terminal/escape-control-characters.ts";
import { type JobSummary, summarizeJobs } from "../../views/health-and-job-summaries.ts";
import { defineCommand } from "../command-definition.ts";
import { selectClusters } from "../fetch-clusters.ts";
import { formatJson, formatTable } from "../terminal-output-formatting.ts";

export const jobs = defineCommand({
  name: "jobs",
  description: "lists the active streaming jobs, and why a job is not running",
  details: "Shows up to 100 jobs per JetCluster, read from its status. Without a name, covers all JetClusters.",
  positionals: [{ name: "NAME", required: false }],
  options: {},
  examples: ["kubectl jet jobs orders", "kubectl jet jobs -A -o json"],
  accepts: { allNamespaces: true, json: true },
  async run(call) {
    const { terminal, json } = call;
    const clusters = await selectClusters(call.connect(), call);
    if (json) {
      const all = clusters.flatMap(({ metadata: { namespace, name }, status }) =>
        (status?.jobs ?? []).map((job) => ({ namespace, cluster: name, ...job })),
      );
      await terminal.print(formatJson({ jobs: all }));
      return 0;
    }
    const rows = clusters.flatMap((cluster) => {
      const { namespace, name } = cluster.metadata;
      return summarizeJobs(cluster).map((job) => [namespace, name, printableName(job.id), ...jobRow(job)]);
    });
    if (rows.length === 0) terminal.printError("No active streaming jobs.\n");
    else
      await terminal.print(
        formatTable(terminal, [["NAMESPACE", "CLUSTER", "ID", "JOB", "STATUS", "PROTECTED", "REASON"], ...rows]),
      );
    return 0;
  },
});

/** Returns the cells for a job's name, status, protection and reason. */
export function jobRow({ name, status, protection, problems }: JobSummary): string[] {
  return [printableName(name), printableText(status), protection, printableText(problems)];
}
