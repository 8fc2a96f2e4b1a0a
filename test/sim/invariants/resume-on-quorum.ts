import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { storageOf } from "../../../src/api/jetcluster/spec/object-storage.ts";
import { majorityOf } from "../../../src/hazelcast/majority-arithmetic.ts";
import type { Job } from "../model/jobs.ts";
import { specReplicas } from "../model/stateful-set-controller.ts";
import type { World } from "../world.ts";
import { observationWindowMillis } from "./ground-truth.ts";
import type { Invariant } from "./invariant.ts";

/**
 * Checks the resume of a job that was not suspended by an operation, but by a member loss or on the smaller side of a
 * split.
 */
function checkResumeAfterLoss(world: World, job: Job): string | undefined {
  const { jobs, splitBrain } = world.cluster?.spec ?? {};
  if (job.suspendedBy === "person") return `${job.id} was suspended by its user`;
  if (jobs?.resume === "Manual") return `${job.id} resumed although its user wants to do that`;
  const stableMillis = world.timeline.now - world.truth.membersChangedAt;
  if (stableMillis >= (splitBrain?.settleSeconds ?? 0) * 1_000) return undefined;
  return `${job.id} resumed ${stableMillis / 1_000} s after the members last changed`;
}

/** Whether the cluster was made from another one's copy, and nothing in its manifest says that it replaces that one. */
function mayHaveRunningOriginal({ cluster, bucket }: World): boolean {
  const { restoreFrom, backup } = cluster?.spec ?? {};
  if (!restoreFrom) return false;
  if (restoreFrom.cluster) return true;
  const [source, target] = [storageOf(restoreFrom), storageOf(backup?.to)];
  const isRecovery = target && (target.prefix === source?.prefix || restoreFrom.ifNoBackup === "StartEmpty");
  return restoreFrom.suspendJobs ?? (!isRecovery && bucket.copies.length > 0);
}

/** Returns when the list of jobs to resume was made. For a restore, that is when the stop began. */
function jobListTime({ ledger, truth, archiveTruth }: World): number {
  const restored = ledger?.operation?.kind === "Start" ? archiveTruth.stopped?.operationSince : undefined;
  return restored ?? truth.operationSince;
}

/**
 * A job resumes only when the cluster has more than half of the members it had before the suspension. After a
 * scale-down, the size that the user requested counts instead.
 */
export const resumeOnQuorum: Invariant = {
  name: "resumeOnQuorum",
  message:
    "a job is resumed only in a single complete view with more than half of the earlier members, and never against its user's intent",
  resumed(world, job, subcluster) {
    const operation = world.ledger?.operation;
    const isReleased = world.cluster?.metadata.annotations?.[annotation.accept]?.includes("resume-jobs");
    // An aborted stop resumes only the jobs that it has found running, such as those that the user has submitted again.
    if (mayHaveRunningOriginal(world) && !isReleased && operation?.kind !== "Stop")
      return `${job.id} resumed although it was to stay suspended`;
    const violation =
      operation || (isReleased && world.ledger?.jobsOnHold) ? undefined : checkResumeAfterLoss(world, job);
    if (violation) return violation;
    // An operation lists its jobs when it begins. The engine does not report who suspended a job after that.
    const early = (job.suspensionAskedAt ?? Number.POSITIVE_INFINITY) < jobListTime(world) - observationWindowMillis;
    if (job.suspendedBy === "person" && early) return `${job.id} was suspended by its user`;
    const isRestoredMajority = operation?.archive !== undefined && world.truth.wasMajorityAlone();
    // Jobs that an aborted stop had suspended do not wait for members that were lost in the meantime.
    if (operation?.kind !== "Stop" && !isRestoredMajority && !world.truth.wasWhole(specReplicas(world.statefulSet)))
      return `${job.id} resumed while the cluster was not whole`;
    return checkMajority(world, job, subcluster.members.length);
  },
};

function checkMajority(world: World, job: Job, members: number): string | undefined {
  const { operation, quorumBase = 0 } = world.ledger ?? {};
  // After a restore, no members of the earlier cluster remain that could count.
  const usesTargetSize = operation?.kind === "Shrink" || operation?.archive !== undefined;
  const needed = majorityOf(usesTargetSize ? operation.replicas : Math.max(quorumBase, job.sizeAtSuspension ?? 0));
  // A member that has only just left was still present when the operator polled.
  if (members >= needed || world.truth.recently(world.truth.membersChangedAt)) return undefined;
  // The ledger records the last step of an undone scale-up as a Roll from the larger size.
  const isUndone =
    operation?.kind === "Roll" && operation.from > operation.to && members >= majorityOf(operation.replicas);
  if (isUndone && job.suspendedBy === "operator") return world.excuse("scaleUpUndone");
  return `${job.id} resumed with ${members} members, ${needed} needed`;
}
