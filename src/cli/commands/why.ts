import type { Condition, JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { namespacedName, selectClusters } from "../clusters.ts";
import { defineCommand } from "../command.ts";
import {
  createCommandRewriter,
  formatObstacle,
  paragraph,
  withAcceptCommands,
  withConnectionFlags,
} from "../obstacle-text.ts";
import { colorize, formatJson, type Terminal } from "../terminal.ts";
import { findObstacles, findRisks, type Obstacle } from "../views/obstacles.ts";

export const why = defineCommand({
  name: "why",
  about: "what stands in the way, and the command that helps",
  details: `Read what it says before you run a command: it says when it helps, and what it costs.
Ends with 3 when something stands in the way. Without a name: all JetClusters.`,
  words: [{ name: "NAME", needed: false }],
  options: {},
  examples: ["kubectl jet why orders", "kubectl jet why -A"],
  takes: { allNamespaces: true, json: true },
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
    return `${namespacedName(cluster)}: ${colorize(terminal, "green", "nothing stands in the way")}\n`;
  return obstacles.map((obstacle) => formatObstacle(terminal, cluster, obstacle, now)).join("");
}

function formatRisk(terminal: Terminal, { type, status, reason, message }: Condition): string {
  return paragraph(terminal, "Risk", `${type} is ${status} (${reason}): ${message}`);
}
