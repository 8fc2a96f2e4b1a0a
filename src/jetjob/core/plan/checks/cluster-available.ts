/** The gates on the JetJob's cluster. Nothing is submitted, resumed, copied or canceled while one of them fails. */

import { statusLimit } from "../../../../api/common/validation-limits.ts";
import { jobNameOf } from "../../../../api/jetjob/labels-annotations-and-names.ts";
import type { JobBlockReason } from "../../../../api/reasons/job-reasons.ts";
import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import { patchCommand } from "../../../../jetcluster/core/messages/kubectl-commands.ts";
import type { ClusterUnavailable } from "../../../../jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import { workingSize } from "../../../../jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import type { ClusterFacts, JobObservation } from "../../model/observation.ts";
import { explainClusterCommand, startClusterCommand } from "../step/kubectl-commands.ts";
import { type JobBlocker, type JobStep, onlyWait, waitFor } from "../step/step.ts";

type Observed = Pick<JobObservation, "jetJob" | "cluster" | "engine">;

export function clusterAcceptsJobs({ jetJob, cluster }: Observed): JobBlocker | undefined {
  const { namespace } = jetJob.metadata;
  const name = jetJob.spec.cluster;
  if (!cluster || cluster.unavailable?.kind === "Deleting") {
    return {
      check: "ClusterNotFound",
      observed: `spec.cluster is "${name}", but that JetCluster ${cluster ? "is being deleted" : `does not exist in the namespace ${namespace}`}`,
      needed: "a JetCluster of that name in the JetJob's namespace",
      remedy: `create the JetCluster${cluster ? " again when its deletion has ended" : ""}, or create the JetJob again with the name of an existing one`,
      command: `kubectl get jetclusters -n ${namespace}`,
    };
  }
  if (cluster.nameHolder !== undefined) {
    return {
      check: "NameInUse",
      observed: `the JetJob ${cluster.nameHolder} already manages the job "${jobNameOf(jetJob)}"`,
      needed: "a job name that no other JetJob of the cluster has",
      remedy: "delete this JetJob, and create it with another spec.jobName",
    };
  }
  if (cluster.allowsJetJobs) return undefined;
  return {
    check: "JetJobsNotAllowed",
    observed: `the JetCluster ${name} does not allow JetJobs`,
    needed: "spec.jobs.allowJetJobs: true in the JetCluster",
    remedy: "set it, if everyone who can write a JetJob in this namespace may run code in the members",
    command: patchCommand({ namespace, name }, { jobs: { allowJetJobs: true } }),
  };
}

const unavailableReasons: Record<ClusterUnavailable["kind"], readonly [JobBlockReason, remedy: string]> = {
  Busy: ["ClusterBusy", "wait until the cluster's operation has finished"],
  Deleting: ["ClusterUnavailable", "wait"],
  Forming: ["ClusterUnavailable", "wait until the cluster has formed"],
  Paused: ["ClusterUnavailable", "remove the annotation from the JetCluster"],
  StateLost: ["ClusterStateLost", "restore the cluster from a backup, or acknowledge the loss on the JetCluster"],
  Stopped: ["ClusterStopped", "start the cluster"],
};

const afterJobRepair = "acknowledge the loss on the JetCluster when the state of all lost jobs is restored";

/** Requires an idle cluster whose running members are all in one safe view, and a confirmed list of its jobs. */
export function clusterAvailable({ jetJob, cluster, engine }: Observed): JobBlocker | undefined {
  const command = explainClusterCommand(jetJob);
  if (cluster?.unavailable) {
    const needed = `a cluster ${jetJob.spec.cluster} that runs without an operation or an unresolved loss`;
    const [check, usual] = unavailableReasons[cluster.unavailable.kind];
    const remedy = check === "ClusterStateLost" && cluster.copyForRepair ? afterJobRepair : usual;
    const isStoppedDuringDeletion = check === "ClusterStopped" && jetJob.metadata.deletionTimestamp !== undefined;
    const alternative = isStoppedDuringDeletion
      ? ", because its archive would bring the job back, or set spec.deletionPolicy to Orphan"
      : "";
    const start = check === "ClusterStopped" && describeRequestedStart(cluster);
    if (start)
      return {
        check,
        ...start,
        needed,
        remedy: start.remedy + (isStoppedDuringDeletion ? "; or set the JetJob's spec.deletionPolicy to Orphan" : ""),
        command,
      };
    return {
      check,
      observed: cluster.unavailable.detail,
      needed,
      remedy: remedy + alternative,
      command: check === "ClusterStopped" ? startClusterCommand(jetJob) : command,
    };
  }
  const observed = engine.known ? engine.problem : engine.reason;
  if (observed === undefined) return undefined;
  const needed = "all members connected, safe and checked, except for a minority that is known not to run";
  return { check: "ClusterUnavailable", observed, needed, remedy: "wait, or find out what the cluster needs", command };
}

