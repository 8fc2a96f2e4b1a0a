/**
 * Applies `spec.startFrom.copy` with two helpers. The first imports the job's state and checks the maps while the old job is
 * untouched. The second loads the maps under the cluster's lock, when no job can write to them. Both can be repeated, so
 * after any doubt they simply run again. See docs/design/jet-jobs.md#imports.
 */

import type { Millis } from "../../../../lib/millis.ts";
import { toApiTimestamp } from "../../../../lib/truncate-text-and-format-time.ts";
import type { ImportTask } from "../../desired/helper-inputs.ts";
import { type JobLedger, nextLedger } from "../../ledger/ledger.ts";
import type { Imported, Rollout } from "../../ledger/rollout-record.ts";
import { importedSnapshotName, importOfRollout, inheritedLoads } from "../../model/imported-state.ts";
import { availableMillisSince, findHelper, type RolloutContext, timeOf } from "../../model/job-context.ts";
import {
  describeImportFailure,
  describeInheritedLoad,
  describeSourceVolume,
  mapsMayBeIncomplete,
} from "../checks/copy-available.ts";
import { act, inProgress, type JobStep, record, waitFor, warning } from "../step/step.ts";
import { backToPreparing, helperDeadlineMillis, nextAttempt, retryTime, rollBackIfIdle } from "./transitions.ts";

type Task = ImportTask["task"];
type Attempt = NonNullable<Rollout["import"]>;

interface ImportContext extends RolloutContext {
  readonly imported: Imported;
}

/** @returns undefined if the rollout needs no import, or if its snapshot is in the cluster. */
export function importState(context: RolloutContext): JobStep | undefined {
  const imported = importOfRollout(context.ledger);
  if (!imported) return awaitInheritedLoad(context) ?? settleUnfinishedLoad(context) ?? recordRequest(context);
  const { import: last } = context.rollout;
  const isLost = context.engine.snapshots?.includes(imported.snapshot) === false;
  if (last?.members && !isLost && isStillValid(context, last)) return undefined;
  return last && !last.members ? follow({ ...context, imported }, last) : begin({ ...context, imported }, "import");
}

/** @returns undefined if a job may be submitted. */
export function loadMaps(context: RolloutContext): JobStep | undefined {
  const imported = importOfRollout(context.ledger);
  const { import: last } = context.rollout;
  if (!imported) return awaitEarlierPod(context);
  if (last && !last.members) return follow({ ...context, imported }, last);
  if (last && !isStillValid(context, last))
    return record(context, backToPreparing(context), "members have left since the copy was read, so it is read again");
  const isDone = last?.task === "load" || !imported.source.maps?.length;
  return isDone ? undefined : begin({ ...context, imported }, "load");
}

/**
 * A load that is refused leaves no job running. While a question was open, the source may have deleted the copy, or
 * a map may have got entries, so the old job is given up only after a recent import.
 */
export function repeatOldImport(context: RolloutContext): JobStep | undefined {
  const { ledger, rollout, active, now } = context;
  const imported = importOfRollout(ledger);
  const begun = ledger.copies?.find(({ name }) => name === imported?.snapshot);
  if (!active || rollout.lock || !begun || !imported?.source.maps?.length) return undefined;
  // The import itself may take one deadline, and a slow one must not be repeated for ever.
  if (now - Date.parse(begun.at) <= 2 * helperDeadlineMillis(context)) return undefined;
  return record(context, { rollout: { ...rollout, import: undefined } }, "checking the copy and the maps again");
}

/** The ledger cannot know what a loss or a restore has done to the entries, but either replaces a member. */
function isStillValid({ cluster }: RolloutContext, { members = [] }: Attempt): boolean {
  return members.every((uuid) => cluster.members.includes(uuid));
}

function notRequested({ jetJob, rollout }: RolloutContext, names: readonly string[]): string[] {
  const requested = (rollout.startFrom && jetJob.spec.startFrom?.copy?.maps) || [];
  return names.filter((name) => !requested.some((map) => map.name === name));
}

/** The cluster remembers a load whose JetJob or ledger was deleted, so the acceptance is the cluster's too. */
function awaitInheritedLoad(context: RolloutContext): JobStep | undefined {
  const unchecked = context.active ? [] : notRequested(context, inheritedLoads(context));
  return unchecked.length > 0 ? waitFor(describeInheritedLoad(context, unchecked)) : undefined;
}

