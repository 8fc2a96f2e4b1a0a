import type { JetCluster, JetClusterStatus } from "../api/jetcluster/jet-cluster.ts";
import { formatShortSize } from "../lib/format-numbers.ts";
import { printableName, printableText } from "../terminal/escape-control-characters.ts";
import type { Cell } from "../terminal/table.ts";
import { findObstacles, findRisks } from "../views/blockers-and-risks.ts";
import { summarizeHealth, summarizeJobs } from "../views/health-and-job-summaries.ts";
import { jobRow } from "./commands/jobs.ts";
import { namespacedName } from "./fetch-clusters.ts";
import {
  coloredCell,
  colorize,
  durationText,
  formatAge,
  formatKeyValues,
  formatTable,
  renderCell,
  type Terminal,
} from "./terminal-output-formatting.ts";

const maxJobsShown = 10;
const healthColors = { Healthy: "green", Progressing: "yellow", NeedsUser: "red" } as const;

/**
 * Returns the value of the STATUS column of `kubectl get`. It is green if the cluster is healthy, and red if the user
 * must act.
 */
export function statusCell(terminal: Terminal, cluster: JetCluster): Cell {
  const { reason, level } = summarizeHealth(cluster);
  return coloredCell(terminal, healthColors[level], reason);
}

type PluginCommandFormatter = (rest: string) => string;

/**
 * Formats the status of one cluster to fit on one screen. Where details are left out, it names the command that shows
 * them.
 */
export function formatStatusScreen(
  terminal: Terminal,
  cluster: JetCluster,
  now: number,
  plugin: PluginCommandFormatter,
): string {
  const { namespace, name } = cluster.metadata;
  const obstacles = findObstacles(cluster);
  const jobs = summarizeJobs(cluster).map(jobRow);
  const risks = findRisks(cluster).map(({ type, reason }) => [printableText(type), printableText(reason)]);
  const more = jobs.length - maxJobsShown;
  const parts = [
    `${colorize(terminal, "bold", namespacedName(cluster))}: ${renderCell(statusCell(terminal, cluster))}\n${formatKeyValues(terminal, summaryRows(cluster, now))}`,
    formatMembers(terminal, cluster.status),
    jobs.length > 0 &&
      formatTable(terminal, [["JOB", "STATUS", "PROTECTED", "REASON"], ...jobs.slice(0, maxJobsShown)]),
    more > 0 && `… and ${more} more: ${plugin(`jobs ${name} -n ${namespace}`)}\n`,
    risks.length > 0 && formatTable(terminal, [["RISK", "REASON"], ...risks]),
    obstacles.length > 0 && formatObstacleTable(terminal, obstacles, now),
    obstacles.length + risks.length > 0 && `For remedies, run: ${plugin(`why ${name} -n ${namespace}`)}\n`,
  ];
  return `${parts.filter((part) => part !== false && part !== "").join("\n")}`;
}

function summaryRows(cluster: JetCluster, now: number): [string, string][] {
  const { spec, status = {} } = cluster;
  const { version, clusterState, quorum, jobsSummary, archive, operation, lastOperation, pendingTemplate } = status;
  const desired = spec.suspend || spec.replicas === 0 ? "stop requested" : `${spec.replicas} desired`;
  const ready = `${status.readyMembers ?? 0} of ${status.replicas ?? 0} ready`;
  const neededBy = quorum?.neededBy === undefined ? "" : ` by ${quorum.neededBy}`;
  const rows: [string, string | undefined | false][] = [
    ["Version", version],
    ["Members", `${ready}, ${desired}${clusterState === undefined ? "" : `, ${clusterState}`}`],
    ["Quorum", quorum && `${quorum.live} of ${quorum.base} in one view, ${quorum.needed} needed${neededBy}`],
    ["Jobs", jobsSummary && `${jobsSummary} running`],
    [
      "Archive",
      archive &&
        `${archive.generation}, verified ${formatAge(archive.verifiedAt, now)} ago, ${formatShortSize(archive.bytes)}, ${archive.jobs} jobs`,
    ],
    ["Backups", spec.backup && backupText(cluster, now)],
    ["Operation", operation && operationText(operation, now)],
    [
      "Last operation",
      lastOperation &&
        `${lastOperation.kind}: ${lastOperation.result}, ${formatAge(lastOperation.finishedAt, now)} ago${lastOperation.message === undefined ? "" : `: ${lastOperation.message}`}`,
    ],
    ["Restart", pendingTemplate?.reason],
  ];
  return rows.flatMap(([fact, value]) => (value ? [[fact, printableText(value)]] : []));
}

function backupText({ spec, status = {} }: JetCluster, now: number): string {
  const { archive, backupInBucket, lastBackupFailure } = status;
  const age = (since: string | undefined) => (since === undefined ? "none" : `${formatAge(since, now)} old`);
  return [
    `on the volume: ${age(archive?.copiedSince ?? archive?.verifiedAt)}`,
    ...(spec.backup?.to ? [`in the bucket: ${age(backupInBucket?.copiedSince)}`] : []),
    ...(lastBackupFailure ? [`failing for ${formatAge(lastBackupFailure.since, now)}`] : []),
  ].join("; ");
}

function operationText(
  { kind, from, to, step, startedAt, progress }: NonNullable<JetClusterStatus["operation"]>,
  now: number,
): string {
  const sizes = from === undefined || to === undefined || from === to ? "" : ` from ${from} to ${to} members`;
  const left = progress?.secondsLeft === undefined ? "" : `, about ${durationText(progress.secondsLeft * 1_000)} left`;
  const progressText = progress
    ? `; ${progress.step}: ${progress.entries} of ${progress.entriesTotal} entries${left}`
    : "";
  return `${kind}${sizes}, step ${step}, for ${formatAge(startedAt, now)}${progressText}`;
}

function formatMembers(terminal: Terminal, { members = [], views = [] }: JetClusterStatus = {}): string {
  if (members.length === 0) return "";
  const rows = members.map(({ pod, state, master, safe, address }) => {
    const backups = safe === undefined ? "" : coloredCell(terminal, safe ? "green" : "yellow", safe ? "yes" : "no");
    return [
      printableName(pod),
      coloredCell(terminal, state === "Joined" ? "green" : "yellow", printableText(state)),
      master ? "yes" : "",
      backups,
      printableText(address ?? ""),
    ];
  });
  const split = views.map(({ members: seen, heldBy }) => `${heldBy.join(", ")} sees ${seen.join(", ")}`);
  const disagreement =
    split.length === 0 ? "" : colorize(terminal, "red", `Members disagree: ${printableText(split.join("; "))}`);
  return `${formatTable(terminal, [["MEMBER", "STATE", "MASTER", "SAFE", "ADDRESS"], ...rows])}${disagreement === "" ? "" : `${disagreement}\n`}`;
}

function formatObstacleTable(terminal: Terminal, obstacles: ReturnType<typeof findObstacles>, now: number): string {
  const rows = obstacles.map(({ check, observed, since }) => [
    coloredCell(terminal, "yellow", check),
    since === undefined ? "" : formatAge(since, now),
    printableText(observed),
  ]);
  return formatTable(terminal, [["WAITS FOR", "AGE", "SEEN"], ...rows]);
}
