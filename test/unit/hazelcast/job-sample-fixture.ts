import type { JobEdge, JobGraph } from "../../../src/hazelcast/job-graph.ts";
import type { JobSample, ProcessorSample } from "../../../src/hazelcast/job-sample.ts";

/** Builds a graph from edges of the form `from>to`, listed in topological order. */
export function graphOf(arrows: readonly string[], kind: Partial<JobEdge> = {}): JobGraph {
  const ends = arrows.map((arrow) => arrow.split(">") as [string, string]);
  const edges = ends.map(([from, to], index) => {
    const toOrdinal = ends.slice(0, index).filter((earlier) => earlier[1] === to).length;
    const fromOrdinal = ends.slice(0, index).filter((earlier) => earlier[0] === from).length;
    return { from, to, fromOrdinal, toOrdinal, routing: "unicast", distributed: false, ...kind };
  });
  return { vertices: [...new Set(ends.flat())].map((name) => ({ name, localParallelism: 2 })), edges };
}

export type ProcessorCase = Partial<ProcessorSample> & { readonly vertex: string; readonly items?: number };

/** Builds a sample that was collected at this second. Each queue has a capacity of 1,000. */
export function sampleAt(
  second: number,
  processors: readonly ProcessorCase[],
  own: Partial<JobSample> = {},
): JobSample {
  return {
    executionId: "first",
    queuesMeasured: "BeforeDraining",
    processors: processors.map(({ items = 0, ...processor }) => ({
      index: 0,
      collectedAt: 1_000 * second,
      received: new Map([[0, items]]),
      emitted: new Map(),
      receivedBatches: 0,
      queueSize: 0,
      queueCapacity: 1_000,
      lag: { kind: "NoWatermark" },
      ...processor,
    })),
    ...own,
  };
}
