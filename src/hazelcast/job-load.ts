/** Turns successive samples of a job's metrics into rates, queue fill and lag, and finds the stage that limits the job. */

import { downstreamVertices, type JobEdge, type JobGraph } from "./job-graph.ts";
import {
  countDropped,
  type JobSample,
  newestCollection,
  type ProcessorSample,
  type WatermarkLag,
  worstLag,
} from "./job-sample.ts";
import type { SourceLag } from "./kafka/kafka-lag.ts";
import { kafkaLags } from "./kafka/kafka-lag.ts";

/** A rate is in items per second. It is undefined until two collections of the same execution have been sampled. */
type Rate = number | undefined;

export interface VertexLoad {
  readonly name: string;
  /** The number of processors that reported metrics, on all members. */
  readonly processors: number;
  /** Zero for a source. */
  readonly itemsInPerSecond: Rate;
  /** The rate of the busiest output edge, because a stage sends each item to all of them. Zero for a sink. */
  readonly itemsOutPerSecond: Rate;
  /** How full the input queues of the fullest processor are, from 0 to 1. Unused queues do not count. */
  readonly queueFill: number;
  readonly lag: WatermarkLag;
  readonly kafkaLag?: readonly SourceLag[] | undefined;
}

export interface JobLoad {
  readonly executionId: string;
  /** The newest collection time of any member, in milliseconds since the epoch. */
  readonly collectedAt: number;
  /** In the order of the graph's vertices. */
  readonly vertices: readonly VertexLoad[];
  /** In the order of the graph's edges. */
  readonly edges: readonly (JobEdge & { readonly itemsPerSecond: Rate })[];
  /** The rate at which items leave the sources, which is the job's throughput. */
  readonly itemsInPerSecond: Rate;
  /** The rate at which items reach the sinks. */
  readonly itemsOutPerSecond: Rate;
  /** The largest fill and the largest lag of any vertex. */
  readonly queueFill: number;
  readonly lag: WatermarkLag;
  readonly kafkaLag?: readonly SourceLag[] | undefined;
  /** The late events that this execution has dropped. Absent unless a stage counts them. */
  readonly lateEvents?: number | undefined;
  /** The vertex that causes back-pressure. Undefined if no queue is full. */
  readonly slowStage: string | undefined;
}

/** A queue counts as full above this fill. */
const fullQueueFill = 0.8;

/** A slow processor may take items from its queues only a few times a minute, so shorter histories give erratic rates. */
const historyMillis = 60_000;

/**
 * Returns the history to pass to `computeJobLoad`: the samples of the last minute, oldest first, and always the previous
 * one. A restart of the job empties the history, and a sample that repeats the previous collection replaces it.
 */
export function appendSample(history: readonly JobSample[], sample: JobSample): JobSample[] {
  const now = newestCollection(sample);
  const earlier = history.filter((each) => each.executionId === sample.executionId && newestCollection(each) < now);
  const isKept = (each: JobSample) => each === earlier.at(-1) || newestCollection(each) >= now - historyMillis;
  return [...earlier.filter(isKept), sample];
}

/** A processor's newest sample, and the earlier ones that it can be compared with, newest first. */
interface ProcessorHistory {
  readonly latest: ProcessorSample;
  readonly earlier: readonly ProcessorSample[];
}

/**
 * Computes the load at the newest sample. Rates use the members' own collection times, so they do not depend on when
 * the samples were read.
 * @param history samples of one job, oldest first
 * @param rateMillis rates are averaged over at least this time if the history is long enough, and by default over the
 * last two collections
 * @returns undefined if the history is empty
 */
export function computeJobLoad(graph: JobGraph, history: readonly JobSample[], rateMillis = 0): JobLoad | undefined {
  const sample = history.at(-1);
  if (!sample) return undefined;
  const byVertex = Map.groupBy(processorHistories(sample, history), ({ latest }) => latest.vertex);
  const processorsOf = (vertex: string) => byVertex.get(vertex) ?? [];
  const edges = graph.edges.map((edge) => ({
    ...edge,
    itemsPerSecond: edgeRate(graph, edge, processorsOf(edge.to), rateMillis),
  }));
  const vertices = graph.vertices.map(({ name }) => vertexLoad(name, processorsOf, edges, sample));
  const sources = vertices.filter(({ name }) => !edges.some(({ to }) => to === name));
  const sinks = vertices.filter(({ name }) => !edges.some(({ from }) => from === name));
  return {
    executionId: sample.executionId,
    collectedAt: newestCollection(sample),
    vertices,
    edges,
    itemsInPerSecond: combine(
      sources.map(({ itemsOutPerSecond }) => itemsOutPerSecond),
      add,
    ),
    itemsOutPerSecond: combine(
      sinks.map(({ itemsInPerSecond }) => itemsInPerSecond),
      add,
    ),
    queueFill: vertices.reduce((fullest, { queueFill }) => Math.max(fullest, queueFill), 0),
    lag: worstLag(vertices.map(({ lag }) => lag)),
    kafkaLag: kafkaLags(sample.processors),
    lateEvents: countDropped(sample.processors, "lateEvents"),
    slowStage: findSlowStage(graph, vertices),
  };
}

function processorHistories(sample: JobSample, history: readonly JobSample[]): ProcessorHistory[] {
  const key = ({ index, vertex }: ProcessorSample) => `${index} ${vertex}`;
  const sameExecution = history.filter(({ executionId }) => executionId === sample.executionId);
  const byProcessor = Map.groupBy(sameExecution.flatMap(({ processors }) => processors).reverse(), key);
  return sample.processors.map((latest) => ({
    latest,
    earlier: (byProcessor.get(key(latest)) ?? []).filter((each) => precedes(each, latest)),
  }));
}

