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
  /** The JetCluster as the cache has it. */
  cluster(key: string): JetCluster | undefined;
  /** One look at everything: caches, and the members themselves. @throws Error where some kind may not be read */
  observe(cluster: JetCluster, signal: AbortSignal): Promise<Observation>;
  /** The caches as they are now, with the members' answers of an observation made a moment ago. */
  again(observation: Observation): Observation;
  /** Between passes over a cluster at rest: do its members say the same of themselves and of its jobs? */
  saySame(key: string, signal: AbortSignal): Promise<boolean>;
  /** Milliseconds until a pass would read why something is pending. */
  untilEvents(key: string): number;
  /** Something was done to the cluster: what its members said before is old. */
  outdated(key: string): void;
  forget(key: string): void;
}

export interface ObserverParts {
  readonly caches: Caches;
  readonly members: MemberSource;
  readonly jobs: JobSource;
  /** Is the namespace being deleted? Asked only while a JetCluster in it is. */
  readonly namespaceTerminating: (namespace: string, signal: AbortSignal) => Promise<boolean>;
  readonly nameConflicts: NameConflicts;
  readonly refusals: Refusals;
  readonly troubles: WarningEventSource;
  readonly progress: ProgressSource;
  readonly stateSize: StateSizeSource;
  /** The operator does not know which image can save and restore. */
  readonly withoutArchiveImage?: boolean;
  /** Hashes of what this operator would make of the spec, see core/desired/hash.ts. */
  readonly hashes: (
    cluster: JetCluster,
    engine: Engine,
    /** What its members have read, by file name. */
    files: Readonly<Record<string, string>> | undefined,
  ) => Hashes;
  readonly now: () => number;
  /** Milliseconds since some moment, which no setting of the clock changes. */
  readonly elapsed: () => number;
}

