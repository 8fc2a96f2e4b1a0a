import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { printableName, printableText } from "../../terminal/printable.ts";
import { selectClusters } from "../clusters.ts";
import { defineCommand } from "../command.ts";
import { formatJson, formatTable } from "../terminal.ts";

export const jobs = defineCommand({
  name: "jobs",
  about: "lists the active streaming jobs, and why a job is not running",
  details: "Shows up to 100 jobs per JetCluster, read from its status. Without a name, covers all JetClusters.",
  words: [{ name: "NAME", needed: false }],
  options: {},
  examples: ["kubectl jet jobs orders", "kubectl jet jobs -A -o json"],
  takes: { allNamespaces: true, json: true },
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
      const ids = cluster.status?.jobs?.map(({ id }) => printableName(id)) ?? [];
      return jobRows([cluster]).map((row, index) => [namespace, name, ids[index] ?? "", ...row]);
    });
    if (rows.length === 0) terminal.complain("No active streaming jobs.\n");
    else
      await terminal.print(
        formatTable(terminal, [["NAMESPACE", "CLUSTER", "ID", "JOB", "STATUS", "PROTECTED", "REASON"], ...rows]),
      );
    return 0;
  },
});

/** Returns one row per job, with its name, status, protection and reason. */
export function jobRows(clusters: readonly JetCluster[]): string[][] {
  return clusters.flatMap(({ status }) =>
    (status?.jobs ?? []).map(({ id, name, status: jobStatus, protected: isProtected, quorum, reason, snapshot }) => {
      const damage = snapshot?.state === "Incomplete" ? "its snapshots are incomplete" : undefined;
      const why = [reason, damage].filter((each) => each !== undefined).join("; ");
      return [
        printableName(name ?? id),
        printableText(jobStatus),
        protectionText(isProtected, quorum),
        printableText(why),
      ];
    }),
  );
}

function protectionText(isProtected: boolean | undefined, quorum: number | undefined): string {
  if (isProtected === undefined) return "";
  if (!isProtected) return "no";
  return quorum === undefined ? "yes" : `needs ${quorum} members`;
}
