/**
 * Builds the observation, which is the planner's only input, from the informer caches and the responses of the members.
 */

import type { V1ConfigMap } from "@kubernetes/client-node";
import { maxReplicas } from "../../../api/common/limits.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { annotation, childNames, label, port } from "../../../api/jetcluster/names.ts";
import { keepsStateWhenStopped } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { Lister } from "../../../kube/cache/store.ts";
import { controllerOf, type KubeObject } from "../../../kube/objects.ts";
import { isLedgerIdle, type Ledger, remainingMemberCount } from "../../core/ledger/ledger.ts";
import { isJoining, membershipViews, minoritySides, undividedView } from "../../core/model/membership/views.ts";
import { partitionShareCount } from "../../core/model/membership/zones.ts";
import type {
  KnownMember,
  Millis,
  Observation,
  SplitSideFacts,
  StatefulSetFacts,
} from "../../core/model/observation.ts";
import { observedLedger, runningEngine } from "../../core/model/observed-ledger.ts";
import { serviceFamilies } from "../../core/model/pods/ip-families.ts";
import { budgetFacts, claimFacts, podFacts, statefulSetFacts } from "../../core/model/pods/kubernetes-objects.ts";
import { belongsTo } from "../../core/model/pods/ownership.ts";
import { memberServiceFacts } from "../../core/model/pods/placement.ts";
import { podPhase } from "../../core/model/pods/pod-slots.ts";
import { type Engine, engineCapabilities, newestVersion } from "../../core/model/spec/engine-capabilities.ts";
import { podSpecChanged, runningClusterName } from "../../core/model/spec/spec-diff.ts";
import { type Caches, unreadableKinds } from "../caches.ts";
import type { NameConflicts } from "../name-conflicts.ts";
import type { RejectedWrites } from "../rejected-writes.ts";
import { archiveFacts } from "./archive-facts.ts";
import type { ProgressSource } from "./archive-progress.ts";
import { type JobSource, splitSideKeys } from "./jobs.ts";
import type { MemberSource } from "./members.ts";
import { isAnyPending, pendingObjects } from "./pending-objects.ts";
import type { StateSizeRequest, StateSizeSource } from "./state-size.ts";
import type { WarningEventSource } from "./warning-events.ts";

export interface Observer {
  /** Returns the cached JetCluster. */
  cluster(key: string): JetCluster | undefined;
  /**
   * Reads the caches and queries the members.
   * @throws Error if the operator is not permitted to read a required kind.
   */
  observe(cluster: JetCluster, signal: AbortSignal): Promise<Observation>;
  /** Rereads the caches and combines them with the member responses of a recent observation. */
  again(observation: Observation): Observation;
  /** Polls a steady-state cluster between reconciles. Returns whether its members and jobs are unchanged. */
  saySame(key: string, signal: AbortSignal): Promise<boolean>;
  /** Returns the milliseconds until a reconcile would read the events that explain why an object is pending. */
  untilEvents(key: string): number;
  /** Discards the cached member responses after an effect has acted on the cluster. */
  outdated(key: string): void;
  forget(key: string): void;
}

export interface ObserverDependencies {
  readonly caches: Caches;
  readonly members: MemberSource;
  readonly jobs: JobSource;
  /** Returns whether the namespace is being deleted. It is called only while a JetCluster in it is being deleted. */
  readonly namespaceTerminating: (namespace: string, signal: AbortSignal) => Promise<boolean>;
  readonly nameConflicts: NameConflicts;
  readonly refusals: RejectedWrites;
  readonly troubles: WarningEventSource;
  readonly progress: ProgressSource;
  readonly stateSize: StateSizeSource;
  /** True if the operator has no image configured for saving and restoring archives. */
  readonly withoutArchiveImage?: boolean;
  /** Computes the hashes of what this operator would render from the spec. See src/jetcluster/core/desired/hash.ts. */
  readonly hashes: (
    cluster: JetCluster,
    engine: Engine,
    /** The configuration that the members have read, by file name. */
    files: Readonly<Record<string, string>> | undefined,
  ) => Hashes;
  readonly now: () => number;
  /** Returns monotonic time in milliseconds, which changes to the system clock do not affect. */
  readonly elapsed: () => number;
}

