import type { MemoryUsage } from "../../../api/jetcluster/memory-status.ts";
import type { HeapClient } from "../../../engine/metrics/heap-client.ts";
import { sameJson } from "../../../lib/same-json.ts";
import { isSimilarUsage } from "../../core/model/memory/estimate-memory-usage.ts";
import type { MemoryFacts } from "../../core/model/memory/memory-facts.ts";
import { heapSettings, smallestHeapBytes } from "../../core/model/memory/predict-heap-use.ts";
import { beginBackgroundWork, type WorkOwner } from "../observe/background-work-abort-signal.ts";
import { heapSampleTiming } from "../timing.ts";
import { type CollectionState, measureHeaps } from "./measure-heaps.ts";
import type { MemoryRequest } from "./memory-request.ts";
import { readOutOfMemoryErrors } from "./read-out-of-memory-errors.ts";

/** Measures the members' heaps in the background. A reconcile never waits for a measurement. */
export interface MemorySource {
  /** Starts a measurement if one is due, and returns the last result. */
  observe(state: MemoryState, request: MemoryRequest): MemoryFacts | undefined;
}

export interface MemoryState extends WorkOwner, CollectionState {
  memory?: Measurement;
  isMeasuringMemory?: boolean;
  /** When to look for errors of the present migrations. Most migrations end before that. */
  migrationCheckAt?: number | undefined;
  /** The members of the last request, and when their metrics will reflect the last migration. */
  settledMembers?: { readonly key: string; readonly metricsCurrentAt: number };
}

interface Measurement extends Pick<MemoryRequest, "membersKey" | "specKey"> {
  readonly at: number;
  readonly validForMillis: number;
  readonly facts: MemoryFacts;
}

interface Dependencies {
  readonly client: HeapClient;
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  readonly onChange: (key: string, change: MemoryRequest["change"]) => void;
  readonly onError: (key: string, error: unknown) => void;
}

export function createMemorySource(deps: Dependencies): MemorySource {
  return {
    observe(state, request) {
      checkMigrations(deps, state, request).catch((error: unknown) => deps.onError(state.key, error));
      const facts = { ...observeUsage(deps, state, request), ...(state.agents && { agents: state.agents }) };
      return state.outOfMemory?.length ? { ...facts, outOfMemory: state.outOfMemory } : facts;
    },
  };
}

async function checkMigrations(deps: Dependencies, state: MemoryState, { migrating }: MemoryRequest): Promise<void> {
  const next = deps.now() + heapSampleTiming.migrationIntervalMillis;
  state.migrationCheckAt = migrating.length === 0 ? undefined : (state.migrationCheckAt ?? next);
  if (deps.now() < (state.migrationCheckAt ?? next)) return;
  state.migrationCheckAt = next;
  const work = beginBackgroundWork(state);
  const before = state.outOfMemory ?? [];
  state.outOfMemory = await readOutOfMemoryErrors(deps.client, migrating, before, work.signal).finally(() =>
    work.finish(),
  );
  if (!work.signal.aborted && !sameJson(before, state.outOfMemory)) deps.onChange(state.key, undefined);
}

function observeUsage(deps: Dependencies, state: MemoryState, request: MemoryRequest): MemoryFacts {
  const last = state.memory;
  const now = deps.now();
  if (state.settledMembers?.key !== request.membersKey) {
    state.settledMembers = {
      key: request.membersKey,
      metricsCurrentAt: last ? now + heapSampleTiming.metricsDelayMillis : now,
    };
  }
  const isCurrent = last !== undefined && appliesTo(last, request);
  const isDue = !isCurrent || now - last.at >= last.validForMillis;
  const canMeasure = request.members.length > 0 && now >= state.settledMembers.metricsCurrentAt;
  if (isDue && canMeasure && !state.isMeasuringMemory) {
    refresh(deps, state, request).catch((error: unknown) => deps.onError(state.key, error));
  }
  if (isCurrent) return last.facts;
  const usage = lastUsage(state, request);
  // A recent measurement is good enough for the next member of a change, because it holds for any cluster size.
  if (request.isChanging && last && now - last.at < heapSampleTiming.maxIntervalMillis) return { usage };
  // Members that cannot be measured must not hold up the change that repairs them.
  return request.members.length === 0 ? { usage } : { usage, pending: "the members' heaps are being measured" };
}

async function refresh(deps: Dependencies, state: MemoryState, request: MemoryRequest): Promise<void> {
  const work = beginBackgroundWork(state);
  const reportsBefore = [state.outOfMemory, state.agents];
  state.isMeasuringMemory = true;
  const answer = await measureHeaps(deps, state, request, work.signal).finally(() => {
    state.isMeasuringMemory = false;
    work.finish();
  });
  if (work.signal.aborted) return;
  const last = state.memory && appliesTo(state.memory, request) ? state.memory : undefined;
  const before = lastUsage(state, request);
  const found = answer.known ? answer.value && withHeapSettings(answer.value, before, request) : before;
  // A change is decided on exact numbers. Otherwise small differences are dropped, so that the status stays the same.
  const needsExact = !last && request.change !== undefined;
  const usage = before && found && !needsExact && isSimilarUsage(before, found) ? before : found;
  // A member may not respond because its heap is full.
  const facts = answer.known ? { usage } : { usage, pending: `no heap metrics from ${answer.reason}`, hasFailed: true };
  // @anyText
  const isUnchanged = last !== undefined && usage === before && facts.pending === last.facts.pending;
  // The first metrics of a new member can precede its agent's report, for which a JetJob's start may be waiting.
  const awaitsAgents = !last && answer.known && (state.agents?.length ?? 0) < request.members.length;
  const validForMillis = awaitsAgents
    ? heapSampleTiming.metricsDelayMillis
    : intervalAfter(isUnchanged && facts.pending === undefined ? last : undefined);
  state.memory = { at: deps.now(), validForMillis, membersKey: request.membersKey, specKey: request.specKey, facts };
  if (!isUnchanged || !sameJson(reportsBefore, [state.outOfMemory, state.agents]))
    deps.onChange(state.key, request.change);
}

function intervalAfter(unchanged: Measurement | undefined): number {
  const { minIntervalMillis, maxIntervalMillis } = heapSampleTiming;
  return Math.min(maxIntervalMillis, Math.max(minIntervalMillis, 2 * (unchanged?.validForMillis ?? 0)));
}

function withHeapSettings(usage: MemoryUsage, before: MemoryUsage | undefined, request: MemoryRequest): MemoryUsage {
  if (request.matchesSpec) return { ...usage, sizedBy: heapSettings(request.cluster.spec) };
  return before?.sizedBy && smallestHeapBytes(before) === smallestHeapBytes(usage)
    ? { ...usage, sizedBy: before.sizedBy }
    : usage;
}

function appliesTo(measurement: Measurement, { membersKey, specKey }: MemoryRequest): boolean {
  return measurement.membersKey === membersKey && measurement.specKey === specKey;
}

function lastUsage({ memory }: MemoryState, { cluster }: MemoryRequest): MemoryUsage | undefined {
  return memory ? memory.facts.usage : cluster.status?.memory;
}
