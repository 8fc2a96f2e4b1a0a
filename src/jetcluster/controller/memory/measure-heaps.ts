/**
 * Measures the members' heaps once. The engine's statistics give a lower bound of the live data, and the used heap gives
 * an upper bound. Garbage collections lower that bound, and are requested only if the result matters.
 */

import type { MemoryUsage } from "../../../api/jetcluster/memory-status.ts";
import { type Answer, known } from "../../../engine/known-or-unknown.ts";
import type { HeapClient } from "../../../engine/metrics/heap-client.ts";
import type { CollectionSize } from "../../../hazelcast/heap-sample.ts";
import { estimateMemoryUsage, sum, unexplainedBytes } from "../../core/model/memory/estimate-memory-usage.ts";
import type { OutOfMemoryReport, PodAgentReport } from "../../core/model/memory/memory-facts.ts";
import { collectionTiming } from "../timing.ts";
import { collectUntilHeapsFit, type Sampled } from "./collect-until-heaps-fit.ts";
import { hasRoom, type MemoryRequest } from "./memory-request.ts";
import { outOfMemoryReports } from "./read-out-of-memory-errors.ts";

export interface CollectionState {
  /** The result of the last requested garbage collection. */
  lastCollection?: Collection;
  outOfMemory?: readonly OutOfMemoryReport[];
  agents?: readonly PodAgentReport[] | undefined;
}

interface Collection {
  readonly at: number;
  readonly key: string;
  /** How long to wait before repeating it for the same spec and members. */
  readonly backoffMillis: number;
  readonly fullCollections: number;
  /** The live data that the engine has no statistics for, by pod name. */
  uncounted: ReadonlyMap<string, number>;
}

/** The value is undefined if the members report no heap metrics. */
export async function measureHeaps(
  { client, now }: { readonly client: HeapClient; readonly now: () => number },
  state: CollectionState,
  request: MemoryRequest,
  signal: AbortSignal,
): Promise<Answer<MemoryUsage | undefined>> {
  const sampled = await sampleAll(request, client, signal);
  if (!sampled.known) return sampled;
  state.outOfMemory = outOfMemoryReports(sampled.value ?? []);
  state.agents = sampled.value && agentReports(request, sampled.value);
  if (!sampled.value) return known(undefined);
  const [first] = request.members;
  const lacksUnits = first && sampled.value.some(({ sample }) => !sample.units);
  const estimate = estimator(lacksUnits ? await client.collectionSizes(first.target, signal) : []);
  const last = state.lastCollection;
  const uncounted = carryOverUncounted(last, sampled.value);
  if (last) last.uncounted = uncounted;
  const usage = estimate(sampled.value, uncounted);
  if (!needsCollection(request, { sampled: sampled.value, usage, last, estimate }, now())) return known(usage);
  const fits = (heaps: readonly Sampled[]) => hasRoom(request, estimate(heaps, unexplainedByMember(heaps)));
  const collected = await collectUntilHeapsFit(client, request, { sampled: sampled.value, fits }, signal);
  const key = collectionKey(request);
  state.lastCollection = {
    at: now(),
    key,
    backoffMillis:
      last?.key === key
        ? Math.min(collectionTiming.maxBackoffMillis, 2 * last.backoffMillis)
        : collectionTiming.firstBackoffMillis,
    fullCollections: countFullCollections(collected),
    uncounted: new Map([
      ...carryOverUncounted(last, collected),
      ...unexplainedByMember(collected.filter(({ isAllData }) => isAllData)),
    ]),
  };
  return known(estimate(collected, state.lastCollection.uncounted));
}

function agentReports({ pods }: MemoryRequest, sampled: readonly Sampled[]): PodAgentReport[] {
  return pods.flatMap((pod) => {
    const agent = sampled.find(({ name }) => name === pod.name)?.sample.agent;
    return agent ? [{ ...agent, podUid: pod.uid }] : [];
  });
}

async function sampleAll(
  { members }: MemoryRequest,
  client: HeapClient,
  signal: AbortSignal,
): Promise<Answer<Sampled[] | undefined>> {
  const answers = await Promise.all(
    members.map(async ({ name, target }) => [name, await client.sample(target, signal)] as const),
  );
  const sampled: Sampled[] = [];
  for (const [name, answer] of answers) {
    if (!answer.known && answer.why === "NoAnswer") return { ...answer, reason: `${name}: ${answer.reason}` };
    if (!answer.known || !answer.value) return known(undefined);
    sampled.push({ name, sample: answer.value });
  }
  return known(sampled);
}

/** Uncounted data is assumed to stay, and to migrate with the partitions, until the used heap shows that it is gone. */
function carryOverUncounted(last: Collection | undefined, sampled: readonly Sampled[]): Map<string, number> {
  const before = last?.uncounted ?? new Map<string, number>();
  const average = sum([...before.values()]) / sampled.length;
  const expected = (name: string) => (before.size === sampled.length ? (before.get(name) ?? average) : average);
  return new Map(sampled.map(({ name, sample }) => [name, Math.min(expected(name), unexplainedBytes(sample))]));
}

interface Findings {
  readonly sampled: readonly Sampled[];
  readonly usage: MemoryUsage;
  readonly last: Collection | undefined;
  readonly estimate: ReturnType<typeof estimator>;
}

function needsCollection(request: MemoryRequest, { sampled, usage, last, estimate }: Findings, now: number): boolean {
  if (hasRoom(request, estimate(sampled, unexplainedByMember(sampled)))) return false;
  const previous = last?.key === collectionKey(request) ? last : undefined;
  if (request.change && !previous) return true;
  if (!hasRoom(request, estimate(sampled, new Map()))) return false;
  const hasWaited = (most: number) => !previous || now - previous.at >= Math.min(most, previous.backoffMillis);
  // Members that run full collections on their own already have such pauses.
  const count = countFullCollections(sampled);
  if (count > 0 && count !== last?.fullCollections) return hasWaited(collectionTiming.pressureBackoffMillis);
  // The shortage rests on an earlier collection, and the user may have removed that data since.
  return !hasRoom(request, usage) && hasWaited(collectionTiming.maxBackoffMillis);
}

function estimator(sizes: readonly CollectionSize[]) {
  return (sampled: readonly Sampled[], uncounted: ReadonlyMap<string, number>) =>
    estimateMemoryUsage(
      sampled.map((member) => ({ ...member, uncountedBytes: uncounted.get(member.name) ?? 0 })),
      sizes,
    );
}

function unexplainedByMember(sampled: readonly Sampled[]): Map<string, number> {
  return new Map(sampled.map(({ name, sample }) => [name, unexplainedBytes(sample)]));
}

const countFullCollections = (sampled: readonly Sampled[]) => sum(sampled.map(({ sample }) => sample.fullCollections));
const collectionKey = ({ specKey, membersKey }: MemoryRequest) => `${specKey} ${membersKey}`;
