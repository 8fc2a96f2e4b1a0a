/**
 * Builds the part of the observation (the planner's input) that needs no network request. It is read from the informer
 * caches and from the controller's in-memory state of the cluster.
 */

import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { RejectedWrite } from "../../../runtime/rejected-write-backoff.ts";
import type { StatefulSetFacts } from "../../core/model/child-object-facts.ts";
import type { Observation, RejectedRequest } from "../../core/model/observation.ts";
import { belongsTo } from "../../core/model/pods/belongs-to-jetcluster.ts";
import { serviceFamilies } from "../../core/model/pods/ip-families.ts";
import {
  budgetFacts,
  claimFacts,
  podFacts,
  statefulSetFacts,
} from "../../core/model/pods/kubernetes-objects-to-facts.ts";
import { memberServiceFacts } from "../../core/model/pods/pod-zone-and-public-address.ts";
import {
  desiredEdition,
  type Engine,
  engineCapabilities,
  newestVersion,
} from "../../core/model/spec/engine-capabilities.ts";
import { resolveCluster } from "../../core/model/spec/resolve-cluster.ts";
import { withDefaultTls } from "../../core/model/tls/default-tls.ts";
import { readTlsRecord, type TlsRecord } from "../../core/model/tls/tls-record.ts";
import type { Caches } from "../informer-caches.ts";
import type { PerClusterState } from "../per-cluster-state.ts";
import { withBegunRestore } from "../restore/begin-standby-restore.ts";
import { type DefaultTlsTrial, tlsRefusal } from "../tls/try-default-tls.ts";
import type { JetJobCache } from "../watch-jet-jobs.ts";
import { type ComputeHashes, cachedHashes } from "./desired-hashes-cache.ts";
import { findClusterPods, findDataPvcs, findOwnedStatefulSet } from "./find-cluster-objects.ts";
import { observeJetJobs } from "./observe-jet-jobs.ts";
import { archiveFacts } from "./read-archive-pvc-and-jobs.ts";

export type CachedObservation = Omit<
  Observation,
  | "members"
  | "jobs"
  | "sides"
  | "namespaceTerminating"
  | "warningEvents"
  | "claimsAwaitingPod"
  | "archiveProgress"
  | "stateSize"
>;

export interface CacheReaderDependencies {
  readonly caches: Caches;
  /** Without it, no cluster has JetJobs. */
  readonly jetJobs?: JetJobCache | undefined;
  /** True if the operator has no image configured for saving and restoring archives. */
  readonly withoutArchiveImage?: boolean;
  /** Without it, no new cluster gets TLS by default. */
  readonly tryDefaultTls?: DefaultTlsTrial | undefined;
  readonly hashes: ComputeHashes;
  readonly now: () => number;
  /** Returns monotonic time in milliseconds, which changes to the system clock do not affect. */
  readonly elapsed: () => number;
}

export function readCaches(
  deps: CacheReaderDependencies,
  state: PerClusterState,
  stored: JetCluster,
): CachedObservation {
  const { caches } = deps;
  const { namespace, name, uid } = stored.metadata;
  const names = childNames(name);
  const found = findOwnedStatefulSet(caches, stored);
  const statefulSet = found && parseStatefulSet(found);
  const resolved = resolveCluster(stored, statefulSet);
  const engine = resolveDesiredEngine(resolved, statefulSet);
  const now = deps.now();
  const { own, earlier } = findClusterPods(caches, resolved);
  const traces = {
    cluster: resolved,
    engine,
    statefulSet,
    pods: podFacts(resolved, own),
    earlierPods: found ? podFacts(resolved, earlier) : [],
    claims: claimFacts(resolved, findDataPvcs(caches, resolved)),
    archive: withBegunRestore(state, archiveFacts(caches, resolved, deps.withoutArchiveImage)),
  };
  const refusal = tlsRefusal(state, stored);
  const mayIssue = deps.tryDefaultTls !== undefined && refusal === undefined;
  const cluster = withDefaultTls(traces, { record: findTlsRecord(caches, stored), mayIssue });
  return {
    ...traces,
    now,
    cluster,
    tlsRefusal: refusal,
    deletionSeenAt: deletionSeenAt(state, cluster, now, deps.elapsed),
    budget: budgetFacts(caches.podDisruptionBudgets.get(namespace, names.podDisruptionBudget)),
    serviceFamilies: serviceFamilies(caches.services.get(namespace, names.clientService)),
    placement: { services: memberServiceFacts(name, caches.services.ownedBy(uid)) },
    jetJobs:
      deps.jetJobs &&
      observeJetJobs({ jetJobs: deps.jetJobs, configMaps: caches.configMaps }, state, cluster, deps.elapsed()),
    nameConflicts: state.nameConflicts,
    rejectedRequests: rejectionFacts(state.rejectedWrites.current()),
    ...cachedHashes(state, deps.hashes, {
      cluster,
      engine,
      files: caches.configMaps.get(namespace, names.config),
      settings: statefulSet?.settings,
    }),
  };
}

function findTlsRecord({ configMaps }: Caches, { metadata }: JetCluster): TlsRecord | undefined {
  const configMap = configMaps.get(metadata.namespace, childNames(metadata.name).tlsConfig);
  const stored = configMap && belongsTo(metadata, configMap) ? readTlsRecord(configMap.data) : undefined;
  return stored === "Newer" ? undefined : stored;
}

export function rejectionFacts(rejections: readonly RejectedWrite[]): RejectedRequest[] {
  return rejections.map(({ message, ...target }) => ({ ...target, message }));
}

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

const parsedStatefulSets = new WeakMap<object, StatefulSetFacts>();

/**
 * Parses and validates the ledger only once per StatefulSet object. This is safe because the cache never mutates an
 * object.
 */
function parseStatefulSet(object: Parameters<typeof statefulSetFacts>[0]): StatefulSetFacts {
  const facts = parsedStatefulSets.get(object) ?? statefulSetFacts(object);
  parsedStatefulSets.set(object, facts);
  return facts;
}

/**
 * Returns when this process first saw that the JetCluster is being deleted. The time before that does not count toward
 * the deletion timeout, because the cluster was not being stopped then. Monotonic time is used, so that a clock that
 * jumps forward or a machine that was suspended does not expire the timeout before anything is saved.
 * @param elapsed returns monotonic time in milliseconds.
 */
function deletionSeenAt(state: PerClusterState, { metadata, spec }: JetCluster, now: Millis, elapsed: () => number) {
  const { uid, deletionTimestamp } = metadata;
  // A timeout that is set during the deletion must leave time for a save.
  if (deletionTimestamp === undefined || spec.deletion.timeoutSeconds === undefined) {
    if (state.deletionSeen) delete state.deletionSeen;
    return undefined;
  }
  if (state.deletionSeen?.uid === uid) return now - (elapsed() - state.deletionSeen.at);
  state.deletionSeen = { uid, at: elapsed() };
  return now;
}
