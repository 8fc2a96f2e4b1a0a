import type { V1ConfigMap, V1Job, V1PersistentVolumeClaim, V1Pod, V1StatefulSet } from "@kubernetes/client-node";
import { findCondition } from "../../../api/common/condition-and-blocker-entries.ts";
import type { JetCluster, JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateWhenStopped, usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { OperatorSettings } from "../desired/desired-state-inputs.ts";
import { desiredHashes } from "../desired/hashes-and-config-changes.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { ArchiveFacts } from "../model/archive/archive-pvc-and-job-types.ts";
import { archiveClaimFacts, archiveJobFacts } from "../model/archive/read-archive-pvc-and-jobs.ts";
import type { JobFacts, JobsFacts } from "../model/jobs/engine-job-facts.ts";
import { type JetJobsFacts, jetJobFacts } from "../model/jobs/jet-job-facts.ts";
import { vanishedStatus } from "../model/loss/detect-vanished-jobs.ts";
import type { ClusterState, MemberFacts } from "../model/membership/member-facts.ts";
import type { Observation } from "../model/observation.ts";
import { observedLedger } from "../model/observed-ledger.ts";
import { claimFacts, podFacts, statefulSetFacts } from "../model/pods/kubernetes-objects-to-facts.ts";
import type { PodFacts } from "../model/pods/pod-facts.ts";
import type { MemberSettings } from "../model/settings/settings-facts.ts";
import { desiredEdition, engineCapabilities, newestVersion } from "../model/spec/engine-capabilities.ts";
import { resolveCluster } from "../model/spec/resolve-cluster.ts";
import { withDefaultTls } from "../model/tls/default-tls.ts";
import { jobFacts } from "./simulate-jobs.ts";

/** The Kubernetes objects that belong to a cluster. */
export interface ClusterObjects {
  readonly statefulSet: V1StatefulSet | undefined;
  /** The pods of the StatefulSet. */
  readonly pods: readonly V1Pod[];
  readonly claims: readonly V1PersistentVolumeClaim[];
  /** The configuration that the members have read. */
  readonly configMap: V1ConfigMap | undefined;
  /** The Job that saves or restores, with its pods. */
  readonly archiveJob: { readonly job: V1Job; readonly pods: readonly V1Pod[] } | undefined;
  /** Foreign objects that have the name of a child object, as `Kind/name`. */
  readonly nameConflicts: readonly string[];
  /** The JetJobs that name the cluster. */
  readonly jetJobs?: readonly JetJob[];
}

/**
 * Builds the observation that a forecast starts from: the current state of the cluster with the desired spec. Members
 * and jobs are taken from the status. The PodDisruptionBudget is assumed to block evictions already, because the
 * operator needs only a moment to make it do so.
 * @param edited the edited JetCluster, with its current status
 */
export function buildInitialObservation(
  edited: JetCluster,
  objects: ClusterObjects,
  operator: OperatorSettings,
  now: Millis,
): Observation {
  const statefulSet = objects.statefulSet && statefulSetFacts(objects.statefulSet);
  const ledger = observedLedger({ statefulSet });
  const resolved = resolveCluster(edited, statefulSet);
  const { spec, status } = resolved;
  const edition = desiredEdition(spec);
  const engine = engineCapabilities(spec.version ?? ledger?.version ?? status?.version ?? newestVersion, edition);
  const pods = podFacts(resolved, objects.pods);
  const traces = {
    cluster: resolved,
    engine,
    statefulSet,
    pods,
    earlierPods: [],
    claims: keepsStateWhenStopped({ cluster: resolved }) ? claimFacts(resolved, objects.claims) : [],
    archive: buildArchiveFacts(resolved, objects, ledger),
  };
  const cluster = withDefaultTls(traces, { record: undefined, mayIssue: true });
  return {
    ...traces,
    now,
    cluster,
    archiveProgress: undefined,
    stateSize: undefined,
    assumesConfiguredBackups: findCondition({ status }, "MinorityLossSafe")?.reason !== "DataHasFewerBackups",
    memory: { usage: status?.memory },
    members: membersFromStatus(cluster, pods),
    jobs: pods.length === 0 ? undefined : jobsFromStatus(cluster, ledger),
    sides: [],
    jetJobs: jetJobsAtRest(objects.jetJobs ?? []),
    budget: { maxUnavailable: 0, observedByController: true },
    deletionSeenAt: undefined,
    namespaceTerminating: false,
    rejectedRequests: [],
    warningEvents: [],
    claimsAwaitingPod: [],
    nameConflicts: objects.nameConflicts,
    memberSettings: verdictsFromSpec(cluster),
    ...desiredHashes(operator, cluster, engine, objects.configMap?.data, statefulSet?.settings),
  };
}

/** Assumes that the members accept an edit in place, unless the duty is turned off. */
function verdictsFromSpec({ spec }: JetCluster): MemberSettings {
  const isOff = spec.jvm.options.some((option) => option.includes("-Djetoperator.settingsInPlace=false"));
  return { verdicts: isOff ? [{ pod: "", kind: "NeedsRestart", reason: "the duty is turned off" }] : [] };
}

/** Assumes that a JetJob that holds or wants the cluster's lock finishes, because the forecast does not simulate it. */
function jetJobsAtRest(jetJobs: readonly JetJob[]): JetJobsFacts {
  return { known: true, jobs: jetJobs.map((jetJob) => ({ ...jetJobFacts(jetJob), lockRequest: undefined })) };
}

function membersFromStatus({ status }: JetCluster, pods: readonly PodFacts[]): MemberFacts[] {
  const joined = (status?.members ?? []).flatMap(({ pod: name, uuid, state, master, safe = false }) => {
    const pod = pods.find((each) => each.name === name);
    if (uuid === undefined || state !== "Joined" || pod?.address === undefined) return [];
    return [{ pod, uuid, master: master === true, safe, address: `[${pod.address}]:5701` }];
  });
  // The first member of a view is the master.
  const view = joined
    .toSorted((a, b) => Number(b.master) - Number(a.master))
    .map(({ uuid, address }) => ({ uuid, address }));
  return joined.map(({ pod, uuid, safe }) => ({
    pod: pod.name,
    podUid: pod.uid,
    known: true,
    uuid,
    view,
    reportsJoined: true,
    nodeState: "ACTIVE",
    clusterState: (status?.clusterState ?? "ACTIVE") as ClusterState,
    safe,
    migrations: 0,
  }));
}

type StatusJob = NonNullable<JetClusterStatus["jobs"]>[number];

/** Job statuses that appear in `status.jobs` for jobs that the engine does not list. */
const unlistedStatuses: readonly string[] = [vanishedStatus, "UNKNOWN"];

/**
 * The status has no job summary while the engine does not return the job list. A cluster that has not formed yet has no
 * jobs.
 */
function jobsFromStatus({ status }: JetCluster, ledger: Ledger | undefined): JobsFacts {
  if (status?.jobsSummary === undefined && ledger?.formedSize !== undefined) {
    return { known: false, reason: "the status does not list the jobs" };
  }
  const jobs = (status?.jobs ?? [])
    .filter((job) => !unlistedStatuses.includes(job.status))
    .map((job) => jobFromStatus(job, ledger));
  return { known: true, clusterId: ledger?.clusterId ?? status?.clusterId, jobs };
}

/**
 * The status contains neither a job's configuration nor the size of its snapshots. The ledger lists the jobs without
 * auto-scaling.
 */
function jobFromStatus(
  { id, name, status, protected: isProtected, quorum, reason, suspendedBy, snapshot, losesStateOnRestart }: StatusJob,
  ledger: Ledger | undefined,
): JobFacts {
  const { emitted = 0, stored = 0 } = snapshot ?? {};
  const kind = snapshot?.state === "Incomplete" ? "Incomplete" : "Complete";
  const isByRequest = suspendedBy === "Request";
  return jobFacts({
    id,
    name,
    status: status as JobFacts["status"],
    protected: isProtected,
    quorum,
    autoScaling: !ledger?.jobs?.unscaled?.jobs.includes(id),
    suspension: isByRequest ? "" : reason,
    ...(losesStateOnRestart && { keepsState: false, hasUnsavedState: true }),
    ...(snapshot && { completeness: { kind, chunks: 0, emitted, stored } }),
  });
}

/** Assumes that the archive PVC exists as soon as the mode requires it, because the operator creates it immediately. */
function buildArchiveFacts(
  cluster: JetCluster,
  { claims, archiveJob }: ClusterObjects,
  ledger: Ledger | undefined,
): ArchiveFacts | undefined {
  const { metadata, status } = cluster;
  const name = childNames(metadata.name).archiveClaim;
  const claim = claims.find((each) => each.metadata?.name === name);
  const isWanted = usesArchive({ cluster });
  if (!claim && !archiveJob && !isWanted) return undefined;
  const ready = findCondition({ status }, "LosslessReady");
  const willBeCreated = claim === undefined && isWanted && ledger?.stopped === undefined;
  return {
    withoutImage: ready?.reason === "ArchiveImageMissing",
    claim: claim ? archiveClaimFacts(claim, metadata.uid) : willBeCreated ? newClaim(name) : undefined,
    work: archiveJob && archiveJobFacts(archiveJob.job, archiveJob.pods),
  };
}

function newClaim(name: string): NonNullable<ArchiveFacts["claim"]> {
  return {
    name,
    uid: name,
    bound: true,
    deleting: false,
    requested: undefined,
    stamp: undefined,
    deletedWithCluster: false,
  };
}
