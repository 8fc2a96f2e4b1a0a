/** Finds the stage that would limit an overloaded job, and whether its work can be spread over more members. */

import { downstreamVertices, type JobGraph } from "./job-graph.ts";
import type { JobLoad, VertexLoad } from "./job-load.ts";
import type { JobSample } from "./job-sample.ts";
import { minBacklogRecords, totalLag } from "./kafka/kafka-lag.ts";

export interface Bottleneck {
  readonly stage: string;
  /** Why more members would not help. */
  readonly limit?:
    | { readonly kind: "HotKey"; readonly share: number; readonly processors: number }
    | { readonly kind: "SourceLimited"; readonly active: number; readonly processors: number }
    | undefined;
}

/** @param history samples of one execution, oldest first */
export function findBottleneck(graph: JobGraph, history: readonly JobSample[], load: JobLoad): Bottleneck | undefined {
  const stage = load.slowStage ?? likelySlowStage(load);
  const first = history[0];
  const last = history.at(-1);
  if (stage === undefined || !first || !last) return undefined;
  const leadsToStage = (vertex: string) => vertex === stage || downstreamVertices(graph, vertex).has(stage);
  const edges = graph.edges.filter(({ to }) => leadsToStage(to));
  const sources = graph.vertices
    .map(({ name }) => name)
    .filter((name) => !graph.edges.some(({ to }) => to === name) && leadsToStage(name));
  const bySource = edges.some(({ distributed }) => distributed) ? undefined : sourceLimit(sources, last);
  const byKey = edges.some(({ routing }) => routing === "partitioned") ? hotKey(stage, first, last) : undefined;
  return { stage, limit: bySource ?? byKey };
}

/** Queues take long to fill at low rates, and a slow source fills none. The lag then shows where the delay begins. */
function likelySlowStage({ vertices, queueFill, lag }: JobLoad): string | undefined {
  if (queueFill > 0.1) return vertices.findLast((vertex) => vertex.queueFill === queueFill)?.name;
  const backlogOf = ({ kafkaLag }: VertexLoad) => totalLag(kafkaLag) ?? 0;
  const [source] = vertices
    .filter((vertex) => backlogOf(vertex) > minBacklogRecords)
    .sort((a, b) => backlogOf(b) - backlogOf(a));
  if (source) return source.name;
  if (lag.kind !== "Measured") return undefined;
  const isLate = (vertex: VertexLoad) => vertex.lag.kind === "Measured" && vertex.lag.millis >= 0.8 * lag.millis;
  return vertices.find(isLate)?.name;
}

/** If every reader has input, the source may well have further partitions for new members. */
function sourceLimit(sources: readonly string[], { processors, members = 1 }: JobSample): Bottleneck["limit"] {
  const readers = processors.filter(({ vertex }) => sources.includes(vertex));
  const active = readers.filter(({ emitted }) => total(emitted.values()) > 0).length;
  const isLimited = active > 0 && active <= members && active < readers.length;
  return isLimited ? { kind: "SourceLimited", active, processors: readers.length } : undefined;
}

function hotKey(stage: string, first: JobSample, last: JobSample): Bottleneck["limit"] {
  const counts = ({ processors }: JobSample) =>
    processors
      .filter(({ vertex }) => vertex === stage)
      .map((each) => [each.index, total(each.received.values())] as const);
  const before = new Map(counts(first));
  const received = counts(last).map(([index, count]) => count - (before.get(index) ?? 0));
  const share = Math.max(...received) / total(received);
  return received.length >= 3 && share > 0.5 ? { kind: "HotKey", share, processors: received.length } : undefined;
}

const total = (counts: Iterable<number>) => [...counts].reduce((a, b) => a + b, 0);
