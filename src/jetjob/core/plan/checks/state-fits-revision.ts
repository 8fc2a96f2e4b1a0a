/**
 * Checks that a new revision would take over all state. The engine matches state to vertices by name alone, and it runs
 * a job even if some state has no vertex or goes to the wrong one.
 */

import type { Remedy } from "../../../../api/common/obstacle.ts";
import { changedDefinitions, changedTopics } from "../../../../hazelcast/compare-sql-inputs.ts";
import { isDetachedSnapshot } from "../../../../hazelcast/detached-snapshots.ts";
import {
  changedFields,
  incompatibleChanges,
  renamedFunctions,
  withoutSessionGaps,
} from "../../../../hazelcast/state-shape.ts";
import type { Revision } from "../../ledger/revision-record.ts";
import { importOfRollout } from "../../model/imported-state.ts";
import { type RolloutContext, returnsToStableRevision, snapshotToCheck } from "../../model/job-context.ts";
import type { Preparation } from "../../model/observation.ts";
import { acceptanceValue, isAccepted } from "../../model/requested-revision.ts";
import { acceptRisk, forceUpgrade, patchSpec, startWithoutState } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";
import { copyFitsRevision } from "./copy-fits-revision.ts";
import { snapshotsComplete, snapshotUndamaged, startSnapshotComplete } from "./snapshots-complete.ts";

/** A rollback is not checked, because the stable revision wrote the state that it starts from. */
export function stateFitsRevision(context: RolloutContext, preparation: Preparation): JobBlocker | undefined {
  const { rollout, active } = context;
  const missing = startSnapshotExists(context) ?? startSnapshotComplete(context);
  if (missing || rollout.start.kind === "Empty" || returnsToStableRevision(context)) return missing;
  const old = rollout.start.kind === "Current" ? active : undefined;
  return (
    keepsGuarantee(context, preparation) ??
    (old && snapshotUndamaged(context, old)) ??
    everyVertexIsKept(context, preparation) ??
    generatedNamesAreStable(context, preparation) ??
    (importOfRollout(context.ledger) ? copyFitsRevision : shapeIsKept)(context, preparation) ??
    sqlStateIsAccepted(context, preparation) ??
    (old && snapshotsComplete(context, old))
  );
}

export function startSnapshotExists({ jetJob, rollout, engine }: RolloutContext): JobBlocker | undefined {
  const { start, startFrom } = rollout;
  if (start.kind !== "Snapshot" || (engine.snapshots?.includes(start.name) ?? true)) return undefined;
  const removal = "remove spec.startFrom, so that the job keeps the state that it has, if any";
  return {
    check: "SnapshotNotFound",
    observed: `the job is to start from the exported snapshot "${start.name}", which the cluster does not have`,
    needed: `an exported snapshot that exists; the cluster has ${quoted(engine.snapshots ?? []) || "none"}`,
    remedies: [
      { action: "export that snapshot" },
      { action: "correct spec.startFrom (initialSnapshotName in an SQL file)" },
      ...(startFrom === undefined ? [] : [patchSpec(jetJob, removal, { startFrom: null })]),
    ],
  };
}

function keepsGuarantee(context: RolloutContext, preparation: Preparation): JobBlocker | undefined {
  const observed = missingGuarantee(context, preparation);
  if (observed === undefined) return undefined;
  const refusal = {
    check: "NoGuarantee",
    observed,
    needed: "a snapshot of the old revision and a processing guarantee in the new one, in order to keep the state",
  } as const;
  if (context.rollout.start.kind === "Snapshot")
    return { ...refusal, remedies: [{ action: "set spec.config.processingGuarantee" }] };
  return {
    ...refusal,
    remedies: [
      startEmpty(context, "start only this revision without state"),
      { action: "to do so for all later ones too, set spec.upgrade.mode to FromScratch" },
    ],
    note:
      preparation.guarantee === "NONE"
        ? "set spec.config.processingGuarantee for future upgrades"
        : "the new revision has a guarantee, so later upgrades keep the state",
  };
}

function startEmpty({ jetJob, rollout }: RolloutContext, action: string): Remedy {
  return startWithoutState(jetJob, action, rollout.revision.number);
}

