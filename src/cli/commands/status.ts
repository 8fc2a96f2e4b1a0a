import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { printableText } from "../../terminal/escape-control-characters.ts";
import { findObstacles } from "../../views/blockers-and-risks.ts";
import { summarizeCluster } from "../../views/health-and-job-summaries.ts";
import { defineCommand } from "../command-definition.ts";
import { selectClusters } from "../fetch-clusters.ts";
import { formatStatusScreen, statusCell } from "../format-cluster-status.ts";
import { formatJson, formatTable, type Terminal } from "../terminal-output-formatting.ts";

export const status = defineCommand({
  name: "status",
  description: "shows members, quorum, jobs, the current operation and any blockers",
  details: "Without a name, prints one line for each JetCluster.",
  positionals: [{ name: "NAME", required: false }],
  options: {},
  examples: ["kubectl jet status orders", "kubectl jet status -A", "kubectl jet status orders -o json"],
  accepts: { allNamespaces: true, json: true },
  async run(call) {
    const { terminal, json, now, positionals } = call;
    const session = call.connect();
    const clusters = await selectClusters(session, call);
    if (json) {
      await terminal.print(formatJson({ clusters: clusters.map(summarizeCluster) }));
    } else if (positionals.length === 0) {
      await terminal.print(clusters.length === 0 ? "" : formatOverview(terminal, clusters, call.allNamespaces));
      if (clusters.length === 0)
        terminal.printError(`No JetClusters found${call.allNamespaces ? "" : ` in namespace ${session.namespace}`}.\n`);
    } else {
      for (const cluster of clusters) await terminal.print(formatStatusScreen(terminal, cluster, now, session.plugin));
    }
    return 0;
  },
});

function formatOverview(terminal: Terminal, clusters: readonly JetCluster[], allNamespaces: boolean): string {
  const head = ["NAME", "READY", "STATE", "QUORUM", "JOBS", "STATUS", "WAITS FOR"];
  const rows = clusters.map((cluster) => {
    const {
      readyMembers = 0,
      replicas = 0,
      clusterState = "",
      quorumSummary = "",
      jobsSummary = "",
    } = cluster.status ?? {};
    const [first] = findObstacles(cluster);
    return [
      ...[
        cluster.metadata.name,
        `${readyMembers}/${replicas}`,
        printableText(clusterState),
        quorumSummary,
        jobsSummary,
      ],
      ...[statusCell(terminal, cluster), first ? printableText(first.observed) : ""],
    ];
  });
  if (!allNamespaces) return formatTable(terminal, [head, ...rows]);
  const namespaces = clusters.map(({ metadata }) => metadata.namespace);
  return formatTable(terminal, [
    ["NAMESPACE", ...head],
    ...rows.map((row, index) => [namespaces[index] ?? "", ...row]),
  ]);
}
