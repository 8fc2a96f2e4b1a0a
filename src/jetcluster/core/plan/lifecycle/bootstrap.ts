import { keepsStateOnMemberVolumes, usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatCount } from "../../../../lib/format-numbers.ts";
import { withRecoveredJobLock } from "../../ledger/job-lock-transitions.ts";
import { expectedReplicas, type Ledger } from "../../ledger/ledger.ts";
import type { FormOperation } from "../../ledger/operation.ts";
import {
  type ReopenOptions,
  reopenFromVolumes,
  reopenLedger,
  reopenLost,
  reopenStopped,
} from "../../ledger/rebuild-transitions.ts";
import { recordTemplateVersion } from "../../ledger/start-transitions.ts";
import { finishOperation, openLedger, resizeBootstrap, withIdentity } from "../../ledger/transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { currentIdentity } from "../../model/membership/current-cluster-identity.ts";
import { observationTime } from "../../model/observation.ts";
import { anyPodStuck } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import { type RecoveredState, recoverState } from "../../model/reconstruct-lost-ledger.ts";
import { desiredReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { consumeExistingAcceptance, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { isStopRequested, podSpecChanged } from "../../model/spec/stop-or-restart-needed.ts";
import { bootstrapFromBackup, startsWithoutBackup } from "../archive/bootstrap-from-backup.ts";
import { archiveVolumeExists, noForeignArchive } from "../checks/archive/archive-volume-usable.ts";
import { outdatedPods } from "../checks/choose-next-outdated-pod.ts";
import { healthy } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown } from "../checks/job-status-and-quorum.ts";
import { checkForeignVolumes, memberVolumesExist } from "../checks/member-pvcs-exist-and-owned.ts";
import { checkVolumesVersion } from "../checks/upgrade/minor-version-compatible.ts";
import { checkVersionTested, versionTested } from "../checks/upgrade/version-tested.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Blocker, blocked, done, type Step, waitOrBlocked } from "../step/step.ts";

/** Creates the first StatefulSet, or recreates a deleted one at its former size. */
export function bootstrap(context: ClusterContext): Step | undefined {
  if (context.statefulSet) return undefined;
  if (isStopRequested(context) && !awaitsMigration(context)) return done;
  const step = createStatefulSet(context);
  if (step.kind !== "effect" || step.effect.kind !== "CreateStatefulSet") return step;
  const untested = checkVersionTested(context, [recoverState(context)?.version, step.effect.ledger.archive?.version]);
  return untested ? blocked(untested) : step;
}

function createStatefulSet(context: ClusterContext): Step {
  const foreign = checkForeignVolumes(context);
  if (foreign) return blocked(foreign);
  const start = {
    uid: context.cluster.metadata.uid,
    at: observationTime(context),
    ...consumeExistingAcceptance(context),
  };
  const recovered = recoverState(context);
  if (recovered && keepsStateOnMemberVolumes(context)) return recreateFromVolumes(context, recovered, start);
  const foreignArchive = noForeignArchive(context);
  if (foreignArchive) return blocked(foreignArchive);
  const isNew = !recovered || recovered.ofPredecessor;
  const restored = isNew ? bootstrapFromBackup(context, recovered?.archive, start) : undefined;
  if (restored) return restored;
  if (recovered?.stopped) return recreateStopped(context, recovered, start);
  const ledger = recovered
    ? withRecoveredJobLock(rebuildLedger(context, recovered, start), context.cluster.status)
    : openLedger({ ...start, version: context.engine.version, size: desiredReplicas(context.cluster.spec) });
  const replicas = expectedReplicas(ledger) ?? 1;
  const because = startsWithoutBackup(context) ? ", empty because the bucket has no backup yet" : "";
  const withoutTls = context.tlsRefusal === undefined ? "" : `, without TLS (${context.tlsRefusal})`;
  const message =
    recovered && !recovered.ofPredecessor
      ? `the StatefulSet was deleted: creating it again with the ${formatCount(replicas, "member")} that it had`
      : `forming a cluster of ${formatCount(replicas, "member")}${because}${withoutTls}`;
  return planEffect(context, { kind: "CreateStatefulSet", replicas, ledger }, message);
}

/** A source is copied while the spec is suspended. The schema allows the start only once a ledger names the copy. */
function awaitsMigration(context: ClusterContext): boolean {
  if (!context.cluster.spec.restoreFrom?.cluster || !usesArchive(context)) return false;
  const recovered = recoverState(context);
  return !recovered || recovered.ofPredecessor || recovered.stopped;
}

/**
 * Rebuilds the ledger of a deleted StatefulSet. If the StatefulSet was deleted in the middle of a stop with an archive,
 * the members may be PASSIVE and the jobs suspended by the operator. The cluster is then made ACTIVE and the jobs are
 * resumed, as at the end of a start. The cluster ID will show whether the next members still have the state that is
 * newer than the archive. If no cluster ID is known, that state was lost earlier, or there is no way to tell whether it
 * survived.
 */
function rebuildLedger(context: ClusterContext, recovered: RecoveredState, start: ReopenOptions): Ledger {
  const alive = context.pods.some((pod) => !pod.terminating);
  // If all members are new, they run the version in the current spec. An archive may have another version.
  const known = alive ? recovered : { ...recovered, version: context.engine.version };
  const lost = recovered.archive && recovered.clusterId === undefined && usesArchive(context);
  // Terminating members hand their data over to the new members, including suspended jobs.
  const handsOver = !lost && context.pods.length + context.earlierPods.length > 0;
  const resumesJobs = recovered.suspended.length > 0 && (alive || handsOver);
  if (resumesJobs) return reopenFromVolumes(known, { ...start, alive: true });
  return lost ? reopenLost(known, start) : reopenLedger(known, start);
}

/**
 * Recreates a cluster whose state is on the members' volumes. Exactly the same members must come back, each with its
 * volume, and they resume together.
 */
function recreateFromVolumes(context: ClusterContext, recovered: RecoveredState, start: ReopenOptions): Step {
  const missing = firstBlocker(context, [memberVolumesExist(recovered.size)]);
  if (missing) return waitOrBlocked(missing);
  const alive = context.pods.length > 0;
  const versionMismatch = alive ? undefined : checkVolumesVersion(context, recovered);
  if (versionMismatch && !userAccepted(context, "lose-data")) return blocked(versionMismatch);
  const ledger = withRecoveredJobLock(reopenFromVolumes(recovered, { ...start, alive }), context.cluster.status);
  return planEffect(
    context,
    { kind: "CreateStatefulSet", replicas: recovered.size, ledger },
    `starting ${formatCount(recovered.size, "member")} from the existing volumes`,
  );
}

/**
 * Recreates a cluster that was stopped with an archive. It is first recorded as stopped again, and then goes through
 * the normal start.
 */
function recreateStopped(context: ClusterContext, recovered: RecoveredState, start: ReopenOptions): Step {
  const missing = firstBlocker(context, [archiveVolumeExists]);
  if (missing) return waitOrBlocked(missing);
  const ledger = reopenStopped(recovered, true, start);
  const message = "the cluster was stopped with an archive: recreating its StatefulSet to start from that archive";
  return planEffect(context, { kind: "CreateStatefulSet", replicas: 0, ledger }, message);
}

/**
 * Waits for the first view (the member list that a member reports) that contains all members. Clients are blocked until
 * then, so the size can usually change in one step. Once that view exists, it is recorded first, whatever the spec
 * says by now. From then on, members leave one at a time.
 */
export function continueBootstrap(context: LedgerContext, operation: FormOperation): Step {
  const blocker = healthy(context);
  const neverFormed = context.ledger.formedSize === undefined;
  const other = neverFormed ? updateBootstrapTemplate(context, blocker) : undefined;
  if (other) return other;
  if (!blocker) return finishBootstrap(context, operation);
  const wanted = desiredReplicas(context.cluster.spec);
  const { replicas } = context;
  const mayResize = wanted > operation.to || (wanted < operation.to && mayDropPods(context));
  if (neverFormed && wanted > 0 && mayResize) {
    const next = resizeBootstrap(context.ledger, wanted, observationTime(context));
    return planEffect(
      context,
      { kind: "Scale", from: replicas, to: wanted, ledger: next },
      `forming ${formatCount(wanted, "member")} instead of ${operation.to}`,
    );
  }
  if (!neverFormed || wanted === 0 || wanted >= operation.to) return waitOrBlocked(blocker);
  const resize = `the size ${wanted} applies when these members have formed a cluster, or when a pod has been unable to start for two minutes`;
  return waitOrBlocked({ ...blocker, needed: `${blocker.needed}; ${resize}` });
}

/**
 * Members with volumes record each other as soon as they connect, and after a restart they wait for all of those. Such a
 * bootstrap therefore finishes at its size, unless a pod that cannot run prevents that.
 */
function mayDropPods(context: LedgerContext): boolean {
  return !keepsStateOnMemberVolumes(context) || anyPodStuck(context);
}

/**
 * Records that the cluster has formed. If the ledger knows of no earlier cluster, the cluster's identity (its ID and
 * member UUIDs) is recorded in the same write, because there is no earlier identity to compare it with.
 */
function finishBootstrap(context: LedgerContext, { to }: FormOperation): Step {
  const { ledger, jobs } = context;
  const wasRecorded = [ledger.formedSize, ledger.clusterId, ledger.members].some((fact) => fact !== undefined);
  const hasHistory = wasRecorded || hasLoss(context, "Unsaved", "Total");
  // The cluster ID is known only once a second read has confirmed the job list, about a second after the first read. If
  // the jobs cannot be read at all, do not wait for them.
  const unconfirmedJobs =
    !hasHistory && jobs?.known === false && jobs.unconfirmed && firstBlocker(context, [jobsKnown]);
  if (unconfirmedJobs) return waitOrBlocked(unconfirmedJobs);
  const formed = finishOperation(ledger, to, observationTime(context));
  const next = hasHistory ? formed : withIdentity(formed, currentIdentity(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, `formed: ${to} members are connected`);
}

/**
 * Applies a changed template during the bootstrap. The first template may be unusable, for example because of a wrong
 * image or more memory than any node has. No cluster has formed yet, so pods can be replaced in any order and without a
 * complete view. Every pod must have the new template before the bootstrap can finish.
 */
function updateBootstrapTemplate(context: LedgerContext, blocker: Blocker | undefined): Step | undefined {
  const outdated = outdatedPods(context)[0];
  if (podSpecChanged(context) && (blocker || outdated)) {
    const untested = versionTested(context);
    if (untested) return blocked(untested);
    const next = recordTemplateVersion(context.ledger, context.engine.version);
    return planEffect(
      context,
      { kind: "WriteTemplate", ledger: next },
      "no cluster has formed yet: writing the new pod template",
    );
  }
  if (!outdated) return undefined;
  const { name, uid } = outdated;
  return planEffect(context, { kind: "DeletePod", name, uid }, `replacing ${name}: no cluster has formed yet`);
}
