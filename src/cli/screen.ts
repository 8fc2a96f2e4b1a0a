import type { JetCluster, JetClusterStatus } from "../api/jet-cluster.ts";
import { printableName, printableText } from "../terminal/printable.ts";
import { sizeText } from "../terminal/size.ts";
import type { Cell } from "../terminal/table.ts";
import { conditionOf, namespacedName } from "./clusters.ts";
import { jobRows } from "./jobs.ts";
import { obstaclesOf, risksOf } from "./obstacles.ts";
import {
  agoText,
  coloured,
  durationText,
  factsText,
  painted,
  paintedCell,
  rowsText,
  type Terminal,
} from "./terminal.ts";

const jobsShown = 10;

/**
 * Returns the value of the STATUS column of `kubectl get`. It is green if the cluster is healthy, and red if the user
 * must act.
 */
export function wordOf(terminal: Terminal, cluster: JetCluster): Cell {
  const ready = conditionOf(cluster, "Ready");
  const word = ready?.reason ?? "Unknown";
  if (ready?.status === "True") return coloured(terminal, word === "Ready" ? "green" : "red", word);
  const isStuck = conditionOf(cluster, "Stalled")?.status === "True";
  return coloured(terminal, isStuck ? "red" : "yellow", word);
}

type Plugin = (rest: string) => string;

/**
 * Formats the status of one cluster to fit on one screen. Where details are left out, it names the command that shows
 * them.
 */
export function screenOf(terminal: Terminal, cluster: JetCluster, now: number, plugin: Plugin): string {
  const { namespace, name } = cluster.metadata;
  const obstacles = obstaclesOf(cluster);
  const jobs = jobRows([cluster]);
  const risks = risksOf(cluster).map(({ type, reason }) => [printableText(type), printableText(reason)]);
  const more = jobs.length - jobsShown;
  const parts = [
    `${painted(terminal, "bold", namespacedName(cluster))}: ${paintedCell(wordOf(terminal, cluster))}\n${factsText(terminal, factRows(cluster, now))}`,
    memberText(terminal, cluster.status),
    jobs.length > 0 && rowsText(terminal, [["JOB", "STATUS", "PROTECTED", "REASON"], ...jobs.slice(0, jobsShown)]),
    more > 0 && `… and ${more} more: ${plugin(`jobs ${name} -n ${namespace}`)}\n`,
    risks.length > 0 && rowsText(terminal, [["RISK", "REASON"], ...risks]),
    obstacles.length > 0 && waitsText(terminal, obstacles, now),
    obstacles.length + risks.length > 0 && `What helps: ${plugin(`why ${name} -n ${namespace}`)}\n`,
  ];
  return `${parts.filter((part) => part !== false && part !== "").join("\n")}`;
}

function factRows(cluster: JetCluster, now: number): [string, string][] {
  const { spec, status = {} } = cluster;
  const { version, clusterState, quorum, jobsSummary, archive, operation, lastOperation, pendingTemplate } = status;
  const asked = spec.suspend || spec.replicas === 0 ? "to be stopped" : `${spec.replicas} asked for`;
  const ready = `${status.readyMembers ?? 0} of ${status.replicas ?? 0} ready`;
  const neededBy = quorum?.neededBy === undefined ? "" : ` by ${quorum.neededBy}`;
  const rows: [string, string | undefined | false][] = [
    ["Version", version],
    ["Members", `${ready}, ${asked}${clusterState === undefined ? "" : `, ${clusterState}`}`],
    ["Quorum", quorum && `${quorum.live} of ${quorum.base} in one view, ${quorum.needed} needed${neededBy}`],
    ["Jobs", jobsSummary && `${jobsSummary} running`],
    [
      "Archive",
      archive &&
        `${archive.generation}, verified ${agoText(archive.verifiedAt, now)} ago, ${sizeText(archive.bytes)}, ${archive.jobs} jobs`,
    ],
    ["Backups", spec.backup && backupText(cluster, now)],
    ["Operation", operation && operationText(operation, now)],
    [
      "Last operation",
      lastOperation &&
        `${lastOperation.kind}: ${lastOperation.result}, ${agoText(lastOperation.finishedAt, now)} ago${lastOperation.message === undefined ? "" : `: ${lastOperation.message}`}`,
    ],
    ["Restart", pendingTemplate?.reason],
  ];
  return rows.flatMap(([fact, value]) => (value ? [[fact, printableText(value)]] : []));
}

function backupText({ spec, status = {} }: JetCluster, now: number): string {
  const { archive, backupInBucket, lastBackupFailure } = status;
  const age = (since: string | undefined) => (since === undefined ? "none" : `${agoText(since, now)} old`);
  return [
    `on the volume: ${age(archive?.copiedSince ?? archive?.verifiedAt)}`,
    ...(spec.backup?.to ? [`in the bucket: ${age(backupInBucket?.copiedSince)}`] : []),
    ...(lastBackupFailure ? [`failing for ${agoText(lastBackupFailure.since, now)}`] : []),
  ].join("; ");
}

function operationText(
  { kind, from, to, step, startedAt, progress }: NonNullable<JetClusterStatus["operation"]>,
  now: number,
): string {
  const sizes = from === undefined || to === undefined || from === to ? "" : ` from ${from} to ${to} members`;
  const left = progress?.secondsLeft === undefined ? "" : `, about ${durationText(progress.secondsLeft * 1_000)} left`;
  const far = progress ? `; ${progress.step}: ${progress.entries} of ${progress.entriesTotal} entries${left}` : "";
  return `${kind}${sizes}, step ${step}, for ${agoText(startedAt, now)}${far}`;
}

function memberText(terminal: Terminal, { members = [], views = [] }: JetClusterStatus = {}): string {
  if (members.length === 0) return "";
  const rows = members.map(({ pod, state, master, safe, address }) => {
    const backups = safe === undefined ? "" : coloured(terminal, safe ? "green" : "yellow", safe ? "yes" : "no");
    return [
      printableName(pod),
      coloured(terminal, state === "Joined" ? "green" : "yellow", printableText(state)),
      master ? "yes" : "",
      backups,
      printableText(address ?? ""),
    ];
  });
  const split = views.map(({ members: seen, heldBy }) => `${heldBy.join(", ")} sees ${seen.join(", ")}`);
  const apart =
    split.length === 0 ? "" : painted(terminal, "red", `Members disagree: ${printableText(split.join("; "))}`);
  return `${rowsText(terminal, [["MEMBER", "STATE", "MASTER", "SAFE", "ADDRESS"], ...rows])}${apart === "" ? "" : `${apart}\n`}`;
}

function waitsText(terminal: Terminal, obstacles: ReturnType<typeof obstaclesOf>, now: number): string {
  const rows = obstacles.map(({ check, observed, since }) => [
    coloured(terminal, "yellow", check),
    since === undefined ? "" : agoText(since, now),
    printableText(observed),
  ]);
  return rowsText(terminal, [["WAITS FOR", "AGE", "SEEN"], ...rows]);
}
