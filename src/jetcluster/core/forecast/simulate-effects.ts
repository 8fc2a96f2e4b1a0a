import { childNames, finalizer } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { mapStoresFromSpec } from "../../../api/jetcluster/maps/detect-map-stores.ts";
import { keepsStateOnMemberVolumes } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { majorityOf } from "../../../hazelcast/majority-arithmetic.ts";
import type { Ledger } from "../ledger/ledger.ts";
import { writeLedger } from "../ledger/ledger-annotation.ts";
import type { ArchiveJobFacts } from "../model/archive/archive-pvc-and-job-types.ts";
import { archiveRunId } from "../model/archive/build-archive-record.ts";
import type { StatefulSetFacts } from "../model/child-object-facts.ts";
import type { ClusterState } from "../model/membership/member-facts.ts";
import { desiredHeapBytes, heapSettings } from "../model/memory/predict-heap-use.ts";
import type { Observation } from "../model/observation.ts";
import { observedLedger } from "../model/observed-ledger.ts";
import { type Effect, targetJobIds } from "../plan/step/step.ts";
import {
  afterActivation,
  asRunning,
  asSuspended,
  jobsFromArchive,
  jobsOnVolumes,
  mapJobs,
  withProtection,
  withRaisedQuorum,
} from "./simulate-jobs.ts";
import { reportedClusterState, simulatedPod, withMembers } from "./simulate-members.ts";

/** Returns the observation after an effect has succeeded, including everything that follows from it automatically. */
export function applyEffect(observation: Observation, effect: Effect): Observation {
  switch (effect.kind) {
    case "CreateStatefulSet":
      return resized({ ...observation, statefulSet: newStatefulSet(observation, effect.ledger) }, effect.replicas);
    case "Scale":
      return resized(withLedger(observation, effect.ledger), effect.to);
    case "WriteLedger":
      return withSettings(withLedger(observation, effect.ledger), effect.settings);
    case "WriteTemplate":
      return templateWritten(withLedger(observation, effect.ledger));
    case "DeletePod": {
      const pods = observation.pods.map((pod) =>
        pod.uid === effect.uid ? simulatedPod(observation, pod.ordinal) : pod,
      );
      return withMembers(withDesiredHeap(observation, effect.name), pods, reportedClusterState(observation));
    }
    case "DeleteClaim":
      return { ...observation, claims: observation.claims.filter(({ uid }) => uid !== effect.uid) };
    case "ChangeClusterState":
      return withState(observation, effect.to);
    case "SuspendJob":
      return mapJobs(observation, (job) =>
        targetJobIds(effect).includes(job.id) ? asSuspended(job, observation.now) : job,
      );
    case "ResumeJob":
      return mapJobs(observation, (job) => (targetJobIds(effect).includes(job.id) ? asRunning(job) : job));
    case "SetJobProtection":
      return mapJobs(observation, (job) =>
        job.id === effect.job ? withProtection(job, effect.protection, observation.members.length) : job,
      );
    case "LowerQuorums":
      return mapJobs(observation, (job) =>
        job.quorum ? { ...job, quorum: Math.min(job.quorum, majorityOf(effect.size)) } : job,
      );
    case "CreateArchiveJob":
      return withArchiveJob(observation, newArchiveJob(observation, archiveRunId(effect.run.kind, effect.run.nonce)));
    case "BeginRestore":
      return withArchiveJob(observation, newArchiveJob(observation, archiveRunId("restore", effect.nonce)));
    case "DeleteArchiveJob":
      return withArchiveJob(observation, undefined);
    case "AddFinalizer":
      return withFinalizers(observation, [...(observation.cluster.metadata.finalizers ?? []), finalizer]);
    case "RemoveFinalizer":
      return withFinalizers(observation, []);
    default:
      return effect satisfies never;
  }
}

/**
 * Returns the observation after everything in progress has finished: pods and jobs are running, and the archive has
 * been written or read.
 */