export function createObserver(parts: ObserverParts): Observer {
  const hashes = rememberHashes(parts.hashes);
  const facts = rememberFacts();
  const deletions = rememberDeletions(parts.elapsed);
  /** Of each cluster's last pass. */
  const sizeQuestions = new Map<string, SizeQuestion>();
  /** Clusters whose last pass asked for jobs. The address of a member that has stopped may be another pod's by now. */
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
      // All members may have been replaced since they were asked: who they are decides whether their state is lost.
      if (jobs?.known && ledger?.clusterId !== undefined && jobs.clusterId !== ledger.clusterId) {
        parts.members.forget(key);
        members = await parts.members.observe(key, seen.pods, asking, signal);
      }
      const sides = await sidesOf(parts, key, seen, members, signal);
      const namespaceTerminating =
        cluster.metadata.deletionTimestamp !== undefined &&
        (await parts.namespaceTerminating(cluster.metadata.namespace, signal));
      const archiveProgress = await asked;
      // A member may have ended while it was being asked, and be back before the next look.
      const seenAfter = look(cluster);
      const pending = pendingObjects(seenAfter);
      const events = await parts.troubles.observe(key, pending, signal);
      const running = { clusterName: runningName(seen), config: seen.config?.running, engine: runningEngine(seen) };
      const sizeQuestion = { cluster, ...running, members: wholeAtRest(seen, members) };
      sizeQuestions.set(key, sizeQuestion);
      const stateSize = parts.stateSize.observe(key, sizeQuestion);
      // Asking takes time: caches and clock are read again, so that all facts are of one moment.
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
      // It asks when that is due, and tells of news itself.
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
 * Jobs are asked for once members have joined: before, the one asked may be a cluster of itself. More than half of them in
 * one view are enough: where one is missing, what becomes of the jobs is just what people want to know.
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

/** All members of one view, while nothing is under way; none where the cluster is not so. */
function wholeAtRest(seen: Seen, members: Observation["members"]): readonly KnownMember[] {
  const ledger = ledgerOf(seen);
  const known = members.filter((member): member is KnownMember => member.known);
  const view = undividedView(membershipViews({ ...seen, members } as Observation));
  const whole = known.length === seen.statefulSet?.replicas && view?.members.length === known.length;
  return ledger && isAtRest(ledger) && whole ? known : [];
}

/** A resume is never decided from an old list: its user may have taken the job back meanwhile. */
function mayResume({ spec }: JetCluster, { jobs }: Ledger): boolean {
  return spec.jobs.resume === "Automatic" && (jobs?.waiting.some((job) => job.snapshots.length > 0) ?? false);
}

/**
 * While a cluster grows, members that may never come do not count; nor does a pod that has long had no address: no member runs there
 * who could be on another side.
 */
export function sizeBefore(seen: Seen): number {
  const { changing, formedSize = Number.POSITIVE_INFINITY } = ledgerOf(seen) ?? {};
  const replicas = seen.statefulSet?.replicas ?? 0;
  const size = changing ? Math.min(replicas, formedSize) : replicas;
  return size - seen.pods.filter((pod) => pod.ordinal < size && phaseOf(pod, seen.now) === "CannotStart").length;
}

/** Only where something is to be done with the answer: each question is a connection to a cluster in trouble. */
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
 * The last pass found nothing to do in this very spec, and nothing that it refused. Else something is about to begin, by an
 * annotation alone where a person accepts it, and which jobs it may touch must not be decided from an old list: one that its
 * user has suspended meanwhile would be let go on afterwards.
 */
export function isUpToDate({ metadata, status }: JetCluster): boolean {
  const isFalse = (type: string) => status?.conditions?.find((c) => c.type === type)?.status === "False";
  return status?.observedGeneration === metadata.generation && isFalse("Reconciling") && isFalse("Stalled");
}

const keyOf = ({ metadata }: JetCluster) => `${metadata.namespace}/${metadata.name}`;

/** Only a StatefulSet that this JetCluster controls: one of the same name may belong to its predecessor or to a stranger. */
function statefulSetOf(caches: Caches, { metadata }: JetCluster, facts: typeof statefulSetFacts) {
  const object = caches.statefulSets.get(metadata.namespace, childNames(metadata.name).statefulSet);
  return object && belongsTo(metadata, object) ? { facts: facts(object) } : undefined;
}

/**
 * Only pods whose controller is the StatefulSet count, or will be in a moment: a name alone proves nothing. `earlier`: of the one before.
 * Kubernetes says nowhere that a pod is not made because another one still has its name.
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

/** A StatefulSet that is made again takes over the pods that were left when the one before was deleted alone. */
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

/** The engine that the spec asks for; an absent version is resolved once and kept in the ledger, and where that is gone in status. */
function wantedEngine({ spec, status }: JetCluster, statefulSet: StatefulSetFacts | undefined): Engine {
  const kept = statefulSet?.ledger.kind === "ledger" ? statefulSet.ledger.ledger.version : undefined;
  return engineOf(spec.version ?? kept ?? status?.version ?? newestVersion, editionOf(spec));
}

const editionOf = (spec: JetCluster["spec"]) => (spec.licenseKeySecretRef ? "Enterprise" : "OpenSource");

/** A ledger is read and checked only once for each object: the cache never changes one in place. */
function rememberFacts(): typeof statefulSetFacts {
  const known = new WeakMap<object, StatefulSetFacts>();
  return (object) => {
    const facts = known.get(object) ?? statefulSetFacts(object);
    known.set(object, facts);
    return facts;
  };
}

/**
 * By our own clock, and never from before this process began: the cluster was not stopped before. A clock that is set forward, or a
 * machine that stood still, must not end a deletion's time with nothing saved.
 * @param elapsed milliseconds that go on evenly, whatever becomes of the clock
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

/** Rendering a cluster takes a millisecond and is asked for several times a pass: it is done again only when it can differ. */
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

/** Changes with everything that the hashes are made from. */
export function hashKey({ metadata }: JetCluster, engine: Engine): string {
  return [metadata.uid, metadata.generation, metadata.annotations?.[annotation.restartAt], engine.version].join(" ");
}