export function createObserver(deps: ObserverDependencies): Observer {
  const hashes = memoizeHashes(deps.hashes);
  const facts = memoizeStatefulSetFacts();
  const deletions = createDeletionTracker(deps.elapsed);
  /** The state size request from each cluster's last reconcile. */
  const sizeRequests = new Map<string, StateSizeRequest>();
  /**
   * The clusters whose last reconcile listed jobs. Others are not polled for jobs, because the address of a stopped
   * member may belong to another pod by now.
   */
  const clustersWithJobList = new Set<string>();
  const readCaches = (cluster: JetCluster): CachedObservation => {
    const found = findOwnedStatefulSet(deps.caches, cluster, facts);
    const engine = resolveDesiredEngine(cluster, found?.facts);
    const now = deps.now();
    const { own, earlier } = findClusterPods(deps.caches, cluster);
    return {
      now,
      cluster,
      deletionSeenAt: deletions.seen(cluster, now),
      engine,
      statefulSet: found?.facts,
      pods: podFacts(cluster, own),
      earlierPods: found ? podFacts(cluster, earlier) : [],
      budget: budgetFacts(
        deps.caches.podDisruptionBudgets.get(
          cluster.metadata.namespace,
          childNames(cluster.metadata.name).podDisruptionBudget,
        ),
      ),
      serviceFamilies: serviceFamilies(
        deps.caches.services.get(cluster.metadata.namespace, childNames(cluster.metadata.name).clientService),
      ),
      claims: claimFacts(cluster, findDataPvcs(deps.caches, cluster)),
      placement: {
        services: memberServiceFacts(cluster.metadata.name, deps.caches.services.ownedBy(cluster.metadata.uid)),
      },
      archive: archiveFacts(deps.caches, cluster, deps.withoutArchiveImage),
      namesTaken: deps.nameConflicts.of(clusterKey(cluster)),
      refused: deps.refusals.of(clusterKey(cluster)),
      ...hashes.of(
        cluster,
        engine,
        deps.caches.configMaps.get(cluster.metadata.namespace, childNames(cluster.metadata.name).config),
      ),
    };
  };
  return {
    cluster(key) {
      const [namespace, name] = key.split("/");
      return deps.caches.jetClusters.get(namespace, name ?? "");
    },
    async observe(cluster, signal) {
      const unreadable = unreadableKinds(deps.caches, cluster.metadata.namespace);
      if (unreadable.length > 0) {
        throw new Error(`nothing is done before these can be read in its namespace: ${unreadable.join(", ")}`);
      }
      const cached = readCaches(cluster);
      const ledger = observedLedger(cached);
      const thorough = ledger !== undefined && mayResume(cluster, ledger);
      const brief = ledger?.operation?.kind === "Stop";
      const memberQueryOptions = {
        port: port.member,
        readyEndpoint: runningEngine(cached).readyEndpoint,
        thorough,
        brief,
      };
      const key = clusterKey(cluster);
      const progressRequest = deps.progress.observe(key, cached.archive?.work, signal);
      let members = await deps.members.observe(key, cached.pods, memberQueryOptions, signal);
      const jobs = await observeJobs(deps, key, cached, members, signal);
      if (jobs) clustersWithJobList.add(key);
      else clustersWithJobList.delete(key);
      // The cluster ID changed, so all members may have been replaced since they were queried. Query them again,
      // because their identity determines whether state was lost.
      if (jobs?.known && ledger?.clusterId !== undefined && jobs.clusterId !== ledger.clusterId) {
        deps.members.forget(key);
        members = await deps.members.observe(key, cached.pods, memberQueryOptions, signal);
      }
      const sides = await observeMinoritySides(deps, key, cached, members, signal);
      const namespaceTerminating =
        cluster.metadata.deletionTimestamp !== undefined &&
        (await deps.namespaceTerminating(cluster.metadata.namespace, signal));
      const archiveProgress = await progressRequest;
      // Reread the caches, because a member may have exited during the queries and be back before the next reconcile.
      const cachedAfterQueries = readCaches(cluster);
      const pending = pendingObjects(cachedAfterQueries);
      const events = await deps.troubles.observe(key, pending, signal);
      const running = {
        clusterName: runningClusterName(cached),
        config: cached.config?.running,
        engine: runningEngine(cached),
      };
      const sizeRequest = { cluster, ...running, members: steadyStateMembers(cached, members) };
      sizeRequests.set(key, sizeRequest);
      const stateSize = deps.stateSize.observe(key, sizeRequest);
      // Requests take time, so the caches and the clock are read again to make all facts describe the same moment.
      const responses = { members, jobs, sides, namespaceTerminating, ...events, archiveProgress, stateSize };
      return { ...(isAnyPending(pending) ? readCaches(cluster) : cachedAfterQueries), ...responses };
    },
    again(observation) {
      const { namespace, name } = observation.cluster.metadata;
      const cluster = deps.caches.jetClusters.get(namespace, name) ?? observation.cluster;
      const { members, jobs, sides, namespaceTerminating, troubles, bindLater, archiveProgress, stateSize } =
        observation;
      const responses = { members, jobs, sides, namespaceTerminating, troubles, bindLater, archiveProgress, stateSize };
      return { ...readCaches(cluster), ...responses };
    },
    async saySame(key, signal) {
      const request = sizeRequests.get(key);
      if (!request || !(await deps.members.saySame(key, signal))) return false;
      // The state size source refreshes when due and triggers a reconcile itself if the size changes.
      deps.stateSize.observe(key, request);
      return clustersWithJobList.has(key) ? deps.jobs.saySame(key, signal) : true;
    },
    untilEvents: (key) => deps.troubles.untilDue(key),
    outdated(key) {
      deps.members.forget(key);
      deps.jobs.hangUp(key);
    },
    forget(key) {
      sizeRequests.delete(key);
      clustersWithJobList.delete(key);
      deps.members.forget(key);
      deps.jobs.forget(key);
      deps.troubles.forget(key);
      deps.progress.forget(key);
      deps.stateSize.forget(key);
      hashes.forget(key);
      deletions.forget(key);
      deps.nameConflicts.set(key, []);
    },
  };
}

