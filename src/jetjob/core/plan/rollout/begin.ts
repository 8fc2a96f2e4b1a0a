import { sameJson } from "../../../../lib/same-json.ts";
import type { Rollout } from "../../ledger/rollout-record.ts";
import type { JobContext, RolloutContext } from "../../model/job-context.ts";
import { describeSource } from "../../model/program.ts";
import {
  predatesRestart,
  type RequestedRevision,
  requestedRevision,
  restartHash,
} from "../../model/requested-revision.ts";
import { revisionOfCopy } from "../../model/snapshot-copies.ts";
import { clusterHasRoom, noEarlierLoss } from "../checks/cluster-available.ts";
import { noNewPassword } from "../checks/no-plain-password.ts";
import { skipsConfirmed } from "../checks/skips-confirmed.ts";
import { startFromIsNew } from "../checks/start-from-is-new.ts";
import { isDeletedProgram } from "../inherited-state.ts";
import { explainCluster } from "../step/kubectl-commands.ts";
import { type JobBlocker, type JobStep, normal, record, waitFor } from "../step/step.ts";
import { newRollout } from "./transitions.ts";

/** Records a new value of the restart annotation. Removing the annotation withdraws the request. */
export function recordRestartRequest(context: Pick<JobContext, "jetJob" | "ledger">): JobStep | undefined {
  const { restart, lastRevision } = context.ledger;
  const seen = restartHash(context.jetJob);
  if (restart.kind !== "Unread" && restart.seen === seen) return undefined;
  if (restart.kind === "Unread" || seen === undefined)
    return record(context, { restart: { kind: "Settled", seen } }, "no restart is requested");
  const change = { restart: { kind: "Requested", seen, afterRevision: lastRevision } } as const;
  return record(context, change, "a restart was requested", normal("RestartRequested"));
}

/** Begins a rollout if the spec asks for another revision, or if no job holds the state. */
export function beginRollout(context: JobContext): JobStep | undefined {
  const { jetJob, ledger } = context;
  const requested = requestedRevision(jetJob, ledger);
  if (jetJob.spec.suspend) return undefined;
  const question = startFromIsNew(context);
  if (question) return waitFor(question);
  if (requested.isRejected) {
    const { saved, stable, programs } = ledger;
    if (!saved) return undefined;
    // The program of a revision that came back with a restored backup is no longer known.
    if (!stable || !programs[stable.hash]) return startRequested(context, requested);
    if (isDeletedProgram(context, stable)) return undefined;
    const rollout = newRollout(context, "Rollback", stable, { kind: "Current" });
    return record(context, { rollout }, `submitting the stable revision ${stable.number} again`);
  }
  return requested.differs || !ledger.job ? startRequested(context, requested) : undefined;
}

function startRequested(context: JobContext, requested: RequestedRevision): JobStep {
  const { ledger } = context;
  const { hash, program, start, startFrom } = requested;
  const isFirst = !ledger.job && !ledger.saved;
  const blocker =
    waitsForEngineUpgrade(context) ??
    supportsSql(context) ??
    noNewPassword(context, program) ??
    (isFirst ? (clusterHasRoom(context) ?? noEarlierLoss(context) ?? skipsConfirmed(context)) : undefined);
  if (blocker) return waitFor(blocker);
  const unchanged = requested.differs ? undefined : ledger.saved?.revision;
  const revision = unchanged ?? { number: nextRevisionNumber(context), hash };
  const kind = unchanged ? "Resubmit" : kindOfNewRevision(context);
  const change = {
    rollout: { ...newRollout(context, kind, revision, start), startFrom },
    programs: { ...ledger.programs, [hash]: program },
    lastRevision: Math.max(ledger.lastRevision, revision.number),
    rejected: undefined,
  };
  const message = `preparing revision ${revision.number} from ${describeSource(program)}`;
  return record(context, change, message, normal("Preparing"));
}

function kindOfNewRevision({ ledger, active }: JobContext): Rollout["kind"] {
  return active || ledger.saved?.revision ? "Upgrade" : "Deploy";
}

/** Skips the numbers of the copies that an earlier JetJob of this name has left, so that none is overwritten. */
function nextRevisionNumber({ jetJob, ledger, engine }: JobContext): number {
  const taken = new Set((engine.snapshots ?? []).map((snapshot) => revisionOfCopy(jetJob.metadata.name, snapshot)));
  let number = ledger.lastRevision + 1;
  while (taken.has(number)) number++;
  return number;
}

/** A jar that is changed together with the cluster's version is probably built for the new version. */
function waitsForEngineUpgrade({ jetJob, cluster, ledger }: JobContext): JobBlocker | undefined {
  if (cluster.pendingVersion === undefined || ledger.saved) return undefined;
  return {
    check: "EngineUpgradePending",
    observed: `the cluster is about to change from ${cluster.version} to ${cluster.pendingVersion}`,
    needed: "the cluster's new Hazelcast version, with which the revision is prepared",
    remedies: [
      { action: "wait until the cluster has been upgraded" },
      { action: "if that upgrade waits for this job, set spec.version of the JetCluster back first" },
      explainCluster(jetJob),
    ],
  };
}

/** Jet 4.5 has no SQL jobs, 5.2 cannot suspend one on failure, and 5.3 does not list the statement that identifies it. */
function supportsSql({ jetJob, cluster }: JobContext): JobBlocker | undefined {
  if (!jetJob.spec.sql || !/^(4\.|5\.[23]\.)/.test(cluster.version ?? "")) return undefined;
  return {
    check: "SqlNotSupported",
    observed: `spec.sql is set, but the cluster runs version ${cluster.version}, on which SQL JetJobs are not supported`,
    needed: "Hazelcast 5.4 or later",
    remedies: [{ action: "upgrade the cluster" }, { action: "use spec.jar" }],
  };
}

/**
 * Drops a rollout that the spec no longer asks for. It applies only to the first step, in which nothing has been
 * changed or no job exists. A rollback goes first, unless it cannot proceed.
 */
export function dropOutdatedRollout(context: RolloutContext): JobStep | undefined {
  const { jetJob, ledger, rollout } = context;
  const requested = requestedRevision(jetJob, ledger);
  const { hash, start, startFrom } = requested;
  const restarts = predatesRestart(ledger, rollout.revision.number);
  const wasWithdrawn = context.active !== undefined && !requested.differs;
  const isRequested =
    !restarts &&
    !wasWithdrawn &&
    hash === rollout.revision.hash &&
    startFrom === rollout.startFrom &&
    sameJson(start, rollout.start);
  const hasOtherRequest =
    !requested.isRejected && (hash !== rollout.revision.hash || startFrom !== undefined || restarts);
  const isOutdated =
    rollout.kind === "Rollback"
      ? hasOtherRequest && (rollout.failure !== undefined || startFrom !== undefined)
      : !isRequested || jetJob.spec.suspend || waitsForEngineUpgrade(context) !== undefined;
  if (!isOutdated) return undefined;
  return record(
    context,
    { rollout: undefined },
    `the rollout of revision ${rollout.revision.number} is no longer requested`,
  );
}
