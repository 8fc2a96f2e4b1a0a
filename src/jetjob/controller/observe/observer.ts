/** Builds the observation of a JetJob from the caches, the API server and the members. */

import type { V1ConfigMap, V1StatefulSet } from "@kubernetes/client-node";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { childNames, port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import { jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { findNotice } from "../../../api/reasons/cluster-notices.ts";
import type { MemberTarget } from "../../../engine/jobs/client.ts";
import { jetJobsOfCluster } from "../../../jetcluster/controller/watch-jet-jobs.ts";
import {
  crashedMemberAddresses,
  describeClusterForJobs,
  memberAddresses,
  ownStatefulSet,
  workingSize,
} from "../../../jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import { resources } from "../../../kube/resource-types.ts";
import { getUncached } from "../../../runtime/ensure-child.ts";
import { findNameHolder, isOlder } from "../../core/model/name-holder.ts";
import type { ClusterFacts, EngineFacts, JobObservation } from "../../core/model/observation.ts";
import type { JobControllerDependencies } from "../dependencies.ts";
import type { JobState } from "../per-job-state.ts";
import { sharedListMillis } from "../timing.ts";
import type { ClusterJobLister, NamedJobs } from "./list-cluster-jobs.ts";
import { observeSourceVolume } from "./observe-source-volume.ts";
import { findUnownedConfigMap, readHelpers, readLedgerObject } from "./read-children.ts";
import { type Depth, readEngineFacts } from "./read-engine-facts.ts";
import { withSnapshotDelay } from "./watch-snapshot-delay.ts";

/** The observation, with the objects that an effect needs. */
export interface Observed {
  readonly observation: JobObservation;
  readonly ledgerConfigMap: V1ConfigMap | undefined;
  readonly jetCluster: JetCluster | undefined;
  /** The member that listed the jobs. */
  readonly target: MemberTarget | undefined;
}

export interface ObserveRequest {
  readonly jetJob: JetJob;
  readonly state: JobState;
  readonly depth: Depth;
  readonly signal: AbortSignal;
}

export async function observe(
  deps: JobControllerDependencies,
  lister: ClusterJobLister,
  request: ObserveRequest,
): Promise<Observed> {
  const { jetJob, state, signal } = request;
  const [{ configMap, reading }, helpers] = await Promise.all([
    readLedgerObject(deps, request, signal),
    readHelpers(deps, request, signal),
  ]);
  const jetCluster = deps.caches.jetClusters.get(jetJob.metadata.namespace, jetJob.spec.cluster);
  const { cluster, targets, listed } = await observeCluster(deps, lister, request, jetCluster);
  const ledger = reading.kind === "ledger" ? reading.ledger : undefined;
  const engine: EngineFacts =
    typeof listed === "string" || !cluster
      ? { known: false, reason: String(listed) }
      : await readEngineFacts(deps.engine, { ...request, ledger, cluster, targets, listed, now: deps.now() }).then(
          (facts) => withSnapshotDelay(deps, { state, target: listed.target, signal }, facts),
        );
  const children = { ledger: reading, helpers, unownedConfigMap: findUnownedConfigMap(deps, jetJob) };
  const target = typeof listed === "string" ? undefined : listed.target;
  const running = engine.known && engine.jobs.find(({ id, status }) => id === ledger?.job?.id && status === "RUNNING");
  if (!running) state.sampledJob = undefined;
  const flow = running && target ? deps.sampleFlow?.(state, target, running.id) : undefined;
  const sourceVolume = observeSourceVolume(deps, jetJob, ledger);
  const { refusal } = state;
  const rejectedRequests = state.rejectedWrites.current();
  return {
    observation: {
      now: deps.now(),
      jetJob,
      ...children,
      cluster,
      engine,
      sourceVolume,
      flow,
      refusal,
      rejectedRequests,
    },
    ledgerConfigMap: configMap,
    jetCluster,
    target,
  };
}

interface ObservedCluster {
  readonly cluster: ClusterFacts | undefined;
  readonly targets: readonly MemberTarget[];
  /** The jobs, or why they are unknown. */
  readonly listed: NamedJobs | string;
}

async function observeCluster(
  deps: JobControllerDependencies,
  lister: ClusterJobLister,
  { jetJob, state, depth, signal }: ObserveRequest,
  jetCluster: JetCluster | undefined,
): Promise<ObservedCluster> {
  if (!jetCluster) return { cluster: undefined, targets: [], listed: "the cluster does not exist" };
  const { namespace, resourceVersion } = jetCluster.metadata;
  const ref = { resource: resources.statefulSets, namespace, name: childNames(jetCluster.metadata.name).statefulSet };
  const statefulSet = ownStatefulSet(jetCluster, deps.caches.statefulSets.get(namespace, ref.name));
  const cached = clusterFacts(deps, jetJob, jetCluster, statefulSet);
  if (!cached.allowsJetJobs) return { cluster: cached, targets: [], listed: "the cluster does not allow JetJobs" };
  if (cached.isJoining) return { cluster: cached, targets: [], listed: "the members are still joining" };
  const targets = memberTargets(deps, jetCluster, statefulSet, cached);
  const isBusy = cached.unavailable?.kind === "Busy";
  const answer = await lister.list(
    {
      clusterKey: state.clusterKey,
      clusterVersion: `${resourceVersion}/${cached.ledgerEpoch}`,
      targets,
      size: isBusy ? undefined : cached.size,
      workingSize: isBusy ? undefined : workingSize(cached),
      jobName: jobNameOf(jetJob),
      maxAgeMillis: depth === "BeforeEffect" || state.needsNewJobList ? 0 : sharedListMillis,
      // Each status write of a busy cluster reconciles all its JetJobs, which need the details only for their status.
      maxDetailsAgeMillis: isBusy && depth === "Routine" ? sharedListMillis : 0,
    },
    signal,
  );
  const listed = answer.known ? answer.value : `the jobs cannot be listed: ${answer.reason}`;
  if (depth === "Routine") return { cluster: cached, targets, listed };
  // The cluster's planner records an operation before it suspends a job. Reading its ledger after the list therefore
  // shows the operation that is behind any suspension in that list.
  const current = ownStatefulSet(
    jetCluster,
    (await getUncached(deps.client, ref, signal)) as V1StatefulSet | undefined,
  );
  return { cluster: clusterFacts(deps, jetJob, jetCluster, current), targets, listed };
}

function clusterFacts(
  { caches, settings }: JobControllerDependencies,
  jetJob: JetJob,
  jetCluster: JetCluster,
  statefulSet: V1StatefulSet | undefined,
): ClusterFacts {
  const { metadata, spec, status } = jetCluster;
  const others = jetJobsOfCluster(caches.jetJobs, metadata.namespace, metadata.name);
  const rival = findNameHolder(jetJob, others);
  const doubts = (status?.jobs ?? []).flatMap(({ id, snapshot }) =>
    snapshot?.state === "Incomplete" || snapshot?.state === "Unchecked" ? [[id, snapshot.state] as const] : [],
  );
  const described = describeClusterForJobs(jetCluster, statefulSet);
  const claim = caches.persistentVolumeClaims.get(metadata.namespace, childNames(metadata.name).archiveClaim);
  const creations = [jetCluster, claim ?? jetCluster].map((each) => Date.parse(each.metadata.creationTimestamp ?? ""));
  return {
    ...described,
    ...(!described.lastRestore && !spec.restoreFrom && { emptyAt: Math.min(...creations) }),
    uid: metadata.uid,
    allowsJetJobs: spec.jobs.allowJetJobs === true,
    crashedMembers: crashedMemberAddresses(jetCluster, caches.pods.ownedBy(statefulSet?.metadata?.uid ?? "")),
    refusesUploads: !spec.resourceUpload,
    requestedStart: spec.suspend || spec.replicas === 0 ? undefined : { blockedBy: status?.blockedBy?.[0] },
    settleMillis: spec.splitBrain.settleSeconds * 1_000,
    hasOperatorImage: settings.archiveImage !== undefined,
    olderJetJobs: others.filter((other) => isOlder(other, jetJob)).length,
    ...(rival && { nameHolder: rival.metadata.name }),
    doubtfulSnapshots: Object.fromEntries(doubts),
    backupBeforeLock: findNotice({ status }, "BackupBeforeLock")?.detail,
    backupFoundDamage: status?.lastBackupFailure?.reason === "SnapshotIncomplete",
    lacksJobClassesPatch: status?.members?.some((member) => member.lacksJobClassesPatch) === true,
    lacksKafkaPatch: status?.members?.some((member) => member.lacksKafkaPatch) === true,
    agents: status?.members?.map(({ pod, agentVersion }) => ({ pod, version: agentVersion })),
    memory: status?.memory && {
      members: status.memory.members,
      backupCount: spec.backupCount,
      heapPercent: spec.jvm.heapPercent,
    },
  };
}

function memberTargets(
  { caches }: JobControllerDependencies,
  jetCluster: JetCluster,
  statefulSet: V1StatefulSet | undefined,
  { clusterName, unavailable }: ClusterFacts,
): MemberTarget[] {
  const pods = caches.pods.ownedBy(statefulSet?.metadata?.uid ?? "");
  return memberAddresses(jetCluster, pods).map((host) => ({
    address: { host, port: port.member },
    clusterName,
    sharesConnections: !unavailable,
  }));
}
