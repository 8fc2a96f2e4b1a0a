import { keepsStateOnMemberVolumes } from "../../api/lossless-restart.ts";
import { mapStoresOf } from "../../api/map-stores.ts";
import { childNames, finalizer } from "../../api/names.ts";
import { type ArchiveWork, runOf } from "../evidence/archive.ts";
import type { ClusterState, Observation, StatefulSetFacts } from "../evidence/observation.ts";
import { type Ledger, writeLedger } from "../ledger.ts";
import { ledgerOf } from "../plan/evidence.ts";
import type { Effect } from "../plan/step.ts";
import {
  archivedJobs,
  changeJobs,
  jobsOnVolumes,
  running,
  started,
  suspended,
  withProtection,
  withQuorumOf,
} from "./jobs.ts";
import { comingPod, stateOf, withMembers } from "./members.ts";

/** Returns the observation after an effect has succeeded, including everything that follows from it automatically. */
export function after(seen: Observation, effect: Effect): Observation {
  switch (effect.kind) {
    case "CreateStatefulSet":
      return resized({ ...seen, statefulSet: newStatefulSet(seen, effect.ledger) }, effect.replicas);
    case "Scale":
      return resized(withLedger(seen, effect.ledger), effect.to);
    case "WriteLedger":
      return withLedger(seen, effect.ledger);
    case "WriteTemplate":
      return templateWritten(withLedger(seen, effect.ledger));
    case "DeletePod": {
      const pods = seen.pods.map((pod) => (pod.uid === effect.uid ? comingPod(seen, pod.ordinal) : pod));
      return withMembers(seen, pods, stateOf(seen));
    }
    case "DeleteClaim":
      return { ...seen, claims: seen.claims.filter(({ uid }) => uid !== effect.uid) };
    case "ChangeClusterState":
      return withState(seen, effect.to);
    case "SuspendJob":
      return changeJobs(seen, (job) => (job.id === effect.job ? suspended(job, seen.now) : job));
    case "ResumeJob":
      return changeJobs(seen, (job) => (job.id === effect.job ? running(job) : job));
    case "SetJobProtection":
      return changeJobs(seen, (job) =>
        job.id === effect.job ? withProtection(job, effect.protection, seen.members.length) : job,
      );
    case "CreateArchiveJob":
      return withWork(seen, newWork(seen, runOf(effect.task.does, effect.task.nonce)));
    case "DeleteArchiveJob":
      return withWork(seen, undefined);
    case "AddFinalizer":
      return withFinalizers(seen, [...(seen.cluster.metadata.finalizers ?? []), finalizer]);
    case "RemoveFinalizer":
      return withFinalizers(seen, []);
    default:
      return effect satisfies never;
  }
}

/**
 * Returns the observation after everything in progress has finished: pods and jobs are running, and the archive has
 * been written or read.
 */
export function later(seen: Observation): Observation {
  if (seen.statefulSet?.deleting) return withoutStatefulSet(seen);
  const replicas = seen.statefulSet?.replicas ?? 0;
  const stops = ledgerOf(seen)?.operation?.kind === "Stop";
  const pods = Array.from({ length: replicas }, (_, ordinal) => {
    const there = seen.pods.find((pod) => pod.ordinal === ordinal && !pod.terminating);
    // A stop proceeds without a pod that cannot start, and it would be aborted if a member joined in the meantime.
    if (there && stops) return there;
    return there?.ready && there.address !== undefined ? there : { ...comingPod(seen, ordinal), ...origin(there) };
  });
  const next = { ...withMembers(seen, pods, stateOf(seen)), earlierPods: [], troubles: [], bindLater: [] };
  const settled = stateOf(next) === "ACTIVE" ? changeJobs(next, started) : next;
  return settled.archive?.work ? worked(settled, settled.archive.work) : settled;
}

/** Pods that are not terminating outlive the StatefulSet, and the next StatefulSet adopts them. */
function withoutStatefulSet(seen: Observation): Observation {
  const pods = seen.pods.filter(({ terminating }) => !terminating);
  const next = { ...seen, statefulSet: undefined, earlierPods: [] };
  return pods.length > 0 ? withMembers(next, pods, stateOf(seen)) : { ...next, pods, members: [], jobs: undefined };
}

/** An existing pod keeps its template, because only a later step replaces the pod. */
function origin(pod: Observation["pods"][number] | undefined) {
  return pod && { uid: pod.uid, templateHash: pod.templateHash };
}

function withLedger(seen: Observation, ledger: Ledger): Observation {
  const { statefulSet } = seen;
  if (!statefulSet) return seen;
  const written = { ledger: { kind: "ledger", ledger } as const, ledgerText: writeLedger(ledger) };
  return { ...seen, statefulSet: { ...statefulSet, ...written } };
}

function newStatefulSet(seen: Observation, ledger: Ledger): StatefulSetFacts {
  const about = { uid: "forecast", replicas: 0, deleting: false };
  const written = { ledger: { kind: "ledger", ledger } as const, ledgerText: writeLedger(ledger) };
  return { ...about, ...written, ...templateOf(seen) };
}

