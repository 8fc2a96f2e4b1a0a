/** Compares what the spec asks for with what the ledger records. */

import { annotation } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import type { StartFrom } from "../../../api/jetjob/start-from.ts";
import { contentHash } from "../../../lib/hash.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import type { Start } from "../ledger/rollout-record.ts";
import { importedSnapshotName } from "./imported-state.ts";
import { type Program, programHash, programOf } from "./program.ts";

export interface RequestedRevision {
  readonly program: Program;
  readonly hash: string;
  readonly start: Start;
  /** The hash of `spec.startFrom`, unless it has been applied. */
  readonly startFrom: string | undefined;
  /** The hash of everything that decides whether the revision can run. A change of it ends a rejection. */
  readonly request: string;
  /** Whether this request was rolled back. */
  readonly isRejected: boolean;
  /** Whether the spec asks for something other than the revision that runs or ran last. */
  readonly differs: boolean;
}

export function requestedRevision(jetJob: JetJob, ledger: JobLedger): RequestedRevision {
  const { spec, metadata } = jetJob;
  const program = programOf(spec);
  const hash = programHash(program);
  const given = spec.startFrom && startFromIdentity(spec.startFrom);
  const startFrom = given !== undefined && !ledger.usedStartFrom?.includes(given) ? given : undefined;
  // Ledgers store this hash, so a field that is not set must not change it.
  const acceptances = [withoutDroppedRow(metadata.annotations?.[annotation.accept]), ...(spec.acceptFindings ?? [])];
  const imported = startFrom === undefined ? undefined : importedSnapshotName(jetJob);
  const request = contentHash([hash, startFrom, spec.upgrade, ...acceptances, ...(imported ? [imported] : [])]);
  const current = (ledger.job ?? ledger.saved)?.revision;
  const isSameProgram = hash === current?.hash;
  const restarts = current !== undefined && predatesRestart(ledger, current.number);
  const restartsWithoutState = restarts && current.takesSnapshots === false;
  const keepsState = isSameProgram ? !restartsWithoutState : spec.upgrade.mode === "KeepState";
  const snapshot = startFrom === undefined ? undefined : (imported ?? spec.startFrom?.snapshot);
  const time = startFrom === undefined ? undefined : spec.startFrom?.time;
  const since = time !== undefined && { sinceMillis: Date.parse(time) };
  const withoutSnapshot: Start =
    startFrom === undefined && keepsState ? { kind: "Current" } : { kind: "Empty", ...since };
  return {
    program,
    hash,
    start: snapshot === undefined ? withoutSnapshot : { kind: "Snapshot", name: snapshot },
    startFrom,
    request,
    isRejected: ledger.rejected?.request === request && !predatesRestart(ledger, ledger.rejected.revision),
    differs: !isSameProgram || startFrom !== undefined || restarts,
  };
}

/** Returns the hash by which a value counts as used. Ledgers store it, so it must never change for an existing form. */
export function startFromIdentity(startFrom: StartFrom): string {
  // A renamed Secret or an added map must not replace the state with the source's newest copy.
  if (startFrom.copy) return contentHash({ copy: true, token: startFrom.token });
  // A tool may write the same time in another way.
  return contentHash({ ...startFrom, time: startFrom.time && Date.parse(startFrom.time) });
}

export function formatStartTime(millis: number): string {
  return new Date(millis).toISOString().replace(".000Z", "Z");
}

/** Whether a stable job is to be replaced, and nothing has been tried yet. A refused revision is not pending. */
export function isRevisionPending(jetJob: JetJob, ledger: JobLedger): boolean {
  const { job, rollout } = ledger;
  const { differs, isRejected, hash } = requestedRevision(jetJob, ledger);
  const hasBegun = rollout !== undefined && (rollout.step !== "Preparing" || rollout.revision.hash === hash);
  return job?.verified === true && differs && !isRejected && !hasBegun;
}

/** Dropping a row concerns the running job, and must not bring back a revision that was rolled back. */
function withoutDroppedRow(accepted: string | undefined): string | undefined {
  return accepted && (accepted.replace(/,?drop-row:\w+/g, "") || undefined);
}

/** Returns a clause if a revision would not continue from the job's own state. */
export function describeReplacedState(start: Start): string {
  if (start.kind === "Current") return "";
  return start.kind === "Empty"
    ? ", and the job's state is then discarded"
    : `, and the snapshot "${start.name}" then replaces the job's state`;
}

export function restartHash({ metadata }: JetJob): string | undefined {
  const value = metadata.annotations?.[annotation.restartAt];
  return value ? contentHash(value) : undefined;
}

/** Whether a restart was requested after this revision had begun, so that it may have read outdated Secrets. */
export function predatesRestart({ restart }: JobLedger, revision: number): boolean {
  return restart.kind === "Requested" && revision <= restart.afterRevision;
}

const acceptableActions = [
  "drop-row",
  "exceed-memory",
  "keep-sql-state",
  "keep-state",
  "lose-snapshot-entries",
  "skip-records",
] as const;

export type JobAcceptedAction = (typeof acceptableActions)[number];

/** Returns the value of the accept annotation that confirms a risk. It is valid for one revision, job, row or list only. */
export function acceptanceValue(action: JobAcceptedAction, scope: number | string): string {
  return `${action}:${scope}`;
}

/** The annotation may list several values, separated by commas. */
export function isAccepted({ metadata }: JetJob, value: string): boolean {
  return (metadata.annotations?.[annotation.accept] ?? "").split(",").some((given) => given.trim() === value);
}

/** Returns the annotation that adds an acceptance to the others that are valid for the same scope. The plugin offers the last one. */
export function withAcceptance(jetJob: JetJob, value: string): string {
  const others = withoutDroppedRow(jetJob.metadata.annotations?.[annotation.accept]) ?? "";
  if (value.startsWith("drop-row:") && /^[\w:,-]{1,200}$/.test(others)) return `${others},${value}`;
  const scope = value.slice(value.indexOf(":") + 1);
  const values = acceptableActions.map((action) => acceptanceValue(action, scope));
  return [...values.filter((one) => one !== value && isAccepted(jetJob, one)), value].join(",");
}
