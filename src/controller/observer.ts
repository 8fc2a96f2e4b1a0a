/**
 * Builds the observation, which is the planner's only input, from the informer caches and the responses of the members.
 */

import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JetCluster } from "../api/jet-cluster.ts";
import { maxReplicas } from "../api/limits.ts";
import { keepsStateWhenStopped } from "../api/lossless-restart.ts";
import { annotation, childNames, label, port } from "../api/names.ts";
import { belongsTo } from "../core/evidence/belongs-to.ts";
import { type Engine, engineOf, newestVersion } from "../core/evidence/capabilities.ts";
import { serviceFamilies } from "../core/evidence/ip-families.ts";
import { budgetFacts, claimFacts, podFacts, statefulSetFacts } from "../core/evidence/objects.ts";
import type { KnownMember, Millis, Observation, SideFacts, StatefulSetFacts } from "../core/evidence/observation.ts";
import { memberServiceFacts } from "../core/evidence/placement.ts";
import { phaseOf } from "../core/evidence/seats.ts";
import { isJoining, membershipViews, smallerSides, undividedView } from "../core/evidence/views.ts";
import { podSpecChanged, runningName } from "../core/evidence/wishes.ts";
import { sharesOf } from "../core/evidence/zones.ts";
import { isAtRest, type Ledger, membersLeft } from "../core/ledger.ts";
import { ledgerOf, runningEngine } from "../core/plan/evidence.ts";
import { controllerOf, type KubeObject } from "../kube/objects.ts";
import type { Lister } from "../kube/store.ts";
import type { ProgressSource } from "./archive-progress.ts";
import { type Caches, unreadIn } from "./caches.ts";
import { type JobSource, sideKeys } from "./jobs.ts";
import type { MemberSource } from "./members.ts";
import type { NameConflicts } from "./name-conflicts.ts";
import { archiveFacts } from "./observe-archive.ts";
import { isAnyPending, pendingObjects } from "./pending-objects.ts";
import type { Refusals } from "./refusals.ts";
import type { SizeQuestion, StateSizeSource } from "./state-size.ts";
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

