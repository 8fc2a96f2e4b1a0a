import type { Condition, JetCluster } from "../api/jet-cluster.ts";
import { clustersOf, namespacedName } from "./clusters.ts";
import { defineCommand } from "./command.ts";
import { commandsIn, obstacleText, paragraph, withAcceptCommands, withOptions } from "./obstacle-text.ts";
import { type Obstacle, obstaclesOf, risksOf } from "./obstacles.ts";
import { jsonText, painted, type Terminal } from "./terminal.ts";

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
    const found = (await clustersOf(session, call)).map((cluster) => ({
      cluster,
      obstacles: obstaclesOf(cluster).map((obstacle) => withOptions(session, cluster, obstacle)),
      risks: risksOf(cluster).map((risk) => ({ ...risk, message: commandsIn(session, cluster)(risk.message) })),
    }));
    if (json) {
      const clusters = found.map(({ cluster: { metadata }, ...rest }) => ({
        namespace: metadata.namespace,
        name: metadata.name,
        ...rest,
      }));
      await terminal.print(jsonText({ clusters }));
    } else {
      for (const { cluster, obstacles, risks } of found) {
        const shown = obstacles.map((obstacle) => withAcceptCommands(session, cluster, obstacle));
        await terminal.print(
          [clusterText(terminal, cluster, shown, now), ...risks.map((risk) => riskText(terminal, risk))].join(""),
        );
      }
    }
    return found.some(({ obstacles }) => obstacles.length > 0) ? 3 : 0;
  },
});

function clusterText(terminal: Terminal, cluster: JetCluster, obstacles: readonly Obstacle[], now: number): string {
  if (obstacles.length === 0)
    return `${namespacedName(cluster)}: ${painted(terminal, "green", "nothing stands in the way")}\n`;
  return obstacles.map((obstacle) => obstacleText(terminal, cluster, obstacle, now)).join("");
}

function riskText(terminal: Terminal, { type, status, reason, message }: Condition): string {
  return paragraph(terminal, "Risk", `${type} is ${status} (${reason}): ${message}`);
}