type CachedObservation = Omit<
  Observation,
  "members" | "jobs" | "sides" | "namespaceTerminating" | "troubles" | "bindLater" | "archiveProgress" | "stateSize"
>;

/**
 * Lists the jobs once the members have joined. Before that, the queried member may be a cluster of its own. A majority
 * in one view is enough, because users most need the job status when a member is missing.
 */
async function observeJobs(
  { jobs }: ObserverDependencies,
  key: string,
  cached: CachedObservation,
  members: Observation["members"],
  signal: AbortSignal,
): Promise<Observation["jobs"]> {
  const partialObservation = { ...cached, members } as Observation;
  const joined = members.filter((m): m is KnownMember => m.known && !isJoining(m, partialObservation));
  const size = expectedMemberCount(cached);
  const hasMajority = (undividedView(membershipViews(partialObservation))?.members.length ?? 0) * 2 > size;
  if (joined.length === 0 || (joined.length < size && !hasMajority)) return undefined;
  const ledger = observedLedger(cached);
  const isSteady = ledger !== undefined && isLedgerIdle(ledger) && !mayResume(cached.cluster, ledger);
  const quiet = isSteady && isUpToDate(cached.cluster) && !podSpecChanged(partialObservation);
  return jobs.observe(
    key,
    { members: joined, clusterName: runningClusterName(cached), shares: partitionShareCount(cached), quiet },
    signal,
  );
}

/**
 * Returns all members if they share one complete view and no operation is in progress. Otherwise returns an empty list.
 */
function steadyStateMembers(cached: CachedObservation, members: Observation["members"]): readonly KnownMember[] {
  const ledger = observedLedger(cached);
  const known = members.filter((member): member is KnownMember => member.known);
  const view = undividedView(membershipViews({ ...cached, members } as Observation));
  const isComplete = known.length === cached.statefulSet?.replicas && view?.members.length === known.length;
  return ledger && isLedgerIdle(ledger) && isComplete ? known : [];
}

/**
 * Returns whether a job may be resumed automatically. That is never decided from a cached list, because the user may
 * have taken control of the job in the meantime.
 */