/** False if a counter was reset or the member's clock went back between the two samples. */
function precedes(earlier: ProcessorSample, later: ProcessorSample): boolean {
  return (
    earlier.collectedAt < later.collectedAt &&
    [...earlier.received].every(([ordinal, count]) => count <= (later.received.get(ordinal) ?? 0))
  );
}

/** Counts items where they are received, so that items that are still waiting in a queue do not count. */
function edgeRate(graph: JobGraph, edge: JobEdge, receivers: readonly ProcessorHistory[], rateMillis: number): Rate {
  const rates = receivers.map(({ latest, earlier }) => {
    const base = earlier.find(({ collectedAt }) => latest.collectedAt - collectedAt >= rateMillis) ?? earlier.at(-1);
    if (!base) return undefined;
    const items = (latest.received.get(edge.toOrdinal) ?? 0) - (base.received.get(edge.toOrdinal) ?? 0);
    return (1000 * items) / (latest.collectedAt - base.collectedAt);
  });
  const total = combine(rates, add);
  return total && total / copiesPerItem(graph, edge, receivers.length);
}

/** Returns how many of the receiving processors get each item of the edge. */
function copiesPerItem(graph: JobGraph, edge: JobEdge, receivers: number): number {
  const perMember = Math.max(1, graph.vertices.find(({ name }) => name === edge.to)?.localParallelism ?? 1);
  if (edge.routing === "broadcast") return edge.distributed ? receivers : perMember;
  return edge.routing === "fanout" && edge.distributed ? Math.max(1, receivers / perMember) : 1;
}

type ProcessorsOf = (vertex: string) => readonly ProcessorHistory[];

function vertexLoad(
  name: string,
  processorsOf: ProcessorsOf,
  edges: JobLoad["edges"],
  { queuesMeasured }: JobSample,
): VertexLoad {
  const processors = processorsOf(name);
  const inputs = edges.filter(({ to }) => to === name);
  const fillOf = (each: ProcessorHistory) =>
    Math.min(1, queueFill(each, queuesMeasured) / usedQueueShare(each.latest, inputs, processorsOf));
  const ratesAt = (end: "from" | "to") => edges.filter((edge) => edge[end] === name).map((edge) => edge.itemsPerSecond);
  return {
    name,
    processors: processors.length,
    itemsInPerSecond: combine(ratesAt("to"), add),
    itemsOutPerSecond: combine(ratesAt("from"), Math.max),
    queueFill: processors.reduce((fullest, each) => Math.max(fullest, fillOf(each)), 0),
    lag: worstLag(processors.map(({ latest }) => latest.lag)),
    kafkaLag: kafkaLags(processors.map(({ latest }) => latest)),
  };
}

/**
 * Returns the share of a processor's input queues whose sender has ever emitted an item. The others can never fill, such
 * as those of Kafka readers that have no partition.
 */
function usedQueueShare(receiver: ProcessorSample, inputs: readonly JobEdge[], processorsOf: ProcessorsOf): number {
  const queues = inputs.flatMap(({ from, fromOrdinal, routing, distributed }) => {
    if (routing === "isolated") return [true];
    const hasSent = ({ latest }: ProcessorHistory) => (latest.emitted.get(fromOrdinal) ?? 0) > 0;
    // Each local sender has its own queue, and each other member has one. A member's processors share a collection time.
    return [...Map.groupBy(processorsOf(from), ({ latest }) => latest.collectedAt)].flatMap(
      ([collectedAt, senders]) => {
        if (collectedAt === receiver.collectedAt) return senders.map(hasSent);
        return distributed ? [senders.some(hasSent)] : [];
      },
    );
  });
  return queues.includes(true) ? queues.filter(Boolean).length / queues.length : 1;
}

function queueFill(processor: ProcessorHistory, measured: JobSample["queuesMeasured"]): number {
  const { queueSize, queueCapacity } = processor.latest;
  if (queueCapacity <= 0) return 0;
  const drained = measured === "AfterDraining" ? recentBatchSize(processor) : 0;
  return Math.min(1, Math.max(0, queueSize + drained) / queueCapacity);
}

/** Returns how many items the processor has recently taken from its queues at a time. */
function recentBatchSize({ latest, earlier }: ProcessorHistory): number {
  const base = earlier.find(({ receivedBatches }) => receivedBatches < latest.receivedBatches);
  if (!base) return 0;
  const total = ({ received }: ProcessorSample) => [...received.values()].reduce(add, 0);
  return (total(latest) - total(base)) / (latest.receivedBatches - base.receivedBatches);
}

/**
 * Back-pressure fills the queues of everything upstream of a slow vertex, so the cause is a full vertex that has no
 * full vertex downstream. If several branches have one, the fullest is chosen.
 */
function findSlowStage(graph: JobGraph, vertices: readonly VertexLoad[]): string | undefined {
  const full = vertices.filter(({ queueFill }) => queueFill > fullQueueFill);
  const causes = full.filter(({ name }) => {
    const downstream = downstreamVertices(graph, name);
    return !full.some((other) => downstream.has(other.name));
  });
  return causes.sort((a, b) => b.queueFill - a.queueFill)[0]?.name;
}

const add = (a: number, b: number) => a + b;

/** The result is undefined if any rate is, because a partial total would look like a drop in throughput. */
function combine(rates: readonly Rate[], operation: (a: number, b: number) => number): Rate {
  return rates.reduce<Rate>((a, b) => (a === undefined || b === undefined ? undefined : operation(a, b)), 0);
}
