/**
 * Builds the observation, which is the planner's only input, from the informer caches and the responses of the members.
 */

import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { splitKey } from "../../../kube/resource-types.ts";
import { parseQuantity } from "../../../lib/quantity.ts";
import { isChangingFormedCluster, isLedgerIdle } from "../../core/ledger/ledger.ts";
import { isImageCheck } from "../../core/model/archive/find-archive-job.ts";
import { jobsWithoutDryRuns } from "../../core/model/jobs/managed-jobs.ts";
import { jobsToSample, loadWindowMillis } from "../../core/model/load/load-history.ts";
import { dataMemberCount, membershipViews, undividedView } from "../../core/model/membership/group-members-by-view.ts";
import type { KnownMember } from "../../core/model/membership/member-facts.ts";
import { isSetInSpec, type ResourceName, resourceNames } from "../../core/model/memory/default-resources.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger, runningEngine } from "../../core/model/observed-ledger.ts";
import { runningClusterName } from "../../core/model/spec/stop-or-restart-needed.ts";
import { defaultTlsOrigin } from "../../core/model/tls/default-tls.ts";
import { quorumsRequestedAt } from "../engine-polling.ts";
import { unreadableKinds } from "../informer-caches.ts";
import type { NamespaceLimitsSource } from "../limits/read-namespace-limits.ts";
import type { LoadRequest, LoadSource } from "../load/sample-job-load.ts";
import { hasConcurrentCollector } from "../load/sample-member-cpu.ts";
import type { SplitReportSource } from "../loss/add-split-reports.ts";
import type { MarkerSource } from "../loss/check-partition-markers.ts";
import type { TerminationSource } from "../loss/instruct-deleted-members.ts";
import { memoryRequest } from "../memory/memory-request.ts";
import type { MemorySource } from "../memory/memory-source.ts";
import type { NetworkSource } from "../network/network-source.ts";
import type { PerClusterState } from "../per-cluster-state.ts";
import { checkDeletedMembers, type DeletedMemberClients } from "../restore/check-deleted-members.ts";
import type { TlsSource } from "../tls/tls-source.ts";
import { tryOnce } from "../tls/try-default-tls.ts";
import type { MemberSettingsSource } from "./ask-members-about-settings.ts";
import { isUpToDate, mayResume, observeJobs, observeMinoritySides } from "./decide-when-to-list-jobs.ts";
import { isAnyPending, pendingObjects } from "./find-pending-pods-and-pvcs.ts";
import type { JobSource } from "./list-and-cache-jet-jobs.ts";
import type { StateSizeSource } from "./measure-state-size.ts";
import { type CachedObservation, type CacheReaderDependencies, readCaches } from "./observe-from-informer-caches.ts";
import type { ProgressSource } from "./poll-archive-job-progress.ts";
import type { MemberSource } from "./query-member-health-and-views.ts";
import type { WarningEventSource } from "./read-warning-events.ts";
import { selectMemberTarget } from "./select-member-to-query.ts";

export interface Observer {
  /** Returns the cached JetCluster. */
  cluster(key: string): JetCluster | undefined;
  /**
   * Reads the caches and queries the members.
   * @throws Error if the operator is not permitted to read a required kind.
   */
  observe(state: PerClusterState, cluster: JetCluster, signal: AbortSignal): Promise<Observation>;
  /** Rereads the caches and combines them with the member responses of a recent observation. */
  rereadCaches(state: PerClusterState, observation: Observation): Observation;
  /** Polls a steady-state cluster between reconciles. Returns whether its members and jobs are unchanged. */
  isUnchanged(state: PerClusterState, signal: AbortSignal): Promise<boolean>;
  /** Returns the milliseconds until a reconcile would read the events that explain why an object is pending. */
  millisUntilEventRead(state: PerClusterState): number;
  /** Discards the cached member responses and closes the connection that lists jobs. */
  invalidate(state: PerClusterState): void;
  /** Lets the members of a JetCluster that is gone leave without waiting. */
  releaseMembers(state: PerClusterState): void;
}