export interface ObserverParts {
  readonly caches: Caches;
  readonly members: MemberSource;
  readonly jobs: JobSource;
  /** Returns whether the namespace is being deleted. It is called only while a JetCluster in it is being deleted. */
  readonly namespaceTerminating: (namespace: string, signal: AbortSignal) => Promise<boolean>;
  readonly nameConflicts: NameConflicts;
  readonly refusals: Refusals;
  readonly troubles: WarningEventSource;
  readonly progress: ProgressSource;
  readonly stateSize: StateSizeSource;
  /** True if the operator has no image configured for saving and restoring archives. */
  readonly withoutArchiveImage?: boolean;
  /** Computes the hashes of what this operator would render from the spec. See src/core/desired/hash.ts. */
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

export function createObserver(parts: ObserverParts): Observer {
  const hashes = rememberHashes(parts.hashes);
  const facts = rememberFacts();
  const deletions = rememberDeletions(parts.elapsed);
  /** The state size request from each cluster's last reconcile. */
  const sizeQuestions = new Map<string, SizeQuestion>();
  /**
   * The clusters whose last reconcile listed jobs. Others are not polled for jobs, because the address of a stopped
   * member may belong to another pod by now.
   */
  const withJobs = new Set<string>();
  const look = (cluster: JetCluster): Seen => {
    const found = statefulSetOf(parts.caches, cluster, facts);
    const engine = wantedEngine(cluster, found?.facts);
    const now = parts.now();
    const { own, earlier } = podsOf(parts.caches, cluster);
    return {
      now,
      cluster,
      deletionSeenAt: deletions.seen(cluster, now),
      engine,
      statefulSet: found?.facts,
      pods: podFacts(cluster, own),
      earlierPods: found ? podFacts(cluster, earlier) : [],
      budget: budgetFacts(
        parts.caches.podDisruptionBudgets.get(
          cluster.metadata.namespace,
          childNames(cluster.metadata.name).podDisruptionBudget,
        ),
      ),
      serviceFamilies: serviceFamilies(
        parts.caches.services.get(cluster.metadata.namespace, childNames(cluster.metadata.name).clientService),
      ),
      claims: claimFacts(cluster, claimsOf(parts.caches, cluster)),
      placement: {
        services: memberServiceFacts(cluster.metadata.name, parts.caches.services.ownedBy(cluster.metadata.uid)),
      },
      archive: archiveFacts(parts.caches, cluster, parts.withoutArchiveImage),
      namesTaken: parts.nameConflicts.of(keyOf(cluster)),
      refused: parts.refusals.of(keyOf(cluster)),
      ...hashes.of(
        cluster,
        engine,
        parts.caches.configMaps.get(cluster.metadata.namespace, childNames(cluster.metadata.name).config),
      ),
    };
  };
  return {
    cluster(key) {
      const [namespace, name] = key.split("/");
      return parts.caches.jetClusters.get(namespace, name ?? "");
    },
    async observe(cluster, signal) {
      const unread = unreadIn(parts.caches, cluster.metadata.namespace);
      if (unread.length > 0) {
        throw new Error(`nothing is done before these can be read in its namespace: ${unread.join(", ")}`);
      }
      const seen = look(cluster);
      const ledger = ledgerOf(seen);
      const thorough = ledger !== undefined && mayResume(cluster, ledger);
      const brief = ledger?.operation?.kind === "Stop";
      const asking = { port: port.member, readyEndpoint: runningEngine(seen).readyEndpoint, thorough, brief };
      const key = keyOf(cluster);
      const asked = parts.progress.observe(key, seen.archive?.work, signal);
      let members = await parts.members.observe(key, seen.pods, asking, signal);
      const jobs = await jobsOf(parts, key, seen, members, signal);
      if (jobs) withJobs.add(key);
      else withJobs.delete(key);
      // The cluster ID changed, so all members may have been replaced since they were queried. Query them again,
      // because their identity determines whether state was lost.
      if (jobs?.known && ledger?.clusterId !== undefined && jobs.clusterId !== ledger.clusterId) {
        parts.members.forget(key);
        members = await parts.members.observe(key, seen.pods, asking, signal);
      }
      const sides = await sidesOf(parts, key, seen, members, signal);
      const namespaceTerminating =
        cluster.metadata.deletionTimestamp !== undefined &&
        (await parts.namespaceTerminating(cluster.metadata.namespace, signal));
      const archiveProgress = await asked;
      // Reread the caches, because a member may have exited during the queries and be back before the next reconcile.
      const seenAfter = look(cluster);
      const pending = pendingObjects(seenAfter);
      const events = await parts.troubles.observe(key, pending, signal);
      const running = { clusterName: runningName(seen), config: seen.config?.running, engine: runningEngine(seen) };
      const sizeQuestion = { cluster, ...running, members: wholeAtRest(seen, members) };
      sizeQuestions.set(key, sizeQuestion);
      const stateSize = parts.stateSize.observe(key, sizeQuestion);
      // Requests take time, so the caches and the clock are read again to make all facts describe the same moment.
      const answers = { members, jobs, sides, namespaceTerminating, ...events, archiveProgress, stateSize };
      return { ...(isAnyPending(pending) ? look(cluster) : seenAfter), ...answers };
    },
    again(observation) {
      const { namespace, name } = observation.cluster.metadata;
      const cluster = parts.caches.jetClusters.get(namespace, name) ?? observation.cluster;
      const { members, jobs, sides, namespaceTerminating, troubles, bindLater, archiveProgress, stateSize } =
        observation;
      const answers = { members, jobs, sides, namespaceTerminating, troubles, bindLater, archiveProgress, stateSize };
      return { ...look(cluster), ...answers };
    },
    async saySame(key, signal) {
      const question = sizeQuestions.get(key);
      if (!question || !(await parts.members.saySame(key, signal))) return false;
      // The state size source refreshes when due and triggers a reconcile itself if the size changes.
      parts.stateSize.observe(key, question);
      return withJobs.has(key) ? parts.jobs.saySame(key, signal) : true;
    },
    untilEvents: (key) => parts.troubles.untilDue(key),
    outdated(key) {
      parts.members.forget(key);
      parts.jobs.hangUp(key);
    },
    forget(key) {
      sizeQuestions.delete(key);
      withJobs.delete(key);
      parts.members.forget(key);
      parts.jobs.forget(key);
      parts.troubles.forget(key);
      parts.progress.forget(key);
      parts.stateSize.forget(key);
      hashes.forget(key);
      deletions.forget(key);
      parts.nameConflicts.set(key, []);
    },
  };
}

type Seen = Omit<
  Observation,
  "members" | "jobs" | "sides" | "namespaceTerminating" | "troubles" | "bindLater" | "archiveProgress" | "stateSize"
>;

/**
 * Lists the jobs once the members have joined. Before that, the queried member may be a cluster of its own. A majority
 * in one view is enough, because users most need the job status when a member is missing.
 */
async function jobsOf(
  { jobs }: ObserverParts,
  key: string,
  seen: Seen,
  members: Observation["members"],
  signal: AbortSignal,
): Promise<Observation["jobs"]> {
  const asIfSeen = { ...seen, members } as Observation;
  const joined = members.filter((m): m is KnownMember => m.known && !isJoining(m, asIfSeen));
  const size = sizeBefore(seen);
  const most = (undividedView(membershipViews(asIfSeen))?.members.length ?? 0) * 2 > size;
  if (joined.length === 0 || (joined.length < size && !most)) return undefined;
  const ledger = ledgerOf(seen);
  const atRest = ledger !== undefined && isAtRest(ledger) && !mayResume(seen.cluster, ledger);
  const quiet = atRest && isUpToDate(seen.cluster) && !podSpecChanged(asIfSeen);
  return jobs.observe(key, { members: joined, clusterName: runningName(seen), shares: sharesOf(seen), quiet }, signal);
}

/**
 * Returns all members if they share one complete view and no operation is in progress. Otherwise returns an empty list.
 */
function wholeAtRest(seen: Seen, members: Observation["members"]): readonly KnownMember[] {
  const ledger = ledgerOf(seen);
  const known = members.filter((member): member is KnownMember => member.known);
  const view = undividedView(membershipViews({ ...seen, members } as Observation));
  const whole = known.length === seen.statefulSet?.replicas && view?.members.length === known.length;
  return ledger && isAtRest(ledger) && whole ? known : [];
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
export function sizeBefore(seen: Seen): number {
  const { changing, formedSize = Number.POSITIVE_INFINITY } = ledgerOf(seen) ?? {};
  const replicas = seen.statefulSet?.replicas ?? 0;
  const size = changing ? Math.min(replicas, formedSize) : replicas;
  return size - seen.pods.filter((pod) => pod.ordinal < size && phaseOf(pod, seen.now) === "CannotStart").length;
}

/**
 * Lists the jobs on the minority sides of a split, but only if the policy acts on them, because each request opens a
 * connection to an unhealthy cluster.
 */
async function sidesOf(
  { jobs }: ObserverParts,
  key: string,
  seen: Seen,
  members: Observation["members"],
  signal: AbortSignal,
): Promise<Observation["sides"]> {
  const { spec } = seen.cluster;
  const ledger = ledgerOf(seen);
  const size = ledger && membersLeft(ledger);
  if (spec.splitBrain.minority !== "SuspendJobs" || size === undefined) return [];
  const clusterName = runningName(seen);
  const sides: SideFacts[] = [];
  for (const [index, view] of smallerSides(membershipViews({ ...seen, members } as Observation), size).entries()) {
    const uuids = view.members.map((member) => member.uuid);
    const inside = members.filter((m): m is KnownMember => m.known && uuids.includes(m.uuid));
    const question = { members: inside, clusterName, quiet: false };
    sides.push({ members: uuids, jobs: await jobs.observe(sideKeys(key)[index] ?? key, question, signal) });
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

const keyOf = ({ metadata }: JetCluster) => `${metadata.namespace}/${metadata.name}`;

/**
 * Returns the StatefulSet only if this JetCluster controls it. One with the same name may belong to a predecessor or to
 * another owner.
 */
function statefulSetOf(caches: Caches, { metadata }: JetCluster, facts: typeof statefulSetFacts) {
  const object = caches.statefulSets.get(metadata.namespace, childNames(metadata.name).statefulSet);
  return object && belongsTo(metadata, object) ? { facts: facts(object) } : undefined;
}

/**
 * Returns as `own` the pods that the StatefulSet controls or is about to adopt, since a matching name proves nothing.
 * `earlier` holds the pods of a previous StatefulSet. Kubernetes does not report that such a pod blocks the creation of
 * a new one with the same name.
 */
function podsOf(caches: Caches, { metadata }: JetCluster) {
  const { namespace, name } = metadata;
  const owner = caches.statefulSets.get(namespace, childNames(name).statefulSet)?.metadata.uid;
  const named = ordinalsIn(caches.pods).flatMap((i) => caches.pods.get(namespace, `${name}-${i}`) ?? []);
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

function claimsOf(caches: Caches, cluster: JetCluster) {
  const { metadata } = cluster;
  const template = childNames(metadata.name).dataClaimTemplate;
  if (!keepsStateWhenStopped({ cluster })) return [];
  return ordinalsIn(caches.persistentVolumeClaims).flatMap(
    (i) => caches.persistentVolumeClaims.get(metadata.namespace, `${template}-${metadata.name}-${i}`) ?? [],
  );
}

const ordinals: readonly number[] = Array.from({ length: maxReplicas }, (_, ordinal) => ordinal);
const ordinalsIn = ({ highestOrdinal = maxReplicas }: Lister<unknown>) => ordinals.slice(0, highestOrdinal + 1);

/**
 * Returns the engine that the spec requests. An omitted version is resolved once and then read from the ledger, or from
 * status if the ledger is gone.
 */
function wantedEngine({ spec, status }: JetCluster, statefulSet: StatefulSetFacts | undefined): Engine {
  const kept = statefulSet?.ledger.kind === "ledger" ? statefulSet.ledger.ledger.version : undefined;
  return engineOf(spec.version ?? kept ?? status?.version ?? newestVersion, editionOf(spec));
}

const editionOf = (spec: JetCluster["spec"]) => (spec.licenseKeySecretRef ? "Enterprise" : "OpenSource");

/**
 * Parses and validates the ledger only once per StatefulSet object. This is safe because the cache never mutates an
 * object.
 */
function rememberFacts(): typeof statefulSetFacts {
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
function rememberDeletions(elapsed: () => number) {
  const known = new Map<string, { readonly uid: string; readonly at: number }>();
  return {
    seen(cluster: JetCluster, now: Millis): Millis | undefined {
      const { uid, deletionTimestamp } = cluster.metadata;
      if (deletionTimestamp === undefined) return undefined;
      const before = known.get(keyOf(cluster));
      if (before?.uid === uid) return now - (elapsed() - before.at);
      known.set(keyOf(cluster), { uid, at: elapsed() });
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
function rememberHashes(render: ObserverParts["hashes"]) {
  const byCluster = new Map<string, { readonly of: string; readonly hashes: Hashes }>();
  return {
    of(cluster: JetCluster, engine: Engine, files: V1ConfigMap | undefined): Hashes {
      const of = `${hashKey(cluster, engine)} ${files?.metadata?.resourceVersion}`;
      const known = byCluster.get(keyOf(cluster));
      if (known?.of === of) return known.hashes;
      const hashes = render(cluster, engine, files?.data);
      byCluster.set(keyOf(cluster), { of, hashes });
      return hashes;
    },
    forget: (key: string) => void byCluster.delete(key),
  };
}

/** Returns a key that changes whenever an input of the hashes changes. */
export function hashKey({ metadata }: JetCluster, engine: Engine): string {
  return [metadata.uid, metadata.generation, metadata.annotations?.[annotation.restartAt], engine.version].join(" ");
}