function missingGuarantee(context: RolloutContext, { guarantee }: Preparation): string | undefined {
  const { ledger, active, rollout } = context;
  const old = rollout.start.kind === "Current" ? active : undefined;
  if (old?.details?.takesSnapshots === false)
    return "the running job has no processing guarantee, so it has no snapshot";
  const hasSnapshot = snapshotToCheck(ledger, active) !== undefined;
  // An adopted job may have started from an exported snapshot that the ledger does not know.
  if (old?.status === "SUSPENDED" && !hasSnapshot && ledger.job?.verified) return "the suspended job has no snapshot";
  if (old?.snapshotDelay === "Blocked" && !hasSnapshot && ledger.job?.verified)
    return "the blocked job has no snapshot";
  return guarantee === "NONE" && (hasSnapshot || old) ? "the new revision has no processing guarantee" : undefined;
}

function statefulVertices({ engine, rollout }: RolloutContext): string[] {
  return [...new Set([...engine.statefulVertices, ...(rollout.statefulVertices ?? [])])].sort();
}

/**
 * Returns the stages whose state the new revision has no stage for. A Kafka sink is named after its topic, and saves only its
 * transactions, which a detached start leaves to the original. Such a start may therefore write to another topic.
 */
export function droppedStages(context: RolloutContext, vertices: readonly string[]): string[] {
  const { start } = context.rollout;
  if (start.kind === "Empty") return [];
  const kept = new Set(vertices);
  const isDetached = start.kind === "Snapshot" && isDetachedSnapshot(start.name);
  return statefulVertices(context).filter((name) => !kept.has(name) && !(isDetached && name.startsWith("kafkaSink(")));
}

function everyVertexIsKept(context: RolloutContext, { vertices }: Preparation): JobBlocker | undefined {
  const { dropStateOf } = context.jetJob.spec.upgrade;
  const dropped = droppedStages(context, [...vertices, ...dropStateOf]);
  if (dropped.length === 0) return undefined;
  const undo = context.jetJob.spec.sql ? "undo the change" : "give the stages their previous names with setName";
  return {
    check: "StateWouldBeDropped",
    observed: `the new revision has no stage for the state of ${quoted(dropped)}; its stages are ${quoted(vertices)}`,
    needed: "a stage of the same name for each stage that has state",
    remedies: [
      { action: undo },
      patchSpec(context.jetJob, "allow the loss in spec.upgrade.dropStateOf", {
        upgrade: { dropStateOf: [...dropStateOf, ...dropped] },
      }),
    ],
  };
}

/**
 * The engine numbers stages that have the same name: `map-stateful`, `map-stateful-2`. If one is added, the others may
 * get new numbers and thus each other's state. A removal is covered by `everyVertexIsKept`, since a name disappears.
 */
function generatedNamesAreStable(context: RolloutContext, { vertices }: Preparation): JobBlocker | undefined {
  const stateful = statefulVertices(context);
  const before = previousRevision(context)?.vertices ?? stateful;
  const family = (names: readonly string[], name: string) => names.filter((one) => withoutNumber(one) === name);
  const name = stateful
    .map(withoutNumber)
    .find((one) => before.includes(one) && family(vertices, one).length > family(before, one).length);
  if (name === undefined) return undefined;
  return {
    check: "StagesAmbiguous",
    observed: `the stages ${quoted(family(before, name))} would become ${quoted(family(vertices, name))}, so their state could go to the wrong stage`,
    needed: `an unchanged number of stages with the generated name "${name}"`,
    remedies: [{ action: "give the added stage a different name with setName" }],
  };
}

/** The first vertex of a two-stage aggregation has the suffix `-prepare` after the number. */
function withoutNumber(name: string): string {
  return name.replace(/-\d+(-prepare)?$/, "$1");
}