export interface ObserverDependencies extends CacheReaderDependencies {
  readonly members: MemberSource;
  readonly splitReports: SplitReportSource;
  readonly jobs: JobSource;
  readonly deletedMembers: DeletedMemberClients;
  /** Returns whether the namespace is being deleted. It is called only while a JetCluster in it is being deleted. */
  readonly namespaceTerminating: (namespace: string, signal: AbortSignal) => Promise<boolean>;
  readonly limitedResources: (namespace: string, signal: AbortSignal) => Promise<readonly ResourceName[]>;
  readonly namespaceLimits?: NamespaceLimitsSource | undefined;
  readonly warningEvents: WarningEventSource;
  readonly progress: ProgressSource;
  readonly stateSize: StateSizeSource;
  readonly memberSettings: MemberSettingsSource;
  readonly markers: MarkerSource;
  readonly termination: TerminationSource;
  readonly load: LoadSource;
  readonly memory: MemorySource;
  readonly network: NetworkSource | undefined;
  readonly tls?: TlsSource | undefined;
}

export function createObserver(deps: ObserverDependencies): Observer {
  return {
    cluster: (key) => deps.caches.jetClusters.get(...splitKey(key)),
    observe: (state, cluster, signal) => observeCluster(deps, state, cluster, signal),
    rereadCaches(state, observation) {
      const { namespace, name } = observation.cluster.metadata;
      const cluster = deps.caches.jetClusters.get(namespace, name) ?? observation.cluster;
      return { ...readCaches(deps, state, cluster), ...queriedFacts(observation) };
    },
    async isUnchanged(state, signal) {
      const request = state.stateSizeRequest;
      if (deps.tls?.isDue(state)) return false;
      if (!request || deps.markers.isRetryDue(state) || !(await deps.members.isUnchanged(state, signal))) return false;
      // The state size source refreshes when due and triggers a reconcile itself if the size changes.
      deps.stateSize.observe(state, request);
      if (state.memoryRequest) deps.memory.observe(state, state.memoryRequest);
      deps.network?.refresh(state);
      return state.hasListedJobs ? deps.jobs.isUnchanged(state, signal) : true;
    },
    millisUntilEventRead: (state) => deps.warningEvents.millisUntilRead(state),
    releaseMembers: (state) => deps.termination.releaseAll(state),
    invalidate(state) {
      deps.members.invalidate(state);
      deps.jobs.closeConnection(state);
    },
  };
}

/** Returns the parts of an observation that come from requests and not from the caches. */
function queriedFacts(observation: Observation) {
  return {
    members: observation.members,
    deletedMembers: observation.deletedMembers,
    jobs: observation.jobs,
    sides: observation.sides,
    markers: observation.markers,
    memberSettings: observation.memberSettings,
    heldPods: observation.heldPods,
    namespaceTerminating: observation.namespaceTerminating,
    limitedResources: observation.limitedResources,
    namespaceLimits: observation.namespaceLimits,
    warningEvents: observation.warningEvents,
    claimsAwaitingPod: observation.claimsAwaitingPod,
    archiveProgress: observation.archiveProgress,
    stateSize: observation.stateSize,
    load: observation.load,
    cpu: observation.cpu,
    memory: observation.memory,
    network: observation.network,
    tls: observation.tls,
  };
}

