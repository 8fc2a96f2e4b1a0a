import type { Forecast } from "../../core/forecast/forecast.ts";
import type { ForecastStep } from "../../core/forecast/told.ts";
import { paragraph } from "../obstacle-text.ts";
import type { Terminal } from "../terminal.ts";

type Reason = ForecastStep["reason"];

/** Formats a run of consecutive steps with the same reason as one sentence. Steps with other reasons are not shown. */
const sentences: { readonly [Of in Reason]?: (same: readonly ForecastStep[]) => string } = {
  CreateStatefulSet: (same) => `starts ${membersText(same)}`,
  ScalingUp: (same) => `adds ${membersText(same)}`,
  ScalingDown: (same) => `takes ${inTurn(same)} away${oneAtATime(same)}`,
  MemberReplaced: (same) => `replaces ${inTurn(same)}${oneAtATime(same)}`,
  SuspendJob: (same) => `suspends ${jobsText(same)}`,
  SetJobProtection: (same) => `sets how many members ${jobsText(same)} needs`,
  ResumeJob: (same) => `resumes ${jobsText(same)}`,
  BackupCompleted: (same) => `saves jobs, maps and other data to the archive, then stops ${membersText(same)} together`,
  Stopping: (same) =>
    same.some(({ losesState }) => losesState)
      ? `stops ${membersText(same)} together: the state of jobs, maps and other data are lost`
      : `stops ${membersText(same)} together`,
  Starting: (same) => `starts ${membersText(same)}`,
  RestoreCompleted: () => "restores jobs, maps and other data from the archive",
  DeleteClaim: () => "deletes the volumes of members that have left",
};

interface Line {
  readonly says: string;
  readonly clientsOut: boolean;
}

export function stepsText(terminal: Terminal, { steps, clientsOut, notKnown }: Forecast): string {
  const lines = linesOf(steps);
  const closedFrom = lines.findIndex((line) => line.clientsOut) + 1;
  const restarts = [...new Set(steps.flatMap((step) => step.restarts))];
  const facts = new Map<string, string>();
  const restart = restarts.length === 1 ? "restarts" : "restart";
  if (restarts.length > 0)
    facts.set("Jobs", `${restarts.join(", ")} ${restart} meanwhile, from the last snapshot if there is one`);
  const until = clientsOut ? "the cluster is started again" : "all is done";
  if (closedFrom > 0) facts.set("Clients", `kept out from step ${closedFrom} on, until ${until}`);
  if (notKnown.length > 0) facts.set("Unknown", notKnown.join("; "));
  return [
    ...lines.map(({ says }, index) => paragraph(terminal, `${index + 1}.`, says)),
    ...[...facts].map(([label, says]) => paragraph(terminal, label, says)),
  ].join("");
}

function linesOf(steps: readonly ForecastStep[]): Line[] {
  const lines: Line[] = [];
  let window: ForecastStep["window"];
  for (const same of runsOf(steps)) {
    window ??= same[0]?.window;
    const says = same[0] && sentences[same[0].reason]?.(same);
    if (says === undefined) continue;
    const when = window ? `when the maintenance window ${window.name} opens, ${timeText(window.opensAt)}: ` : "";
    lines.push({ says: `${when}${says}`, clientsOut: same.some((step) => step.clientsOut) });
    window = undefined;
  }
  if (lines.length > 0 || steps.length === 0) return lines;
  return [{ says: "writes another pod template, which no member needs", clientsOut: false }];
}

function runsOf(steps: readonly ForecastStep[]): ForecastStep[][] {
  const runs: ForecastStep[][] = [];
  for (const step of steps) {
    const last = runs.at(-1);
    if (last?.[0]?.reason === step.reason) last.push(step);
    else runs.push([step]);
  }
  return runs;
}

const timeText = (millis: number) => new Date(millis).toISOString().replace(/:00\.000Z$/, "Z");

const inTurn = (same: readonly ForecastStep[]) => same.flatMap(({ members }) => members).join(", then ");
const oneAtATime = ({ length }: readonly ForecastStep[]) => (length > 1 ? ", one at a time" : "");

function membersText(same: readonly ForecastStep[]): string {
  return same
    .flatMap(({ members }) => members)
    .toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
    .join(", ");
}

function jobsText(same: readonly ForecastStep[]): string {
  const jobs = [...new Set(same.flatMap((step) => step.jobs))];
  return `${jobs.length === 1 ? "job" : "jobs"} ${jobs.join(", ")}`;
}
