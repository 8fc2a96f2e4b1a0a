import type { ForecastStep } from "../../jetcluster/core/forecast/describe-step.ts";
import type { Forecast } from "../../jetcluster/core/forecast/predict-operator-steps.ts";
import { printableText } from "../../terminal/escape-control-characters.ts";
import { paragraph } from "../format-obstacles.ts";
import { colorize, type Terminal } from "../terminal-output-formatting.ts";
import type { PresentObstacle } from "./present-obstacles.ts";

type Reason = ForecastStep["reason"];

/** Formats a run of consecutive steps with the same reason as one sentence. Steps with other reasons are not shown. */
const sentences: { readonly [Of in Reason]?: (run: readonly ForecastStep[]) => string } = {
  CreateStatefulSet: (run) => (membersText(run) ? `starts ${membersText(run)}` : "creates the StatefulSet"),
  ScalingUp: (run) => `adds ${membersText(run)}`,
  ScalingDown: (run) => `removes ${membersInOrder(run)}`,
  MemberReplaced: (run) => `replaces ${membersInOrder(run)}`,
  SettingsChanged: () =>
    "changes the settings in place, without waiting for a maintenance window: no member or job restarts",
  SuspendJob: (run) => `suspends ${jobsText(run)}`,
  SetJobProtection: (run) => `sets how many members ${jobsText(run)} needs`,
  LowerQuorums: () => "lowers the quorum of protected jobs, without restarting them",
  ResumeJob: (run) => `resumes ${jobsText(run)}`,
  BackupCompleted: (run) => `saves jobs, maps and other data to the archive, then stops ${membersText(run)} together`,
  Stopping: (run) =>
    run.some(({ losesState }) => losesState)
      ? `stops ${membersText(run)} together: the state of jobs, maps and other data is lost`
      : `stops ${membersText(run)} together`,
  Starting: (run) => `starts ${membersText(run)}`,
  RestoreCompleted: () => "restores jobs, maps and other data from the archive",
  DeleteClaim: () => "deletes the volumes of members that have left",
};

interface StepLine {
  readonly message: string;
  readonly clientsOut: boolean;
}

export function formatSteps(terminal: Terminal, { steps, clientsOut, notKnown }: Forecast): string {
  const lines = toStepLines(steps);
  const closedFrom = lines.findIndex((line) => line.clientsOut) + 1;
  const restarts = [...new Set(steps.flatMap((step) => step.restarts))];
  const facts = new Map<string, string>();
  const restart = restarts.length === 1 ? "restarts" : "restart";
  if (restarts.length > 0)
    facts.set("Jobs", `${restarts.join(", ")} ${restart} meanwhile, from the last snapshot if there is one`);
  const until = clientsOut ? "the cluster is started again" : "the change is complete";
  if (closedFrom > 0) facts.set("Clients", `blocked from step ${closedFrom} until ${until}`);
  if (notKnown.length > 0) facts.set("Unknown", notKnown.join("; "));
  return [
    ...lines.map(({ message }, index) => paragraph(terminal, `${index + 1}.`, message)),
    ...[...facts].map(([label, message]) => paragraph(terminal, label, message)),
  ].join("");
}

export function formatPresentObstacles(
  terminal: Terminal,
  title: string,
  obstacles: readonly PresentObstacle[],
): string {
  const line = ({ check, observed, remains }: PresentObstacle) =>
    `${title}: ${remains ? "currently waiting" : "before this change"}: ${colorize(terminal, "yellow", check)}: ${printableText(observed)}\n`;
  return obstacles.map(line).join("");
}

function toStepLines(steps: readonly ForecastStep[]): StepLine[] {
  const lines: StepLine[] = [];
  let window: ForecastStep["window"];
  for (const run of groupConsecutiveSteps(steps)) {
    window ??= run[0]?.window;
    const message = run[0] && sentences[run[0].reason]?.(run);
    if (message === undefined) continue;
    const when = window ? `when the maintenance window ${window.name} opens, ${timeText(window.opensAt)}: ` : "";
    lines.push({ message: `${when}${message}`, clientsOut: run.some((step) => step.clientsOut) });
    window = undefined;
  }
  if (lines.length > 0 || steps.length === 0) return lines;
  return [{ message: "updates the pod template without restarting any member", clientsOut: false }];
}

function groupConsecutiveSteps(steps: readonly ForecastStep[]): ForecastStep[][] {
  const runs: ForecastStep[][] = [];
  for (const step of steps) {
    const last = runs.at(-1);
    if (last?.[0]?.reason === step.reason) last.push(step);
    else runs.push([step]);
  }
  return runs;
}

const timeText = (millis: number) => new Date(millis).toISOString().replace(/:00\.000Z$/, "Z");

function membersInOrder(run: readonly ForecastStep[]): string {
  const groups = run.map(({ members }) => (members.length > 1 ? `${members.join(" and ")} together` : members.join()));
  const isOneAtATime = run.length > 1 && run.every(({ members }) => members.length === 1);
  return `${groups.join(", then ")}${isOneAtATime ? ", one at a time" : ""}`;
}

function membersText(run: readonly ForecastStep[]): string {
  return run
    .flatMap(({ members }) => members)
    .toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
    .join(", ");
}

function jobsText(run: readonly ForecastStep[]): string {
  const jobs = [...new Set(run.flatMap((step) => step.jobs))];
  return `${jobs.length === 1 ? "job" : "jobs"} ${jobs.join(", ")}`;
}
