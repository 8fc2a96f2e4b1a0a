/**
 * Follows a job's item counts from sample to sample, to tell whether data flows and where it stops. It compares what
 * was sent to a stage with what the stage has taken, because a processor that hangs in a call no longer updates the
 * sizes of its queues. Durations are measured with the members' collection times.
 */

import { type FutureWatermark, nextFutureWatermark } from "./future-watermark.ts";
import { downstreamVertices, type JobGraph } from "./job-graph.ts";
import { countDropped, type JobSample, newestCollection } from "./job-sample.ts";
import type { SourceLag } from "./kafka/kafka-lag.ts";
import { kafkaLags } from "./kafka/kafka-lag.ts";

interface StageCounts {
  readonly name: string;
  readonly inputs: number;
  readonly outputs: number;
  /** The items that other stages have sent to this one. */
  readonly offered: number;
  readonly received: number;
  /** The count of the busiest output, because a stage sends each item to all of them. */
  readonly emitted: number;
  /** Unlike the counts, this includes the barrier of a snapshot. */
  readonly queued: number;
}

interface Stage extends StageCounts {
  /** For how long items have been waiting while the stage neither took nor emitted any. */
  readonly stuckMillis: number;
}

export interface JobFlow {
  readonly executionId: string;
  readonly collectedAt: number;
  /** For how long this execution has been sampled. */
  readonly sampledMillis: number;
  /** For how long the sources have been seen to emit nothing. */
  readonly quietMillis: number;
  /** The items that have left the sources, and that have reached the sinks, since the execution started. */
  readonly itemsIn: number;
  readonly itemsOut: number;
  /** Absent unless a source counts the records that it skips. */
  readonly skippedRecords?: number | undefined;
  /** The late events that this execution has dropped. Absent unless a stage counts them. */
  readonly lateEvents?: number | undefined;
  readonly kafkaLag?: SourceLag[] | undefined;
  readonly futureWatermark?: FutureWatermark | undefined;
  readonly stages: readonly Stage[];
  /** The stage that holds the job up, if anything does. Items also wait briefly in a healthy job. */
  readonly waitingAt: string | undefined;
  /** For how long that stage has been stuck. */
  readonly stuckMillis: number;
}

export function nextJobFlow(graph: JobGraph, previous: JobFlow | undefined, sample: JobSample): JobFlow {
  const before = previous?.executionId === sample.executionId ? previous : undefined;
  const collectedAt = newestCollection(sample);
  const elapsed = Math.max(0, collectedAt - (before?.collectedAt ?? collectedAt));
  const stages = countItems(graph, sample).map((stage, index) => {
    const earlier = before?.stages[index];
    const isUnchanged = earlier?.received === stage.received && earlier.emitted === stage.emitted;
    return { ...stage, stuckMillis: isUnchanged && hasWaitingItems(earlier) ? earlier.stuckMillis + elapsed : 0 };
  });
  const itemsIn = sum(stages, ({ inputs, emitted }) => (inputs === 0 ? emitted : 0));
  const waitingAt =
    findLastStuckStage(graph, stages) ??
    stages.findLast(hasWaitingItems) ??
    stages.findLast(({ queued }) => queued > 0);
  return {
    executionId: sample.executionId,
    collectedAt,
    sampledMillis: (before?.sampledMillis ?? 0) + elapsed,
    quietMillis: before?.itemsIn === itemsIn ? before.quietMillis + elapsed : 0,
    itemsIn,
    itemsOut: sum(stages, ({ outputs, received }) => (outputs === 0 ? received : 0)),
    skippedRecords: countDropped(sample.processors, "skippedRecords"),
    lateEvents: countDropped(sample.processors, "lateEvents"),
    kafkaLag: kafkaLags(sample.processors),
    futureWatermark: nextFutureWatermark(before?.futureWatermark, sample),
    stages,
    waitingAt: waitingAt?.name,
    stuckMillis: waitingAt && !mayBeJoin(waitingAt) ? waitingAt.stuckMillis : 0,
  };
}

const hasWaitingItems = ({ offered, received }: StageCounts) => offered > received;

/** A hash join takes nothing from one input until the other has ended, however long that takes. */
const mayBeJoin = ({ inputs, outputs }: StageCounts) => inputs > 1 && outputs > 0;

/** Back-pressure stops everything upstream of the cause. */
function findLastStuckStage(graph: JobGraph, stages: readonly Stage[]): Stage | undefined {
  const stuck = stages.filter(({ stuckMillis }) => stuckMillis > 0);
  const causes = stuck.filter(({ name }) => {
    const downstream = downstreamVertices(graph, name);
    return !stuck.some((other) => downstream.has(other.name));
  });
  return causes.sort((a, b) => b.stuckMillis - a.stuckMillis)[0];
}

/** Only the graph's own edges count. A job that starts from a snapshot receives its state over additional ones. */
function countItems({ vertices, edges }: JobGraph, { processors }: JobSample): StageCounts[] {
  const byVertex = Map.groupBy(processors, ({ vertex }) => vertex);
  const count = (vertex: string, counter: "received" | "emitted", ordinal: number) =>
    sum(byVertex.get(vertex) ?? [], (processor) => processor[counter].get(ordinal) ?? 0);
  return vertices.map(({ name }) => {
    const inputs = edges.filter(({ to }) => to === name);
    const outputs = edges.filter(({ from }) => from === name);
    return {
      name,
      inputs: inputs.length,
      outputs: outputs.length,
      offered: sum(inputs, ({ from, fromOrdinal }) => count(from, "emitted", fromOrdinal)),
      received: sum(inputs, ({ toOrdinal }) => count(name, "received", toOrdinal)),
      emitted: Math.max(0, ...outputs.map(({ fromOrdinal }) => count(name, "emitted", fromOrdinal))),
      queued: sum(byVertex.get(name) ?? [], ({ queueSize }) => queueSize),
    };
  });
}

function sum<T>(items: readonly T[], countOf: (item: T) => number): number {
  return items.reduce((total, item) => total + countOf(item), 0);
}
