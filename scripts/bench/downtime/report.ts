import { median } from "../archive-results.ts";
import type { Interval } from "../job-upgrade/gaps.ts";
import { type Spread, seconds, spread, table } from "../job-upgrade/report.ts";
import { type Operation, operationNames, type SideName, type WorkloadName, workloadNames } from "./settings.ts";
import type { Step, StepTime, TimelineEvent } from "./steps.ts";

export interface Measurement {
  readonly round: number;
  readonly side: SideName;
  readonly workload: WorkloadName;
  readonly operation: Operation;
  /** When the operation was requested, in epoch milliseconds. */
  readonly requestedAt: number;
  readonly durationMillis: number;
  /** The longest gap in the output of any job. */
  readonly gapMillis: number;
  /** The sum of all pauses in the output of one job. */
  readonly pausedMillis: number;
  /** How many executions of the first job the master started. */
  readonly restarts: number;
  /** The slowest write of a client. It is not measured if the cluster stops. */
  readonly clientWaitMillis?: number;
  /** When the client waited, for comparison with the logs. */
  readonly slowWrites?: readonly Interval[];
  /** How many full garbage collections the operator forced. */
  readonly fullCollections: number;
  readonly steps: readonly StepTime[];
  readonly timeline: readonly TimelineEvent[];
}

type ComparedSide = Exclude<SideName, "release">;

interface SideResult {
  readonly rounds: number;
  readonly durationMillis: Spread;
  readonly gapMillis: Spread;
  readonly pausedMillis: Spread;
  readonly restarts: Spread;
  readonly clientWaitMillis: Spread | undefined;
  readonly fullCollections: Spread;
  /** The median of each step. A round without the step counts as 0. */
  readonly steps: readonly StepTime[];
}

/** The ratios of two medians. They are NaN if one of the two was not measured. */
interface Ratios {
  readonly gap: number;
  readonly duration: number;
}

interface OperationResult extends Readonly<Record<ComparedSide, SideResult | undefined>> {
  readonly operation: Operation;
  readonly ratios: Ratios;
  /** The operator's median gap, relative to its gap with the workload `small`. */
  readonly gapToSmall: number;
  /** The operator's gap in its worst round, relative to its median. */
  readonly worstToMedian: number;
}

interface Summary {
  readonly workload: WorkloadName;
  readonly operations: readonly OperationResult[];
  /** A stop and start with 20 jobs, relative to the same side's stop and start with one job. */
  readonly manyJobs: Readonly<Record<ComparedSide, Ratios>> | undefined;
}

export function summarizeMeasurements(measurements: readonly Measurement[]): Summary[] {
  return workloadNames
    .map((workload) => summarizeWorkload(measurements, workload))
    .filter(({ operations }) => operations.length > 0);
}

/** Puts the earlier release in the place of the script. */
export function summarizeAgainstRelease(measurements: readonly Measurement[]): Summary[] {
  return summarizeMeasurements(
    measurements
      .filter(({ side }) => side !== "baseline")
      .map((each) => (each.side === "release" ? { ...each, side: "baseline" } : each)),
  );
}

function summarizeWorkload(measurements: readonly Measurement[], workload: WorkloadName): Summary {
  const resultOf = (operation: Operation, side: SideName, of = workload) =>
    summarizeSide(
      measurements.filter((each) => each.operation === operation && each.side === side && each.workload === of),
    );
  const operations = operationNames.flatMap((operation) => {
    const operator = resultOf(operation, "operator");
    const baseline = resultOf(operation, "baseline");
    const gapToSmall = compare(operator, resultOf(operation, "operator", "small")).gap;
    const worstToMedian = operator ? operator.gapMillis.max / operator.gapMillis.median : Number.NaN;
    return operator || baseline
      ? [{ operation, operator, baseline, ratios: compare(operator, baseline), gapToSmall, worstToMedian }]
      : [];
  });
  const growth = (side: SideName) => compare(resultOf("stop-start-20-jobs", side), resultOf("stop-start", side));
  const hasManyJobs = operations.some(({ operation }) => operation === "stop-start-20-jobs");
  return {
    workload,
    operations,
    manyJobs: hasManyJobs ? { operator: growth("operator"), baseline: growth("baseline") } : undefined,
  };
}

function summarizeSide(rounds: readonly Measurement[]): SideResult | undefined {
  if (rounds.length === 0) return undefined;
  const medianOf = (step: Step, field: "millis" | "gapMillis") =>
    median(rounds.map((round) => findStep(round, step)?.[field] ?? 0));
  const clientWaits = rounds.flatMap((round) => round.clientWaitMillis ?? []);
  return {
    clientWaitMillis: clientWaits.length > 0 ? spread(clientWaits) : undefined,
    fullCollections: spread(rounds.map((round) => round.fullCollections)),
    rounds: rounds.length,
    durationMillis: spread(rounds.map((round) => round.durationMillis)),
    gapMillis: spread(rounds.map((round) => round.gapMillis)),
    pausedMillis: spread(rounds.map((round) => round.pausedMillis)),
    restarts: spread(rounds.map((round) => round.restarts)),
    steps: stepsOf(rounds).map((step) => ({
      step,
      millis: medianOf(step, "millis"),
      gapMillis: medianOf(step, "gapMillis"),
    })),
  };
}