async function observeCluster(
  deps: ObserverDependencies,
  state: PerClusterState,
  cluster: JetCluster,
  signal: AbortSignal,
): Promise<Observation> {
  const { namespace, deletionTimestamp } = cluster.metadata;
  const unreadable = unreadableKinds(deps.caches, namespace);
  if (unreadable.length > 0) {
    throw new Error(`missing list or watch permission in namespace ${namespace} for: ${unreadable.join(", ")}`);
  }
  const cached = await readWithDefaultTlsTried(deps, state, cluster, signal);
  await deps.tls?.prepare(state, cached);
  const deletedMembers = await checkDeletedMembers(deps.deletedMembers, cached, signal);
  const { work } = cached.archive ?? {};
  const progressRequest = deps.progress.observe(state, isImageCheck(work) ? undefined : work, signal);
  const { members, jobs, sides } = await queryEngine(deps, state, cached, signal);
  const markers = await deps.markers.observe(state, { ...cached, members, jobs } as Observation, signal);
  const namespaceTerminating = deletionTimestamp !== undefined && (await deps.namespaceTerminating(namespace, signal));
  const limitedResources = mayGetDefaultResources(cached) ? await deps.limitedResources(namespace, signal) : undefined;
  const namespaceLimits = await deps.namespaceLimits?.({ ...cached, members } as Observation, signal);
  const unread = { warningEvents: [], claimsAwaitingPod: [], archiveProgress: undefined, stateSize: undefined };
  const soFar = { ...cached, members, jobs, sides, namespaceTerminating, ...unread };
  const tls = await deps.tls?.observe(state, soFar, signal);
  const connected = observedLedger(cached)?.operation ? [] : completeMembership(cached, members);
  const memberSettings = await deps.memberSettings.observe(state, soFar, connected, signal);
  const archiveProgress = await progressRequest;
  // Reread the caches, because a member may have exited during the queries and be back before the next reconcile.
  const cachedAfterQueries = readCaches(deps, state, cluster);
  const pending = pendingObjects(cachedAfterQueries);
  const events = await deps.warningEvents.observe(state, pending, signal);
  state.stateSizeRequest = {
    cluster,
    clusterName: runningClusterName(cached),
    config: cached.config?.running,
    engine: runningEngine(cached),
    autoscaledReplicas: observedLedger(cached)?.autoscaledReplicas,
    members: steadyStateMembers(cached, members),
  };
  const stateSize = deps.stateSize.observe(state, state.stateSizeRequest);
  const load = deps.load.observe(state, loadRequest(cached, members, jobs));
  state.memoryRequest = memoryRequest(
    { ...cached, members, memberSettings } as Observation,
    completeMembership(cached, members),
  );
  const memory = deps.memory.observe(state, state.memoryRequest);
  // Requests take time, so the caches and the clock are read again to make all facts describe the same moment.
  const responses = { members, jobs, sides, namespaceTerminating, ...events, archiveProgress, stateSize, load, memory };
  const observation = {
    ...(isAnyPending(pending) ? readCaches(deps, state, cluster) : cachedAfterQueries),
    ...responses,
    cpu: state.loadSampler?.cpuPoints,
    quorumsRequestedAt: quorumsRequestedAt(state, cached.statefulSet?.replicas ?? 0),
    markers,
    memberSettings,
    deletedMembers,
    limitedResources,
    namespaceLimits,
    tls,
  };
  const network = await deps.network?.observe(state, observation, signal);
  return { ...observation, network, heldPods: await deps.termination.observe(state, observation, signal) };
}

async function readWithDefaultTlsTried(
  deps: ObserverDependencies,
  state: PerClusterState,
  cluster: JetCluster,
  signal: AbortSignal,
): Promise<CachedObservation> {
  const cached = readCaches(deps, state, cluster);
  if (!deps.tryDefaultTls || defaultTlsOrigin(cached.cluster.spec) !== "New") return cached;
  await tryOnce(deps.tryDefaultTls, state, cluster, signal);
  return readCaches(deps, state, cluster);
}

function mayGetDefaultResources({ statefulSet, cluster }: CachedObservation): boolean {
  return !statefulSet && resourceNames.some((name) => !isSetInSpec(cluster.spec, name));
}

