import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import type { Condition, JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { describeMissingInput } from "../../jetjob/core/status/flow-status.ts";
import { findObstacles, findRisks, type Obstacle } from "../../views/blockers-and-risks.ts";
import { currentJobError, findJetJobObstacles } from "../../views/jet-job-summaries.ts";
import { createCommandRewriter, withAcceptCommands, withConnectionFlags } from "../../views/suggested-commands.ts";
import type { Session } from "../api-server-session.ts";
import { defineCommand } from "../command-definition.ts";
import { objectTitle } from "../fetch-clusters.ts";
import { formatObstacle, paragraph } from "../format-obstacles.ts";
import { selectClustersAndJetJobs } from "../jetjob/fetch-jet-jobs.ts";
import { errorText, flowText, rolloutText } from "../jetjob/format-job-status.ts";
import { colorize, formatJson, type Terminal } from "../terminal-output-formatting.ts";

export const why = defineCommand({
  name: "why",
  description: "explains what blocks a cluster or a JetJob, and which command resolves it",
  details: `Before you run a suggested command, read the explanation of when it helps and what its consequences are.
Exits with code 3 if there is a blocker. A cluster is checked with its JetJobs. Without a name, checks all of them.`,
  positionals: [{ name: "NAME", required: false }],
  options: {},
  examples: ["kubectl jet why orders", "kubectl jet why jetjob/fraud", "kubectl jet why -A"],
  accepts: { allNamespaces: true, json: true, jetJobs: true },
  async run(call) {
    const { terminal, json, now } = call;
    const session = call.connect();
    const selection = await selectClustersAndJetJobs(session, call);
    const clusters = selection.clusters.map((cluster) => explainCluster(session, cluster));
    const jobs = selection.jobs.map((job) => explainJob(session, job));
    if (json) {
      await terminal.print(formatJson({ clusters: clusters.map(toJson), jetJobs: jobs.map(toJson) }));
    } else {
      for (const { object, obstacles, risks } of clusters) {
        const shown = obstacles.map((obstacle) => withAcceptCommands(session, object, obstacle));
        const riskLines = risks.map((risk) => formatRisk(terminal, risk));
        const pending = shown.length > 0 ? formatPendingChange(terminal, object) : "";
        await terminal.print([formatObstacles(terminal, object, shown, now), pending, ...riskLines].join(""));
      }
      for (const job of jobs) await terminal.print(formatJobExplanation(terminal, job, now));
    }
    return [...clusters, ...jobs].some(({ obstacles }) => obstacles.length > 0) ? 3 : 0;
  },
});

function explainCluster(session: Session, object: JetCluster) {
  const rewrite = createCommandRewriter(session, object);
  return {
    object,
    obstacles: findObstacles(object).map((obstacle) => withConnectionFlags(session, object, obstacle)),
    risks: findRisks(object).map((risk) => ({ ...risk, message: rewrite(risk.message) })),
  };
}

function explainJob(session: Session, object: JetJob) {
  const obstacles = findJetJobObstacles(object).map((obstacle) => withConnectionFlags(session, object, obstacle));
  return {
    object,
    obstacles,
    error: currentJobError(object),
    rollout: object.status?.rollout,
    flow: object.status?.flow,
  };
}

function toJson({ object: { metadata }, ...rest }: { readonly object: JetCluster | JetJob }) {
  return { namespace: metadata.namespace, name: metadata.name, ...rest };
}

function formatJobExplanation(terminal: Terminal, explained: ReturnType<typeof explainJob>, now: number): string {
  const { object, obstacles, error, rollout, flow } = explained;
  const data = flowText(object.status, now);
  const risk = describeMissingInput(flow);
  return [
    formatObstacles(terminal, object, obstacles, now),
    rollout ? paragraph(terminal, "Rollout", rolloutText(rollout, now)) : "",
    error ? paragraph(terminal, "Error", errorText(error, now)) : "",
    data ? paragraph(terminal, "Data", data) : "",
    risk ? paragraph(terminal, "Risk", risk) : "",
  ].join("");
}

function formatObstacles(
  terminal: Terminal,
  object: JetCluster | JetJob,
  obstacles: readonly Obstacle[],
  now: number,
): string {
  if (obstacles.length === 0) return `${objectTitle(object)}: ${colorize(terminal, "green", "nothing is blocked")}\n`;
  return obstacles.map((obstacle) => formatObstacle(terminal, object, obstacle, now)).join("");
}

/** A blocker describes the current step, and not the request that waits behind it. */
function formatPendingChange(terminal: Terminal, cluster: JetCluster): string {
  const { spec, status } = cluster;
  if (findCondition(cluster, "Suspended")?.status === "True" || status?.operation?.kind === "Stop") return "";
  const change =
    spec.suspend || spec.replicas === 0 ? "the requested stop has not begun" : status?.pendingTemplate?.reason;
  return change === undefined ? "" : paragraph(terminal, "Pending", change);
}

function formatRisk(terminal: Terminal, { type, status, reason, message }: Condition): string {
  return paragraph(terminal, "Risk", `${type} is ${status} (${reason}): ${message}`);
}