/** After an interrupted load, only a start that checks the same maps again goes ahead unasked. */
function settleUnfinishedLoad(context: RolloutContext): JobStep | undefined {
  const { ledger, active } = context;
  const { imported } = ledger;
  if (imported?.maps !== "Begun") return undefined;
  const names = (imported.source.maps ?? []).map(({ name }) => name);
  const unchecked = notRequested(context, names);
  if (unchecked.length === 0) return undefined;
  // A job that exists now has come with a restore, and so have the maps.
  const question = active ? undefined : mapsMayBeIncomplete(context, unchecked);
  if (question) return waitFor(question);
  return record(context, { imported: { ...imported, maps: "Left" } }, "the maps are left as they are");
}

function recordRequest(context: RolloutContext): JobStep | undefined {
  const { jetJob, ledger, rollout } = context;
  const { copy: source, token = "" } = jetJob.spec.startFrom ?? {};
  const snapshot = importedSnapshotName(jetJob);
  if (!source || snapshot === undefined || rollout.startFrom === undefined) return undefined;
  const inherited = inheritedLoads(context);
  const isBegun = ledger.imported?.maps === "Begun" || source.maps?.some(({ name }) => inherited.includes(name));
  const imported = {
    startFrom: rollout.startFrom,
    token,
    source,
    snapshot,
    ...(isBegun && { maps: "Begun" as const }),
  };
  return record(context, { imported }, "recording the request in spec.startFrom.copy");
}

function begin(context: ImportContext, task: Task): JobStep {
  const { imported, rollout, ledger } = context;
  const obstacle = awaitRetry(context) ?? awaitEarlierPod(context) ?? awaitSourceVolume(context, task);
  if (obstacle) return obstacle;
  const undo = task === "load" && { undo: { at: timeOf(context), maps: imported.maps } };
  const attempt = { task, attempt: nextAttempt(context), ...undo };
  const { snapshot: name } = imported;
  const copies = [{ name, at: timeOf(context) }, ...(ledger.copies ?? []).filter((copy) => copy.name !== name)];
  const change = task === "import" ? { copies } : { imported: { ...imported, maps: "Begun" as const } };
  return createHelper(context, attempt, nextLedger(ledger, { ...change, rollout: { ...rollout, import: attempt } }));
}

function createHelper({ imported, engine }: ImportContext, { task, attempt }: Attempt, ledger?: JobLedger): JobStep {
  const request = { task, attempt, imported, clusterId: engine.clusterId };
  const work = task === "import" ? "imports the job's state" : "loads the maps";
  return act(
    { kind: "CreateHelper", task: request, ...(ledger && { ledger }) },
    `starting the pod that ${work} from the copy`,
  );
}

function awaitRetry({ imported, jetJob, now }: ImportContext): JobStep | undefined {
  const { failure } = imported;
  if (!failure || failure.generation !== jetJob.metadata.generation || now >= retryTime(failure)) return undefined;
  return waitFor(
    describeImportFailure(imported, failure, `the operator tries again at ${toApiTimestamp(retryTime(failure))}`),
  );
}

/** A pod that was given up can write until it has ended. One that has reported is done, and a load always follows such a pod. */
function awaitEarlierPod({ helpers, rollout }: RolloutContext): JobStep | undefined {
  const tasks = rollout.step === "Preparing" ? ["import", "load"] : ["load"];
  const earlier = helpers.find(({ task, succeeded }) => tasks.includes(task) && !succeeded);
  const needed = "the termination of the previous pod that read the copy";
  return earlier && inProgress("Copying", `the pod of the Job ${earlier.name} has not ended yet`, needed);
}

/** No job runs while a load waits, and it holds the lock, so it waits only for a source that is busy, and not for ever. */
function awaitSourceVolume(context: ImportContext, task: Task): JobStep | undefined {
  const blocker = describeSourceVolume(context);
  if (!blocker) return undefined;
  const isLate = availableMillisSince(context, context.rollout.stepStartedAt) > helperDeadlineMillis(context);
  const givesUp = task === "load" && (isLate || blocker.check === "CopyUnavailable");
  return givesUp ? fail(context, blocker.observed, "Lasting") : waitFor(blocker);
}