function mayResume({ spec }: JetCluster, { jobs }: Ledger): boolean {
  return spec.jobs.resume === "Automatic" && (jobs?.waiting.some((job) => job.snapshots.length > 0) ?? false);
}

/**
 * Returns the number of members to expect. During a scale-up, new members that may never start are not counted. Nor is
 * a pod that has long had no address, because it runs no member that could be on another side of a split.
 */
export function expectedMemberCount(cached: CachedObservation): number {
  const { changing, formedSize = Number.POSITIVE_INFINITY } = observedLedger(cached) ?? {};
  const replicas = cached.statefulSet?.replicas ?? 0;
  const size = changing ? Math.min(replicas, formedSize) : replicas;
  return size - cached.pods.filter((pod) => pod.ordinal < size && podPhase(pod, cached.now) === "CannotStart").length;
}

/**
 * Lists the jobs on the minority sides of a split, but only if the policy acts on them, because each request opens a
 * connection to an unhealthy cluster.
 */
async function observeMinoritySides(
  { jobs }: ObserverDependencies,
  key: string,
  cached: CachedObservation,
  members: Observation["members"],
  signal: AbortSignal,
): Promise<Observation["sides"]> {
  const { spec } = cached.cluster;
  const ledger = observedLedger(cached);
  const size = ledger && remainingMemberCount(ledger);
  if (spec.splitBrain.minority !== "SuspendJobs" || size === undefined) return [];
  const clusterName = runningClusterName(cached);
  const sides: SplitSideFacts[] = [];
  for (const [index, view] of minoritySides(membershipViews({ ...cached, members } as Observation), size).entries()) {
    const uuids = view.members.map((member) => member.uuid);
    const inside = members.filter((m): m is KnownMember => m.known && uuids.includes(m.uuid));
    const request = { members: inside, clusterName, quiet: false };
    sides.push({ members: uuids, jobs: await jobs.observe(splitSideKeys(key)[index] ?? key, request, signal) });
  }
  return sides;
}

/**
 * Returns whether the last reconcile of this generation had nothing to do and was not stalled. Otherwise an operation
 * is about to begin, possibly through an acceptance annotation alone. The jobs that it may touch must not come from a
 * cached list, or a job that the user has since suspended would be resumed afterward.
 */
export function isUpToDate({ metadata, status }: JetCluster): boolean {
  const isFalse = (type: string) => status?.conditions?.find((c) => c.type === type)?.status === "False";
  return status?.observedGeneration === metadata.generation && isFalse("Reconciling") && isFalse("Stalled");
}

const clusterKey = ({ metadata }: JetCluster) => `${metadata.namespace}/${metadata.name}`;

/**
 * Returns the StatefulSet only if this JetCluster controls it. One with the same name may belong to a predecessor or to
 * another owner.
 */
function findOwnedStatefulSet(caches: Caches, { metadata }: JetCluster, facts: typeof statefulSetFacts) {
  const object = caches.statefulSets.get(metadata.namespace, childNames(metadata.name).statefulSet);
  return object && belongsTo(metadata, object) ? { facts: facts(object) } : undefined;
}

/**
 * Returns as `own` the pods that the StatefulSet controls or is about to adopt, since a matching name proves nothing.
 * `earlier` holds the pods of a previous StatefulSet. Kubernetes does not report that such a pod blocks the creation of
 * a new one with the same name.
 */
function findClusterPods(caches: Caches, { metadata }: JetCluster) {
  const { namespace, name } = metadata;
  const owner = caches.statefulSets.get(namespace, childNames(name).statefulSet)?.metadata.uid;
  const named = ordinalsToCheck(caches.pods).flatMap((i) => caches.pods.get(namespace, `${name}-${i}`) ?? []);
  if (owner === undefined) return { own: named, earlier: [] };
  const others = named.filter((pod) => controllerOf(pod)?.uid !== owner);
  const [adopted, earlier] = [others.filter(isToBeAdopted), others.filter((pod) => !isToBeAdopted(pod))];
  return { own: [...caches.pods.ownedBy(owner), ...adopted], earlier };
}