export function afterWaiting(observation: Observation): Observation {
  if (observation.statefulSet?.deleting) return withoutStatefulSet(observation);
  const replicas = observation.statefulSet?.replicas ?? 0;
  const stops = observedLedger(observation)?.operation?.kind === "Stop";
  const pods = Array.from({ length: replicas }, (_, ordinal) => {
    const existing = observation.pods.find((pod) => pod.ordinal === ordinal && !pod.terminating);
    // A stop proceeds without a pod that cannot start, and it would be aborted if a member joined in the meantime.
    if (existing && stops) return existing;
    return existing?.ready && existing.address !== undefined
      ? existing
      : { ...simulatedPod(observation, ordinal), ...inheritedFields(existing) };
  });
  const next = {
    ...withMembers(observation, pods, reportedClusterState(observation)),
    earlierPods: [],
    warningEvents: [],
    claimsAwaitingPod: [],
  };
  const settled = reportedClusterState(next) === "ACTIVE" ? mapJobs(next, afterActivation) : next;
  return settled.archive?.work ? advanceArchiveJob(settled, settled.archive.work) : settled;
}

/** Pods that are not terminating outlive the StatefulSet, and the next StatefulSet adopts them. */
function withoutStatefulSet(observation: Observation): Observation {
  const pods = observation.pods.filter(({ terminating }) => !terminating);
  const next = { ...observation, statefulSet: undefined, earlierPods: [] };
  return pods.length > 0
    ? withMembers(next, pods, reportedClusterState(observation))
    : { ...next, pods, members: [], jobs: undefined };
}

/** An existing pod keeps its template, because only a later step replaces the pod. */
function inheritedFields(pod: Observation["pods"][number] | undefined) {
  return pod && { uid: pod.uid, templateHash: pod.templateHash };
}

function withLedger(observation: Observation, ledger: Ledger): Observation {
  const { statefulSet } = observation;
  if (!statefulSet) return observation;
  const written = { ledger: { kind: "ledger", ledger } as const, ledgerText: writeLedger(ledger) };
  return { ...observation, statefulSet: { ...statefulSet, ...written } };
}

function withSettings(
  observation: Observation,
  written: Extract<Effect, { kind: "WriteLedger" }>["settings"],
): Observation {
  const { statefulSet, settings } = observation;
  if (!written || !statefulSet) return observation;
  if (written.specHash === undefined || !settings?.edit)
    return { ...observation, statefulSet: { ...statefulSet, settings: written.record } };
  return {
    ...observation,
    statefulSet: { ...statefulSet, settings: written.record, specHash: written.specHash },
    templateHash: settings.edit.templateHash,
    settings: undefined,
  };
}

function newStatefulSet(observation: Observation, ledger: Ledger): StatefulSetFacts {
  const about = { uid: "forecast", replicas: 0, deleting: false };
  const written = { ledger: { kind: "ledger", ledger } as const, ledgerText: writeLedger(ledger) };
  return { ...about, ...written, ...desiredTemplateFacts(observation) };
}

function desiredTemplateFacts({ cluster, specHash, restartHash, templateHash }: Observation) {
  const clusterName = cluster.spec.clusterName ?? cluster.metadata.name;
  return { specHash, restartHash, templateHash, clusterName, mapStores: mapStoresFromSpec(cluster.spec) };
}

function templateWritten(observation: Observation): Observation {
  const { statefulSet, savedWith } = observation;
  if (!statefulSet) return observation;
  return {
    ...observation,
    statefulSet: { ...statefulSet, ...desiredTemplateFacts(observation) },
    sharedChanges: [],
    settings: undefined,
    savedWith: { ...savedWith, running: savedWith.desired },
  };
}

function resized(observation: Observation, to: number): Observation {
  const { statefulSet } = observation;
  if (!statefulSet) return observation;
  const from = statefulSet.replicas;
  const next = withClaims({ ...observation, statefulSet: { ...statefulSet, replicas: to } }, to);
  if (to === 0) return { ...next, pods: [], earlierPods: [], members: [], jobs: undefined };
  const kept = next.pods.filter((pod) => pod.ordinal < to);
  const newOrdinals = Array.from({ length: to }, (_, ordinal) => ordinal).filter(
    (ordinal) => !kept.some((pod) => pod.ordinal === ordinal),
  );
  const pods = [...kept, ...newOrdinals.map((ordinal) => simulatedPod(next, ordinal))].sort(
    (a, b) => a.ordinal - b.ordinal,
  );
  const grown = mapJobs(withMembers(next, pods, reportedClusterState(next)), (job) => withRaisedQuorum(job, to));
  return from === 0 && observation.pods.length === 0 ? startFromZero(grown) : grown;
}

/**
 * Members that restart with their volumes are PASSIVE until all of them are back. Members without such volumes start
 * empty.
 */