function follow(context: ImportContext, attempt: Attempt): JobStep {
  const { engine, imported, jetJob, rollout, sourceVolume, now } = context;
  if (engine.imported) return recordResult(context, attempt, engine.imported);
  const helper = findHelper(context, attempt.attempt);
  // The source may need its volume to save members that are about to end, so the reader always gives way.
  if (sourceVolume && (sourceVolume !== "InUse" || !helper))
    return record(context, { rollout: { ...rollout, import: undefined } }, "leaving the volume to its cluster");
  if (!helper) return createAgain(context, attempt);
  const wasInterrupted = helper.isTransient || helper.createdAt < engine.stableSince;
  if (helper.failure !== undefined) {
    const maps = helper.wroteNothing && attempt.undo ? attempt.undo.maps : imported.maps;
    return fail(
      { ...context, imported: { ...imported, maps } },
      helper.failure,
      wasInterrupted ? "Transient" : "Lasting",
    );
  }
  if (helper.succeeded) return fail(context, "the pod's report was lost", "Transient");
  const limit = helperDeadlineMillis(context);
  if (now - helper.createdAt > limit)
    return fail(
      context,
      `the pod did not finish within ${limit / 1_000} s (spec.upgrade.progressDeadlineSeconds)`,
      "Lasting",
    );
  // A wait for the user would resume an old job that was suspended so that its maps could be cleared.
  if (imported.failure && imported.failure.generation === jetJob.metadata.generation)
    return waitFor(describeImportFailure(imported, imported.failure, "the operator is trying again"));
  const pod = `the pod of the Job ${helper.name}`;
  return attempt.task === "import"
    ? inProgress("Preparing", `${pod} is reading spec.startFrom.copy`, "the job's state from the copy")
    : inProgress("Copying", `${pod} is loading the maps`, "all entries of the maps in spec.startFrom.copy");
}

/** A Job that is not listed after this long was deleted, or never created. */
const listingMillis: Millis = 10_000;

/** The pod of a deleted Job may have written, so its successor cannot show that the maps are untouched. */
function createAgain(context: ImportContext, { undo, ...attempt }: Attempt): JobStep {
  if (!undo) return createHelper(context, attempt);
  if (context.now - Date.parse(undo.at) < listingMillis)
    return inProgress("Copying", "the pod that loads the maps is being created", "the start of that pod");
  const rollout = { ...context.rollout, import: attempt };
  return createHelper(context, attempt, nextLedger(context.ledger, { rollout }));
}

function recordResult(
  context: ImportContext,
  attempt: Attempt,
  { members, copy }: NonNullable<ImportContext["engine"]["imported"]>,
): JobStep {
  const { imported, rollout } = context;
  const finished = { ...rollout, import: { ...attempt, members: [...members] } };
  if (attempt.task === "load") {
    const loaded = { ...imported, maps: "Loaded" as const, failure: undefined };
    return record(context, { rollout: finished, imported: loaded }, `the maps of ${copy.id} are loaded`);
  }
  // A load that keeps failing follows an import that succeeds each time, and its delays must still grow.
  const failure = imported.failure?.includesLoad ? imported.failure : undefined;
  const message = `the job's state in ${copy.id} is imported as ${imported.snapshot}`;
  return record(context, { rollout: finished, imported: { ...imported, copy, failure } }, message);
}

/** With the delays of `retryTime`, this many failures take about eight minutes. */
const maxTransientFailures = 4;

/**
 * Every failure releases the lock. A pod may have crashed a member itself, so even an interrupted one gets the back-off.
 * A rollback would run the old job on the maps of an unfinished load, so a load that may have written is repeated instead.
 */
function fail(context: ImportContext, cause: string, kind: "Transient" | "Lasting"): JobStep {
  const { imported, jetJob, rollout } = context;
  const { generation } = jetJob.metadata;
  const count = imported.failure && imported.failure.generation === generation ? imported.failure.count + 1 : 1;
  const message = `spec.startFrom.copy could not be applied: ${cause}`;
  const isTransient = kind === "Transient" && count <= maxTransientFailures;
  const includesLoad = rollout.step !== "Preparing" || imported.failure?.includesLoad;
  const failure = {
    message,
    at: timeOf(context),
    count,
    isTransient,
    generation,
    ...(includesLoad && { includesLoad }),
  };
  const change = { imported: { ...imported, failure } };
  const back =
    rollout.step === "Preparing"
      ? { rollout: { ...rollout, import: undefined, lock: undefined } }
      : backToPreparing(context);
  return (
    (isTransient || imported.maps === "Begun" ? undefined : rollBackIfIdle(context, message, change)) ??
    record(context, { ...back, ...change }, message, warning("CopyUnavailable"))
  );
}