/** After an engine upgrade, the program is the same, and a difference would come from the engine's own classes. */
function shapeIsKept(context: RolloutContext, { shape = {} }: Preparation): JobBlocker | undefined {
  const { ledger, active, rollout } = context;
  const hasFailedEmpty = active?.status === "SUSPENDED" && snapshotToCheck(ledger, active) === undefined;
  if (!hasState(context) || hasFailedEmpty || rollout.kind === "Resubmit") return undefined;
  const before = previousRevision(context)?.shape ?? {};
  const fields = changedFields(before, shape);
  const functions = renamedFunctions(before, shape);
  const changes = [
    ...incompatibleChanges(before, shape),
    ...fields,
    ...functions,
    ...compareSql(context, changedTopics),
  ];
  if (changes.length === 0) return undefined;
  const refusal = {
    check: "StateWouldBeDropped",
    observed: `the state does not fit the new revision: ${changes.slice(0, 5).join("; ")}`,
    needed:
      "the same windows, key types, state classes, aggregates, saved functions and topics in each stage that keeps its name",
  } as const;
  const undoOrForce = (undo: string, force: string) => ({
    ...refusal,
    remedies: [{ action: undo }, forceUpgrade(context.jetJob, force, rollout.revision.number)],
  });
  if (fields.length === changes.length && active) {
    return undoOrForce(
      "undo the change; to give a state field another name or type, keep it and add a second field",
      "if new and changed fields may start as null or 0, and changed keys without their state, start from a named snapshot of the suspended job",
    );
  }
  const changesOnlyGaps =
    context.jetJob.spec.jar &&
    fields.length + functions.length === 0 &&
    incompatibleChanges(withoutSessionGaps(before), withoutSessionGaps(shape)).length === 0;
  if (changesOnlyGaps && active) {
    return undoOrForce(
      "undo the change",
      "to keep the state and apply the new gap only to new events, start from a named snapshot of the suspended job",
    );
  }
  const undo =
    functions.length === changes.length
      ? "Java names a lambda by its class, method, variable and position, so leave that function where it was, and put new ones below it or into another class"
      : "undo the change";
  return {
    ...refusal,
    remedies: [
      { action: undo },
      { action: "to drop only that state, rename the stage or mapping and allow the loss in spec.upgrade.dropStateOf" },
      { action: "to keep it anyway, suspend the job and start from a named snapshot" },
      startEmpty(context, "start this revision without any state"),
    ],
  };
}

function hasState({ ledger, rollout, active }: RolloutContext): boolean {
  return snapshotToCheck(ledger, active) !== undefined || (active !== undefined && rollout.start.kind === "Current");
}

function compareSql(context: RolloutContext, compare: typeof changedTopics): string[] {
  const { programs } = context.ledger;
  const previous = previousRevision(context);
  const before = previous?.shape && programs[previous.hash]?.sql;
  const after = programs[context.rollout.revision.hash]?.sql;
  return before && after ? compare(before, after) : [];
}

/** An SQL job's vertices keep their names when the statement changes, even if the state no longer fits. */
function sqlStateIsAccepted(context: RolloutContext, { sqlState = [] }: Preparation): JobBlocker | undefined {
  const { jetJob, ledger, rollout } = context;
  const statementOf = (revision: Revision | undefined) => revision && ledger.programs[revision.hash]?.sql?.statement;
  const hasChanged = statementOf(previousRevision(context)) !== statementOf(rollout.revision);
  const changes = [...(hasChanged ? ["the statement has changed"] : []), ...compareSql(context, changedDefinitions)];
  const isUnkeyed = sqlState.includes("UnkeyedWindow");
  const value = acceptanceValue("keep-sql-state", rollout.revision.number);
  if (!hasState(context) || !(isUnkeyed || (changes.length > 0 && sqlState.length > 0)) || isAccepted(jetJob, value))
    return undefined;
  const doubts = [
    changes.length > 0 &&
      `${changes.slice(0, 5).join("; ")}, and the operator cannot tell whether the window or join state still fits`,
    isUnkeyed &&
      "the statement has a window without a grouping key, so each open window would be emitted twice, in parts",
  ];
  return {
    check: "SqlStateUnverified",
    observed: doubts.filter(Boolean).join("; "),
    needed: "your decision whether the SQL job keeps its state",
    remedies: [
      acceptRisk(
        jetJob,
        `accept it${changes.length === 0 ? "" : " if the keys, windows and aggregates are unchanged"}`,
        value,
      ),
      startEmpty(context, "start without state by setting spec.startFrom"),
    ],
  };
}

/** Returns the revision that wrote the state, if it is known. */
function previousRevision({ ledger, rollout }: RolloutContext): Revision | undefined {
  const { job, saved, stable } = ledger;
  if (rollout.start.kind !== "Current") return importOfRollout(ledger)?.copy?.writer;
  return job && !job.verified && stable ? stable : (job ?? saved)?.revision;
}

function quoted(names: readonly string[]): string {
  const shown = names.slice(0, 20).map((name) => JSON.stringify(name));
  return shown.join(", ") + (names.length > shown.length ? ` and ${names.length - shown.length} more` : "");
}
