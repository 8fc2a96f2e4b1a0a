import type { Condition, JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { findObstacles, findRisks, type Obstacle } from "../../views/blockers-and-risks.ts";
import { defineCommand } from "../command-definition.ts";
import { namespacedName, selectClusters } from "../fetch-clusters.ts";
import {
  createCommandRewriter,
  formatObstacle,
  paragraph,
  withAcceptCommands,
  withConnectionFlags,
} from "../format-obstacles.ts";
import { colorize, formatJson, type Terminal } from "../terminal-output-formatting.ts";

export const why = defineCommand({
  name: "why",
  description: "explains what blocks a cluster, and which command resolves it",
  details: `Before you run a suggested command, read the explanation of when it helps and what its consequences are.
Exits with code 3 if there is a blocker. Without a name, checks all JetClusters.`,
  positionals: [{ name: "NAME", required: false }],
  options: {},
  examples: ["kubectl jet why orders", "kubectl jet why -A"],
  accepts: { allNamespaces: true, json: true },
  async run(call) {
    const { terminal, json, now } = call;
    const session = call.connect();
    const found = (await selectClusters(session, call)).map((cluster) => ({
      cluster,
      obstacles: findObstacles(cluster).map((obstacle) => withConnectionFlags(session, cluster, obstacle)),
      risks: findRisks(cluster).map((risk) => ({
        ...risk,
        message: createCommandRewriter(session, cluster)(risk.message),
      })),
    }));
    if (json) {
      const clusters = found.map(({ cluster: { metadata }, ...rest }) => ({
        namespace: metadata.namespace,
        name: metadata.name,
        ...rest,
      }));
      await terminal.print(formatJson({ clusters }));
    } else {
      for (const { cluster, obstacles, risks } of found) {
        const shown = obstacles.map((obstacle) => withAcceptCommands(session, cluster, obstacle));
        await terminal.print(
          [
            formatClusterObstacles(terminal, cluster, shown, now),
            ...risks.map((risk) => formatRisk(terminal, risk)),
          ].join(""),
        );
      }
    }
    return found.some(({ obstacles }) => obstacles.length > 0) ? 3 : 0;
  },
});

function formatClusterObstacles(
  terminal: Terminal,
  cluster: JetCluster,
  obstacles: readonly Obstacle[],
  now: number,
): string {
  if (obstacles.length === 0)
    return `${namespacedName(cluster)}: ${colorize(terminal, "green", "nothing is blocked")}\n`;
  return obstacles.map((obstacle) => formatObstacle(terminal, cluster, obstacle, now)).join("");
}

function formatRisk(terminal: Terminal, { type, status, reason, message }: Condition): string {
  return paragraph(terminal, "Risk", `${type} is ${status} (${reason}): ${message}`);
}