/** A recreated StatefulSet adopts the pods that were orphaned when its predecessor was deleted. */
function isToBeAdopted(pod: KubeObject): boolean {
  const { deletionTimestamp, labels } = pod.metadata;
  return controllerOf(pod) === undefined && deletionTimestamp === undefined && labels?.[label.cluster] !== undefined;
}

function findDataPvcs(caches: Caches, cluster: JetCluster) {
  const { metadata } = cluster;
  const template = childNames(metadata.name).dataClaimTemplate;
  if (!keepsStateWhenStopped({ cluster })) return [];
  return ordinalsToCheck(caches.persistentVolumeClaims).flatMap(
    (i) => caches.persistentVolumeClaims.get(metadata.namespace, `${template}-${metadata.name}-${i}`) ?? [],
  );
}

const ordinals: readonly number[] = Array.from({ length: maxReplicas }, (_, ordinal) => ordinal);
const ordinalsToCheck = ({ highestOrdinal = maxReplicas }: Lister<unknown>) => ordinals.slice(0, highestOrdinal + 1);

/**
 * Returns the engine that the spec requests. An omitted version is resolved once and then read from the ledger, or from
 * status if the ledger is gone.
 */
function resolveDesiredEngine({ spec, status }: JetCluster, statefulSet: StatefulSetFacts | undefined): Engine {
  const ledgerEngineVersion = statefulSet?.ledger.kind === "ledger" ? statefulSet.ledger.ledger.version : undefined;
  return engineCapabilities(
    spec.version ?? ledgerEngineVersion ?? status?.version ?? newestVersion,
    desiredEdition(spec),
  );
}

const desiredEdition = (spec: JetCluster["spec"]) => (spec.licenseKeySecretRef ? "Enterprise" : "OpenSource");

/**
 * Parses and validates the ledger only once per StatefulSet object. This is safe because the cache never mutates an
 * object.
 */
function memoizeStatefulSetFacts(): typeof statefulSetFacts {
  const known = new WeakMap<object, StatefulSetFacts>();
  return (object) => {
    const facts = known.get(object) ?? statefulSetFacts(object);
    known.set(object, facts);
    return facts;
  };
}

/**
 * Tracks when this process first saw each deletion. Earlier time does not count, because the cluster was not being
 * stopped then. A clock that jumps forward or a machine that was suspended must not expire the deletion timeout before
 * anything is saved.
 * @param elapsed returns monotonic time in milliseconds.
 */
function createDeletionTracker(elapsed: () => number) {
  const known = new Map<string, { readonly uid: string; readonly at: number }>();
  return {
    seen(cluster: JetCluster, now: Millis): Millis | undefined {
      const { uid, deletionTimestamp } = cluster.metadata;
      if (deletionTimestamp === undefined) return undefined;
      const before = known.get(clusterKey(cluster));
      if (before?.uid === uid) return now - (elapsed() - before.at);
      known.set(clusterKey(cluster), { uid, at: elapsed() });
      return now;
    },
    forget: (key: string) => void known.delete(key),
  };
}

type Hashes = Pick<Observation, "specHash" | "restartHash" | "templateHash" | "sharedChanges" | "savedWith" | "config">;

/**
 * Caches the hashes until their inputs change. Rendering a cluster takes a millisecond, and the hashes are needed
 * several times per reconcile.
 */
function memoizeHashes(render: ObserverDependencies["hashes"]) {
  const byCluster = new Map<string, { readonly of: string; readonly hashes: Hashes }>();
  return {
    of(cluster: JetCluster, engine: Engine, files: V1ConfigMap | undefined): Hashes {
      const of = `${hashKey(cluster, engine)} ${files?.metadata?.resourceVersion}`;
      const known = byCluster.get(clusterKey(cluster));
      if (known?.of === of) return known.hashes;
      const hashes = render(cluster, engine, files?.data);
      byCluster.set(clusterKey(cluster), { of, hashes });
      return hashes;
    },
    forget: (key: string) => void byCluster.delete(key),
  };
}

/** Returns a key that changes whenever an input of the hashes changes. */
export function hashKey({ metadata }: JetCluster, engine: Engine): string {
  return [metadata.uid, metadata.generation, metadata.annotations?.[annotation.restartAt], engine.version].join(" ");
}