/** A user who has already asked for the start needs to know what holds it up. */
function describeRequestedStart({ requestedStart }: ClusterFacts) {
  if (!requestedStart) return undefined;
  const { blockedBy } = requestedStart;
  if (!blockedBy) return { observed: "the cluster is about to start", remedy: onlyWait };
  return {
    observed: `the cluster's start is blocked by ${blockedBy.check}: ${blockedBy.observed}`,
    remedy: `on the JetCluster: ${blockedBy.remedy}`,
  };
}

/** Returns the wait for a job that only the cluster's planner or the user may resume. */
export function heldByCluster({ jetJob }: Observed): JobStep {
  return waitFor({
    check: "HeldByCluster",
    observed: "the job was suspended by a loss of members or a split",
    needed: "the cluster's conditions for resuming jobs (spec.jobs.resume and spec.splitBrain of the JetCluster)",
    remedy: "wait, or find out what the cluster needs",
    command: explainClusterCommand(jetJob),
  });
}

/** After a restore with suspended jobs, even `main` must not run, because it may write to other systems. */
export function jobsMayStart({ cluster }: Observed): JobBlocker | undefined {
  if (!cluster?.hold) return undefined;
  return {
    check: "HeldByCluster",
    observed: "the cluster was restored with its jobs suspended",
    needed: "your decision when jobs may write to their sinks",
    remedy: "accept resume-jobs on the JetCluster",
    command: cluster.hold.command,
  };
}

/** Applies only to a JetJob that has never been deployed, so that no running job becomes unmanaged. */
export function clusterHasRoom({ jetJob, cluster }: Observed): JobBlocker | undefined {
  if ((cluster?.olderJetJobs ?? 0) < statusLimit.jobs) return undefined;
  return {
    check: "TooManyJetJobs",
    observed: `the cluster ${jetJob.spec.cluster} already has ${cluster?.olderJetJobs} JetJobs`,
    needed: `at most ${statusLimit.jobs} JetJobs for each cluster`,
    remedy: "delete JetJobs that are no longer needed, or use another cluster",
  };
}

/**
 * Applies only to a JetJob that has found no job. Its job and its stamp may have been lost before the cluster was saved,
 * so it cannot tell whether it is new.
 */
export function noEarlierLoss({ jetJob, cluster }: Observed): JobBlocker | undefined {
  if (!cluster?.hasEarlierLoss) return undefined;
  return {
    check: "ClusterStateLost",
    observed:
      "the cluster was saved after a loss that has not been acknowledged, which may have included a job of this name",
    needed: "your decision whether the job starts without an earlier job's state",
    remedy:
      "restore an older copy of the cluster, or acknowledge the loss on the JetCluster, which deploys the job as a new one",
    command: explainClusterCommand(jetJob),
  };
}

/** The engine takes a new job's quorum from the members that are present. With a lower one, it could run on two sides of a split. */
export function newJobGetsFullQuorum({ jetJob, cluster }: Observed): JobBlocker | undefined {
  if (cluster?.size === undefined) return undefined;
  const present = workingSize(cluster) ?? 0;
  const quorum = majorityOf(cluster.size);
  if (majorityOf(present) >= quorum) return undefined;
  return {
    check: "ClusterUnavailable",
    observed: `a job that is submitted to ${present} of ${cluster.size} members would get a quorum of ${majorityOf(present)} instead of ${quorum}`,
    needed: `${2 * quorum - 2} connected members`,
    remedy: "make room for the missing pods, or lower spec.replicas of the JetCluster",
    command: explainClusterCommand(jetJob),
  };
}