type WithSteps = { readonly steps: readonly StepTime[] } | undefined;

const findStep = (of: WithSteps, step: Step) => of?.steps.find((each) => each.step === step);

const stepsOf = (all: readonly WithSteps[]) => [
  ...new Set(all.flatMap((of) => of?.steps.map(({ step }) => step) ?? [])),
];

function compare(result: SideResult | undefined, reference: SideResult | undefined): Ratios {
  if (!result || !reference) return { gap: Number.NaN, duration: Number.NaN };
  return {
    gap: result.gapMillis.median / reference.gapMillis.median,
    duration: result.durationMillis.median / reference.durationMillis.median,
  };
}

export function formatMeasurement({ workload, side, operation, round, ...result }: Measurement): string {
  const pauses = `longest gap ${seconds(result.gapMillis)} s, paused ${seconds(result.pausedMillis)} s, restarts ${result.restarts}`;
  return `${workload}, ${side}, ${operation}, round ${round}: ${pauses}, duration ${seconds(result.durationMillis)} s`;
}

/** Formats each workload's results, the comparison of 20 jobs with one, and the steps as Markdown tables. */
export function formatTables(summaries: readonly Summary[]): string {
  const sections = summaries.flatMap(({ workload, operations, manyJobs }) => [
    `Workload: ${workload}`,
    resultsTable(operations),
    pausesTable(operations),
    ...(manyJobs ? [manyJobsTable(manyJobs)] : []),
    stepsTable(operations),
  ]);
  return sections.join("\n\n");
}

const missing = "–";

const formatRatio = (ratio: number) => (Number.isNaN(ratio) ? missing : ratio.toFixed(2));

function formatSpread(millis: Spread | undefined): string {
  if (!millis) return missing;
  const range = millis.min === millis.max ? "" : ` (${seconds(millis.min)} to ${seconds(millis.max)})`;
  return `${seconds(millis.median)}${range}`;
}

function resultsTable(operations: readonly OperationResult[]): string {
  return table(
    ["Operation", "Longest gap (s)", "Baseline (s)", "Ratio", "Duration (s)", "Baseline (s)", "Ratio"],
    operations.map(({ operation, operator, baseline, ratios }) => [
      operation,
      ...[formatSpread(operator?.gapMillis), formatSpread(baseline?.gapMillis), formatRatio(ratios.gap)],
      ...[formatSpread(operator?.durationMillis), formatSpread(baseline?.durationMillis), formatRatio(ratios.duration)],
    ]),
  );
}

function pausesTable(operations: readonly OperationResult[]): string {
  return table(
    [
      "Operation",
      "Paused (s)",
      "Baseline (s)",
      "Restarts",
      "Baseline",
      "Gap to that without data",
      "Worst gap to the median",
      "Client's wait (s)",
      "Baseline (s)",
      "Most forced collections",
    ],
    operations.map(({ operation, operator, baseline, gapToSmall, worstToMedian }) => [
      operation,
      ...[operator, baseline].map((side) => formatSpread(side?.pausedMillis)),
      ...[operator, baseline].map((side) => String(side?.restarts.median ?? missing)),
      ...[gapToSmall, worstToMedian].map(formatRatio),
      ...[operator, baseline].map((side) => formatSpread(side?.clientWaitMillis)),
      String(operator?.fullCollections.max ?? missing),
    ]),
  );
}

function manyJobsTable(manyJobs: Readonly<Record<ComparedSide, Ratios>>): string {
  return table(
    ["20 jobs relative to one", "Longest gap", "Duration"],
    Object.entries(manyJobs).map(([side, { gap, duration }]) => [side, formatRatio(gap), formatRatio(duration)]),
  );
}

function stepsTable(operations: readonly OperationResult[]): string {
  const cells = (time: StepTime | undefined) =>
    time ? [seconds(time.millis), seconds(time.gapMillis)] : [missing, missing];
  return table(
    ["Operation", "Step", "Operator (s)", "In the gap (s)", "Baseline (s)", "In the gap (s)"],
    operations.flatMap(({ operation, operator, baseline }) =>
      stepsOf([operator, baseline]).map((step) => [
        ...[operation, step],
        ...cells(findStep(operator, step)),
        ...cells(findStep(baseline, step)),
      ]),
    ),
  );
}