async function queryEngine(
  deps: ObserverDependencies,
  state: PerClusterState,
  cached: CachedObservation,
  signal: AbortSignal,
): Promise<Pick<Observation, "members" | "jobs" | "sides">> {
  const ledger = observedLedger(cached);
  const options = {
    port: port.member,
    readyEndpoint: runningEngine(cached).readyEndpoint,
    forceFullQuery:
      ledger !== undefined && (mayResume(cached.cluster, ledger) || (!ledger.operation && !isUpToDate(cached.cluster))),
    closeConnections: ledger?.operation?.kind === "Stop",
    isOperationInProgress: isChangingFormedCluster(ledger),
    awaitedSize: ledger?.operation?.kind === "Stop" ? undefined : cached.statefulSet?.replicas,
    isHalting: ledger?.operation?.step === "Halting",
  };
  let members = await deps.members.observe(state, cached.pods, options, signal);
  const jobs = await observeJobs(deps.jobs, state, cached, members, signal);
  state.hasListedJobs = jobs !== undefined;
  // The cluster ID changed, so all members may have been replaced since they were queried. Query them again, because
  // their identity determines whether state was lost.
  if (jobs?.known && ledger?.clusterId !== undefined && jobs.clusterId !== ledger.clusterId) {
    deps.members.invalidate(state);
    members = await deps.members.observe(state, cached.pods, options, signal);
  }
  const { metadata, status } = cached.cluster;
  const mayLeave = ledger?.changing !== undefined || status?.observedGeneration !== metadata.generation;
  const occasion = options.closeConnections ? "Save" : mayLeave ? "Leave" : "Idle";
  const hasDeadline = () => {
    const cluster = deps.caches.jetClusters.get(metadata.namespace, metadata.name) ?? cached.cluster;
    return isAnyMemberDeleted({ ...readCaches(deps, state, cached.cluster), cluster }, members);
  };
  members = await deps.splitReports.observe(
    state,
    { members, clusterName: runningClusterName(cached), occasion, hasDeadline },
    signal,
  );
  return { members, jobs, sides: await observeMinoritySides(deps.jobs, state, cached, members, signal) };
}

/** A pod whose member does not answer is left out, because it can stay terminating for as long as its node is lost. */
function isAnyMemberDeleted({ cluster, pods }: CachedObservation, members: Observation["members"]): boolean {
  if (cluster.metadata.deletionTimestamp !== undefined) return true;
  return pods.some(
    ({ uid, terminating }) => terminating && members.some(({ known, podUid }) => known && podUid === uid),
  );
}

/**
 * Jobs are also sampled while members are added or replaced, because that can take long and is the usual remedy for
 * overload. They are not sampled during a split, a stop or a start.
 */
function loadRequest(
  cached: CachedObservation,
  members: Observation["members"],
  jobs: Observation["jobs"],
): LoadRequest | undefined {
  const { spec } = cached.cluster;
  const windowMillis = loadWindowMillis(spec);
  if (!windowMillis) return undefined;
  const view = undividedView(membershipViews({ ...cached, members } as Observation));
  const joined = members.filter(
    (member): member is KnownMember => member.known && view?.members.some(({ uuid }) => uuid === member.uuid) === true,
  );
  const ledger = observedLedger(cached);
  const maySample = jobs?.known && !ledger?.operation;
  const observation = { ...cached, members, jobs } as Observation;
  const isListed = jobs?.known || ledger?.stopped;
  return {
    windowMillis,
    target: maySample ? selectMemberTarget(joined, runningClusterName(cached)) : undefined,
    jobIds: isListed ? jobsToSample(jobsWithoutDryRuns(observation)).map(({ id }) => id) : undefined,
    cpu: spec.autoscaling && {
      members: (maySample ? steadyStateMembers(cached, members) : []).flatMap(
        (member) => selectMemberTarget([member], runningClusterName(cached)) ?? [],
      ),
      hasConcurrentCollector: hasConcurrentCollector(spec),
      limitCores: parseQuantity(String(spec.resources?.limits?.["cpu"] ?? "")),
    },
  };
}

/**
 * Returns all members if they share one complete view and no operation is in progress. Otherwise returns an empty list.
 */
function steadyStateMembers(cached: CachedObservation, members: Observation["members"]): readonly KnownMember[] {
  const ledger = observedLedger(cached);
  return ledger && isLedgerIdle(ledger) ? completeMembership(cached, members) : [];
}

function completeMembership(cached: CachedObservation, members: Observation["members"]): readonly KnownMember[] {
  const known = members.filter((member): member is KnownMember => member.known);
  const view = undividedView(membershipViews({ ...cached, members } as Observation));
  const isComplete =
    known.length === cached.statefulSet?.replicas &&
    view?.members.length === known.length &&
    dataMemberCount(view) === known.length;
  return isComplete ? known : [];
}
