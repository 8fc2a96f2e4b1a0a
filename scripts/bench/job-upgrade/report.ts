import { median } from "../archive-results.ts";
import { type StepMillis, stepNames } from "./gaps.ts";

export interface Round {
  /** The size of the new job's first snapshot, from the JetJob's status. */
  readonly snapshotBytes: number;
  /** The longest gaps in the output across an upgrade, and across a plain suspension and resumption. */
  readonly upgradeMillis: number;
  readonly baselineMillis: number;
  readonly steps: StepMillis | undefined;
}

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

export interface SizeResult {
  readonly megabytes: number;
  readonly snapshotBytes: number;
  readonly upgradeMillis: Spread;
  readonly baselineMillis: Spread;
  /** The ratio of the two medians. */
  readonly ratio: number;
  /** The median of each step, or NaN if no round has steps. */
  readonly stepMillis: StepMillis;
  readonly rounds: readonly Round[];
}

export function summarizeRounds(megabytes: number, rounds: readonly Round[]): SizeResult {
  const upgradeMillis = spread(rounds.map((round) => round.upgradeMillis));
  const baselineMillis = spread(rounds.map((round) => round.baselineMillis));
  const medians = stepNames.map((name) => [name, median(rounds.flatMap(({ steps }) => steps?.[name] ?? []))]);
  return {
    megabytes,
    snapshotBytes: median(rounds.map((round) => round.snapshotBytes)),
    upgradeMillis,
    baselineMillis,
    ratio: upgradeMillis.median / baselineMillis.median,
    stepMillis: Object.fromEntries(medians) as StepMillis,
    rounds,
  };
}

export function spread(values: readonly number[]): Spread {
  return { median: median(values), min: Math.min(...values), max: Math.max(...values) };
}

export const seconds = (millis: number) => (Number.isNaN(millis) ? "unknown" : (millis / 1_000).toFixed(2));

/** Formats the gaps and the steps as two Markdown tables. */
export function formatTables(results: readonly SizeResult[]): string {
  const size = ({ snapshotBytes }: SizeResult) => (snapshotBytes / 1e6).toFixed(1);
  const cells = ({ median: middle, min, max }: Spread) => [seconds(middle), `${seconds(min)} to ${seconds(max)}`];
  const gaps = table(
    ["Snapshot (MB)", "Upgrade, median (s)", "Range (s)", "Baseline, median (s)", "Range (s)", "Ratio"],
    results.map((one) => [size(one), ...cells(one.upgradeMillis), ...cells(one.baselineMillis), one.ratio.toFixed(1)]),
  );
  const steps = table(
    ["Snapshot (MB)", "Suspend (s)", "Copy (s)", "Cancel (s)", "Submit (s)", "Start (s)"],
    results.map((one) => [size(one), ...stepNames.map((name) => seconds(one.stepMillis[name]))]),
  );
  return `${gaps}\n\n${steps}`;
}

export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  return [line(header), `|${"---|".repeat(header.length)}`, ...rows.map(line)].join("\n");
}
