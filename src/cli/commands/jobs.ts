import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { printableName, printableText } from "../../terminal/escape-control-characters.ts";
import { type JobSummary, summarizeJobs } from "../../views/health-and-job-summaries.ts";
import { findJobLoad, summarizeJobLoad } from "../../views/job-load-summaries.ts";
import { defineCommand } from "../command-definition.ts";
import { selectClusters } from "../fetch-clusters.ts";
import { formatAge, formatJson, formatTable } from "../terminal-output-formatting.ts";

const jobHeader = ["NAMESPACE", "CLUSTER", "ID", "JOB", "STATUS", "PROTECTED", "REASON"];
/** These columns come last, so that scripts find the others in the same place with and without load signals. */
const loadHeader = ["ITEMS/S", "QUEUE", "LAG", "SAMPLED", "LOAD"];

export const jobs = defineCommand({
  name: "jobs",
  description: "lists the active streaming jobs, and why a job is not running",
  details:
    "Shows up to 100 jobs per JetCluster, read from its status. Without a name, covers all JetClusters. " +
    "With spec.monitoring.loadSignals, also shows each job's load and how long ago it was sampled.",
  positionals: [{ name: "NAME", required: false }],
  options: {},
  examples: ["kubectl jet jobs orders", "kubectl jet jobs -A -o json"],
  accepts: { allNamespaces: true, json: true },
  async run(call) {
    const { terminal, json } = call;
    const clusters = await selectClusters(call.connect(), call);
    if (json) {
      await terminal.print(formatJson({ jobs: clusters.flatMap(jobsAsJson) }));
      return 0;
    }
    const showsLoad = clusters.some(({ status }) => status?.load !== undefined);
    const rows = clusters.flatMap((cluster) => {
      const { namespace, name } = cluster.metadata;
      return summarizeJobs(cluster).map((job) => [
        namespace,
        name,
        printableName(job.id),
        ...jobRow(job),
        ...(showsLoad ? loadCells(cluster, job.id, call.now) : []),
      ]);
    });
    if (rows.length === 0) terminal.printError("No active streaming jobs.\n");
    else await terminal.print(formatTable(terminal, [[...jobHeader, ...(showsLoad ? loadHeader : [])], ...rows]));
    return 0;
  },
});

function jobsAsJson(cluster: JetCluster) {
  const { namespace, name } = cluster.metadata;
  return (cluster.status?.jobs ?? []).map((job) => {
    const load = findJobLoad(cluster, job.id);
    return { namespace, cluster: name, ...job, ...(load && { load }) };
  });
}

function loadCells(cluster: JetCluster, jobId: string, now: number): string[] {
  const { itemsPerSecond, queueFill, lag, sampledAt, state } = summarizeJobLoad(cluster, jobId);
  const sampled = sampledAt === undefined ? "" : `${formatAge(sampledAt, now)} ago`;
  return [itemsPerSecond, queueFill, lag, sampled, printableName(state)];
}

/** Returns the cells for a job's name, status, protection and reason. */
export function jobRow({ name, status, protection, problems }: JobSummary): string[] {
  return [printableName(name), printableText(status), protection, printableText(problems)];
}