function startFromZero(observation: Observation): Observation {
  const ledger = observedLedger(observation);
  const isBack = keepsStateOnMemberVolumes(observation) && ledger?.operation?.lossless === true;
  const jobs = isBack ? jobsOnVolumes(ledger) : [];
  const next = { ...observation, jobs: { known: true, clusterId: `cluster@${observation.now}`, jobs } as const };
  return isBack ? withState(next, "PASSIVE") : next;
}

/** The StatefulSet controller creates a PVC for each member that has a volume. */
function withClaims(observation: Observation, size: number): Observation {
  if (!keepsStateOnMemberVolumes(observation)) return observation;
  const { name } = observation.cluster.metadata;
  const missing = Array.from({ length: size }, (_, ordinal) => ordinal).filter(
    (ordinal) => !observation.claims.some((claim) => claim.ordinal === ordinal),
  );
  const fresh = missing.map((ordinal) => ({
    name: `data-${name}-${ordinal}`,
    uid: `data-${ordinal}@${observation.now}`,
    ordinal,
    bound: true,
    restored: false,
    deleting: false,
    requested: undefined,
    stamp: undefined,
    deletedWithCluster: false,
  }));
  return { ...observation, claims: [...observation.claims, ...fresh] };
}

function withState(observation: Observation, to: ClusterState): Observation {
  const next = withMembers(observation, observation.pods, to);
  if (to === "ACTIVE") return mapJobs(next, afterActivation);
  if (to !== "PASSIVE") return next;
  return mapJobs(next, (job) =>
    job.status === "RUNNING"
      ? { ...asSuspended(job, observation.now), status: "NOT_RUNNING", suspension: undefined }
      : job,
  );
}

function newArchiveJob({ cluster, now }: Observation, run: string): ArchiveJobFacts {
  const name = childNames(cluster.metadata.name).archiveJob;
  const nothing = { address: undefined, endedAt: undefined, problem: undefined, result: undefined };
  return { name, uid: `${name}@${now}`, run, phase: "Ready", deleting: false, ...nothing };
}

function withArchiveJob(observation: Observation, work: ArchiveJobFacts | undefined): Observation {
  return { ...observation, archive: { claim: undefined, ...observation.archive, work } };
}

/**
 * Simulates the progress of the archive Job. A save copies only after the cluster is quiesced. A restore leaves the
 * archived jobs suspended.
 */
function advanceArchiveJob(observation: Observation, work: ArchiveJobFacts): Observation {
  const ledger = observedLedger(observation);
  const [kind, nonce = ""] = (work.run ?? "").split("/");
  // The forecast assumes that a new cluster's prefix is empty.
  if (!ledger && kind === "search" && !work.deleting)
    return withArchiveJob(observation, { ...work, phase: "Succeeded", endedAt: observation.now, noBackup: true });
  // The Job for `spec.restoreFrom` runs before the StatefulSet and its ledger exist.
  if (work.deleting || (!ledger && kind !== "fetch")) return withArchiveJob(observation, undefined);
  if (kind === "save" && ledger?.operation?.step !== "Saving")
    return withArchiveJob(observation, { ...work, phase: "Ready" });
  const saved = {
    generation: (ledger?.archive?.generation ?? 0) + 1,
    nonce,
    // The forecast assumes that an intact copy of the recorded backup exists.
    digest: (kind === "search" && ledger?.archive?.digest) || nonce,
    clusterId: ledger?.clusterId ?? "",
    version: ledger?.version ?? observation.engine.version,
    entries: 0,
    bytes: 0,
    jobs: ledger?.operation?.archived?.length ?? 0,
    // For a backup, assume that all jobs are resumed.
    rested: [],
  };
  const done = withArchiveJob(observation, { ...work, phase: "Succeeded", endedAt: observation.now, result: saved });
  if (kind !== "restore" || !ledger || !done.jobs?.known) return done;
  return { ...done, jobs: { ...done.jobs, jobs: jobsFromArchive(ledger, observation.now) } };
}

function withFinalizers(observation: Observation, finalizers: string[]): Observation {
  const { cluster } = observation;
  return { ...observation, cluster: { ...cluster, metadata: { ...cluster.metadata, finalizers } } };
}

function withDesiredHeap(observation: Observation, pod: string): Observation {
  const usage = observation.memory?.usage;
  const heapBytes = desiredHeapBytes(observation.cluster.spec, observation.cluster.status?.memory);
  if (!usage || heapBytes === undefined) return observation;
  const members = usage.members.map((member) => (member.name === pod ? { ...member, heapBytes } : member));
  return { ...observation, memory: { usage: { ...usage, members, sizedBy: heapSettings(observation.cluster.spec) } } };
}
