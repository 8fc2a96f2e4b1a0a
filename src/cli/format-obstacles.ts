/**
 * Formats obstacles, which are the reasons why the operator is waiting, and adapts the commands that they suggest to
 * the user's session.
 */

import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../api/jetjob/jet-job.ts";
import { printableLine, printableText } from "../terminal/escape-control-characters.ts";
import type { Cell } from "../terminal/table.ts";
import { wrap } from "../terminal/word-wrap.ts";
import { acceptanceCommand, offeredAcceptances } from "../views/acceptance-prompts.ts";
import type { Obstacle } from "../views/blockers-and-risks.ts";
import type { Health } from "../views/health-and-job-summaries.ts";
import type { Session } from "./api-server-session.ts";
import { isJetJob, objectTitle } from "./fetch-clusters.ts";
import { coloredCell, colorize, formatAge, formatTable, type Terminal } from "./terminal-output-formatting.ts";

/**
 * Returns a function that adds the user's connection flags to the kubectl commands in a message. Messages also contain
 * job names, which can be any text and are left unchanged.
 */
export function createCommandRewriter({ kubectl }: Session, object: JetCluster | JetJob): (text: string) => string {
  const jobs = isJetJob(object) ? [] : (object.status?.jobs ?? []);
  const names = jobs.flatMap(({ name = "" }) => (name.includes("kubectl ") ? [name] : []));
  const rewriteOutsideNames = (text: string, [name, ...others]: readonly string[]): string =>
    name === undefined
      ? kubectl(text)
      : text
          .split(name)
          .map((part) => rewriteOutsideNames(part, others))
          .join(name);
  const longestFirst = names.toSorted((a, b) => b.length - a.length);
  return (text) => rewriteOutsideNames(text, longestFirst);
}

/** Replaces each long `kubectl annotate` command that accepts something with the plugin's own command. */
export function withAcceptCommands(session: Session, cluster: JetCluster, obstacle: Obstacle): Obstacle {
  const { name, namespace } = cluster.metadata;
  const shorten = (text: string) =>
    offeredAcceptances(cluster).reduce((shortened, offer) => {
      const short = session.plugin(`accept ${name} ${offer.action} -n ${namespace}`);
      return shortened.replaceAll(session.kubectl(acceptanceCommand(cluster, offer)), () => short);
    }, text);
  return mapObstacleTexts(obstacle, shorten);
}

export function withConnectionFlags(session: Session, object: JetCluster | JetJob, obstacle: Obstacle): Obstacle {
  return mapObstacleTexts(obstacle, createCommandRewriter(session, object));
}

function mapObstacleTexts(
  { command, otherCommands, remedy, ...obstacle }: Obstacle,
  change: (text: string) => string,
): Obstacle {
  return {
    ...obstacle,
    observed: change(obstacle.observed),
    ...(remedy !== undefined && { remedy: change(remedy) }),
    ...(command !== undefined && { command: change(command) }),
    ...(otherCommands && { otherCommands: otherCommands.map((other) => change(other)) }),
  };
}

export function formatObstacle(
  terminal: Terminal,
  object: JetCluster | JetJob,
  obstacle: Obstacle,
  now: number,
): string {
  const { check, observed, needed, remedy, command, otherCommands = [], since } = obstacle;
  const head = `${objectTitle(object)}: ${colorize(terminal, "yellow", check)}${since === undefined ? "" : `, for ${formatAge(since, now)}`}\n`;
  const texts = [["Seen", observed] as const, ["Needed", needed] as const, ["Helps", remedy] as const];
  const paragraphs = texts.flatMap(([label, text]) => (text === undefined ? [] : paragraph(terminal, label, text)));
  // Never wrap a command, because the user will copy it.
  const line = (label: string, text: string) =>
    `  ${label.padEnd(labelWidth)}${colorize(terminal, "bold", printableLine(text))}\n`;
  const run = command === undefined ? "" : line("Run", command);
  return [head, ...paragraphs, run, ...otherCommands.map((other) => line("Or", other))].join("");
}

export function formatObstacleTable(terminal: Terminal, obstacles: readonly Obstacle[], now: number): string {
  const rows = obstacles.map(({ check, observed, since }) => [
    coloredCell(terminal, "yellow", check),
    since === undefined ? "" : formatAge(since, now),
    printableText(observed),
  ]);
  return formatTable(terminal, [["WAITS FOR", "AGE", "SEEN"], ...rows]);
}

const healthColors = { Healthy: "green", Progressing: "yellow", NeedsUser: "red" } as const;

/** The cell is green if the object is healthy, and red if the user must act. */
export function healthCell(terminal: Terminal, { reason, level }: Health): Cell {
  return coloredCell(terminal, healthColors[level], printableText(reason));
}

const labelWidth = 8;

export function paragraph({ columns }: Terminal, label: string, text: string): string {
  const width = columns === undefined ? Number.POSITIVE_INFINITY : Math.max(40, columns - labelWidth - 2);
  const lines = wrap(printableText(text), width);
  return lines.map((line, index) => `  ${(index === 0 ? label : "").padEnd(labelWidth)}${line}\n`).join("");
}
