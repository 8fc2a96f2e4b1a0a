import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { MapStatsSource } from "../../../engine/metrics/read-map-and-object-stats.ts";
import { estimateStateSize, hasStateSizeChanged } from "../../core/model/archive/estimate-archive-size.ts";
import { estimateFullJournals } from "../../core/model/archive/estimate-journal-sizes.ts";
import { sqlObjectCount, unsavedStructures } from "../../core/model/archive/list-state-lost-by-stop.ts";
import type { StateSizeFacts } from "../../core/model/archive/state-size-types.ts";
import { memberIp } from "../../core/model/membership/group-members-by-view.ts";
import type { KnownMember } from "../../core/model/membership/member-facts.ts";
import { underReplicatedStructures } from "../../core/model/membership/under-replicated-structures.ts";
import type { ConfigFacts } from "../../core/model/spec/config-facts.ts";
import type { Engine } from "../../core/model/spec/engine-capabilities.ts";
import { stateSizeTiming } from "../timing.ts";
import { beginBackgroundWork, type WorkOwner } from "./background-work-abort-signal.ts";

/**
 * Measures how much data would have to be saved if the cluster were stopped. Members are queried rarely, and only while
 * all of them are present and in steady state. The result is updated only after a significant change, so that status
 * does not change with every entry. A reconcile never waits for a measurement.
 */
export interface StateSizeSource {
  /**
   * Starts a measurement if one is due.
   * @returns the last result, or undefined before the first one.
   */
  observe(state: StateSizeState, request: StateSizeRequest): StateSizeFacts | undefined;
}

export interface StateSizeState extends WorkOwner {
  stateSize?: CachedMeasurement;
  isMeasuringStateSize?: boolean;
}

export interface StateSizeRequest {
  readonly cluster: JetCluster;
  /** The cluster name that the members currently use. */
  readonly clusterName: string;
  /** The configuration and the version that the members run with. */
  readonly config?: ConfigFacts | undefined;
  readonly engine?: Engine;
  /** Autoscaling changes the size without an edit of the spec. */
  readonly autoscaledReplicas?: number | undefined;
  /** All members of a complete cluster in steady state. If the list is empty, no measurement starts. */
  readonly members: readonly KnownMember[];
}

interface CachedMeasurement {
  readonly at: number;
  /** How long the result is valid, in milliseconds. */
  readonly validForMillis: number;
  /**
   * The generation and members that the result applies to. A new spec may count other maps or be about to stop the
   * cluster, and other members may hold other data.
   */
  readonly requestKey: string;
  readonly facts: StateSizeFacts;
  /** True if the measurement has failed in whole or in part, so that `facts` has earlier findings. */
  readonly isCarriedOver: boolean;
}

/**
 * @param now returns monotonic time in milliseconds.
 * @param onChange called when the result changes.
 */
export function createStateSizeSource(
  mapStats: MapStatsSource,
  now: () => number,
  onChange: (key: string) => void,
): StateSizeSource {
  const refresh = async (state: StateSizeState, request: StateSizeRequest) => {
    const work = beginBackgroundWork(state);
    state.isMeasuringStateSize = true;
    const found = await measureStateSize(mapStats, request, work.signal);
    state.isMeasuringStateSize = false;
    work.finish();
    if (work.signal.aborted) return;
    const before = state.stateSize;
    const key = requestKey(request);
    const facts = chooseResult(before, found, key);
    const validForMillis =
      before && found.known
        ? Math.min(stateSizeTiming.maxIntervalMillis, 2 * before.validForMillis)
        : stateSizeTiming.initialIntervalMillis;
    const isCarriedOver = before?.facts.known === true && !(found.known && found.notKept);
    state.stateSize = { at: now(), validForMillis, requestKey: key, facts, isCarriedOver };
    if (facts !== before?.facts || key !== before.requestKey) onChange(state.key);
  };
  return {
    observe(state, request) {
      const last = state.stateSize;
      const isDue = request.members.length > 0 && !(last && isFresh(last, request, now()));
      if (isDue && !state.isMeasuringStateSize) void refresh(state, request);
      const isOutdated = last !== undefined && state.isMeasuringStateSize && last.requestKey !== requestKey(request);
      if (isOutdated) return { ...last.facts, outdated: true };
      return last?.isCarriedOver ? { ...last.facts, carriedOver: true } : last?.facts;
    },
  };
}

/**
 * Chooses the result to report. A failed measurement keeps the previous result. After a spec edit, which is how a stop
 * begins, the newest statistics are always reported.
 */
function chooseResult(before: CachedMeasurement | undefined, found: StateSizeFacts, key: string): StateSizeFacts {
  const last = before?.facts;
  if (!last?.known) return found;
  if (!found.known) return last;
  // The members may report their maps but fail to respond to the requests about other data structures. In that case,
  // keep the previous findings about those.
  const merged = found.notKept ? found : { ...last, ...found };
  return before?.requestKey === key && !hasStateSizeChanged(last, merged) ? last : merged;
}

/** Caches the key of each request, because an idle cluster is polled repeatedly with the same request object. */
const requestKeys = new WeakMap<StateSizeRequest, string>();

function requestKey(request: StateSizeRequest): string {
  const { cluster, members, autoscaledReplicas } = request;
  const key =
    requestKeys.get(request) ??
    [cluster.metadata.generation, autoscaledReplicas, ...members.map(({ uuid }) => uuid).sort()].join(" ");
  requestKeys.set(request, key);
  return key;
}

function isFresh(last: CachedMeasurement, request: StateSizeRequest, now: number): boolean {
  return last.requestKey === requestKey(request) && now - last.at < last.validForMillis;
}

async function measureStateSize(
  mapStats: MapStatsSource,
  { cluster, clusterName, members, config, engine }: StateSizeRequest,
  signal: AbortSignal,
): Promise<StateSizeFacts> {
  const targets = members.flatMap(({ uuid, view }) => {
    const own = view.find((member) => member.uuid === uuid);
    return own ? [{ address: { host: memberIp(own.address), port: port.member }, clusterName }] : [];
  });
  const response = await mapStats.read(targets, signal);
  if (!response.known) return response;
  const { maps, others } = response.value;
  const size = { known: true, ...estimateStateSize(maps, cluster.spec) } as const;
  if (!others.known) return size;
  const inventory = { maps, ...others.value };
  const fewBackups = underReplicatedStructures(inventory, cluster.spec.backupCount);
  const fullJournals = estimateFullJournals(inventory, cluster.spec, config?.partitionCount);
  const sqlObjects = sqlObjectCount(inventory);
  return {
    ...size,
    notKept: unsavedStructures(inventory, cluster.spec, { config, line: engine?.line }),
    ...(inventory.writtenToStore && { writtenToStore: inventory.writtenToStore }),
    ...(fewBackups.length > 0 && { fewBackups }),
    ...(fullJournals.length > 0 && { fullJournals }),
    ...(sqlObjects > 0 && { sqlObjects }),
    ...(inventory.objects.some(({ name }) => !name.startsWith("__jet.")) && { hasStructures: true }),
  };
}
