/** The results of the comparison, and the rules that they must meet. This file is pure. */

import { markdownTable } from "../../scripts/generate/markdown-table.ts";
import { type Anomaly, formatAnomalies } from "../consistency/checker.ts";

export const variantNames = ["plain", "smallest", "production"] as const;
export type VariantName = (typeof variantNames)[number];

export interface LossStatus {
  /** The status and the reason of the condition `StateLost`. */
  readonly stateLost: string;
  readonly reason: string;
  readonly jobReportsLoss: boolean;
}

/** What was found once the members formed one cluster again. It covers everything since the start of the case. */
export interface Finding {
  readonly acknowledged: number;
  readonly anomalies: readonly Anomaly[];
  /** A job that has started again without its state is inexact. One that no longer counts is stopped. */
  readonly job: "exact" | "inexact" | "stopped";
  /** The plain engine has no status. */
  readonly status?: LossStatus | undefined;
}

export interface Result {
  readonly case: string;
  readonly variant: VariantName;
  readonly afterFault?: Finding;
  readonly afterLeave?: Finding;
  /** Why a finding is missing. */
  readonly error?: string;
}

const stages = ["afterFault", "afterLeave"] as const;

/** Each stage is compared separately, so that what the plain engine loses with its master excuses no earlier loss. */
export function findFailures(results: readonly Result[]): string[] {
  return results.flatMap((result) => {
    const plain = results.find((each) => each.case === result.case && each.variant === "plain");
    const failures = stages.flatMap((stage) => checkFinding(result[stage], plain?.[stage]));
    if (result.error !== undefined) failures.push(`was not measured: ${result.error}`);
    return [...new Set(failures)].map((failure) => `In ${result.case}, ${result.variant} ${failure}.`);
  });
}

function checkFinding(finding: Finding | undefined, plain: Finding | undefined): string[] {
  if (!finding?.status) return [];
  const { anomalies, job, status } = finding;
  const isDenied = status.stateLost === "False";
  const rules = {
    "lost data that the plain engine kept": anomalies.length > 0 && plain?.anomalies.length === 0,
    "lost a job that the plain engine kept": job !== "exact" && plain?.job === "exact",
    "undid acknowledged operations while StateLost was False": anomalies.length > 0 && isDenied,
    [`did not report that its job was ${job}`]: job !== "exact" && isDenied && !status.jobReportsLoss,
  };
  return Object.keys(rules).filter((rule) => rules[rule]);
}

export function formatFinding({ anomalies, job, status }: Finding): string {
  const stateLost = status?.stateLost === "False" ? "False" : `${status?.stateLost}, ${status?.reason}`;
  return `${formatAnomalies(anomalies)}${job === "exact" ? "" : `; job ${job}`}${status ? ` (${stateLost})` : ""}`;
}

/** Returns a table of what was lost, with `StateLost` in parentheses. */
export function formatResults(results: readonly Result[]): string {
  const variants = variantNames.filter((name) => results.some(({ variant }) => variant === name));
  const rows = [...Map.groupBy(results, (result) => result.case)].map(([name, own]) => [
    `\`${name}\``,
    ...variants.map((variant) =>
      own
        .filter((each) => each.variant === variant)
        .map(formatResult)
        .join(" / "),
    ),
  ]);
  return markdownTable(["Case", ...variants], rows);
}

function formatResult(result: Result): string {
  const [first, second] = stages.map((stage) => (result[stage] ? formatFinding(result[stage]) : "not measured"));
  return first === second ? `${first}` : `${first}. After the master left: ${second}`;
}