function templateOf({ cluster, specHash, restartHash, templateHash }: Observation) {
  const clusterName = cluster.spec.clusterName ?? cluster.metadata.name;
  return { specHash, restartHash, templateHash, clusterName, mapStores: mapStoresOf(cluster.spec) };
}

function templateWritten(seen: Observation): Observation {
  const { statefulSet, savedWith } = seen;
  if (!statefulSet) return seen;
  return {
    ...seen,
    statefulSet: { ...statefulSet, ...templateOf(seen) },
    sharedChanges: [],
    savedWith: { ...savedWith, running: savedWith.wanted },
  };
}

function resized(seen: Observation, to: number): Observation {
  const { statefulSet } = seen;
  if (!statefulSet) return seen;
  const from = statefulSet.replicas;
  const next = withClaims({ ...seen, statefulSet: { ...statefulSet, replicas: to } }, to);
  if (to === 0) return { ...next, pods: [], earlierPods: [], members: [], jobs: undefined };
  const kept = next.pods.filter((pod) => pod.ordinal < to);
  const coming = Array.from({ length: to }, (_, ordinal) => ordinal).filter(
    (ordinal) => !kept.some((pod) => pod.ordinal === ordinal),
  );
  const pods = [...kept, ...coming.map((ordinal) => comingPod(next, ordinal))].sort((a, b) => a.ordinal - b.ordinal);
  const grown = changeJobs(withMembers(next, pods, stateOf(next)), (job) => withQuorumOf(job, to));
  return from === 0 && seen.pods.length === 0 ? comeUp(grown) : grown;
}

/** Members that restart with their volumes are PASSIVE until all of them are back. All other members start empty. */
function comeUp(seen: Observation): Observation {
  const ledger = ledgerOf(seen);
  const isBack = keepsStateOnMemberVolumes(seen) && ledger?.operation?.lossless === true;
  const jobs = isBack ? jobsOnVolumes(ledger) : [];
  const next = { ...seen, jobs: { known: true, clusterId: `cluster@${seen.now}`, jobs } as const };
  return isBack ? withState(next, "PASSIVE") : next;
}

/** The StatefulSet controller creates a PVC for each member that has a volume. */
function withClaims(seen: Observation, size: number): Observation {
  if (!keepsStateOnMemberVolumes(seen)) return seen;
  const { name } = seen.cluster.metadata;
  const missing = Array.from({ length: size }, (_, ordinal) => ordinal).filter(
    (ordinal) => !seen.claims.some((claim) => claim.ordinal === ordinal),
  );
  const fresh = missing.map((ordinal) => ({
    ...{ name: `data-${name}-${ordinal}`, uid: `data-${ordinal}@${seen.now}`, ordinal, bound: true, restored: false },
    ...{ deleting: false, requested: undefined, stamp: undefined, tied: false },
  }));
  return { ...seen, claims: [...seen.claims, ...fresh] };
}

function withState(seen: Observation, to: ClusterState): Observation {
  const next = withMembers(seen, seen.pods, to);
  if (to === "ACTIVE") return changeJobs(next, started);
  if (to !== "PASSIVE") return next;
  return changeJobs(next, (job) =>
    job.status === "RUNNING" ? { ...suspended(job, seen.now), status: "NOT_RUNNING", suspension: undefined } : job,
  );
}

function newWork({ cluster, now }: Observation, run: string): ArchiveWork {
  const name = childNames(cluster.metadata.name).archiveJob;
  const nothing = { address: undefined, endedAt: undefined, trouble: undefined, result: undefined };
  return { name, uid: `${name}@${now}`, run, phase: "Ready", deleting: false, ...nothing };
}

function withWork(seen: Observation, work: ArchiveWork | undefined): Observation {
  return { ...seen, archive: { claim: undefined, ...seen.archive, work } };
}

/**
 * Simulates the progress of the archive Job. A save copies only after the cluster is quiesced. A restore leaves the
 * archived jobs suspended.
 */
function worked(seen: Observation, work: ArchiveWork): Observation {
  const ledger = ledgerOf(seen);
  if (work.deleting || !ledger) return withWork(seen, undefined);
  const [does, nonce = ""] = (work.run ?? "").split("/");
  if (does === "save" && ledger.operation?.step !== "Saving") return withWork(seen, { ...work, phase: "Ready" });
  const saved = {
    ...{ generation: (ledger.archive?.generation ?? 0) + 1, nonce, digest: nonce, clusterId: ledger.clusterId ?? "" },
    ...{ version: ledger.version, entries: 0, bytes: 0, jobs: ledger.operation?.archived?.length ?? 0 },
    // For a backup, assume that all jobs are resumed.
    rested: [],
  };
  const done = withWork(seen, { ...work, phase: "Succeeded", endedAt: seen.now, result: saved });
  if (does !== "restore" || !done.jobs?.known) return done;
  return { ...done, jobs: { ...done.jobs, jobs: archivedJobs(ledger, seen.now) } };
}

function withFinalizers(seen: Observation, finalizers: string[]): Observation {
  const { cluster } = seen;
  return { ...seen, cluster: { ...cluster, metadata: { ...cluster.metadata, finalizers } } };
}
