import { expect, test } from "vitest";
import { liveView } from "../../../../src/dashboard/views/live-view.ts";
import type { JobGraph } from "../../../../src/hazelcast/job-graph.ts";
import { computeJobLoad } from "../../../../src/hazelcast/job-load.ts";
import type { JobSample } from "../../../../src/hazelcast/job-sample.ts";
import { presenter } from "./presenter-fixture.ts";

const chain = (from: string, to: string): JobGraph => ({
  vertices: [from, to].map((name) => ({ name, localParallelism: 1 })),
  edges: [{ from, to, fromOrdinal: 0, toOrdinal: 0, routing: "partitioned", distributed: true }],
});

function sampleAt(collectedAt: number, items: number): JobSample {
  const queues = { emitted: new Map(), receivedBatches: 1, queueSize: 90, queueCapacity: 100 };
  const lag = { kind: "Measured", millis: 7_000 } as const;
  const processor = { vertex: "write", index: 0, collectedAt, received: new Map([[0, items]]), lag, ...queues };
  return { executionId: "1", queuesMeasured: "BeforeDraining", processors: [processor] };
}

const sample = sampleAt(5_000, 600);
const load = computeJobLoad(chain("read", "write"), [sampleAt(0, 100), sample])!;
const history = [{ atMillis: 1, load }];

test("the graph has the measurements of each vertex and names the slow one", () => {
  expect(
    liveView({ member: "orders-0", graph: chain("read", "write"), load, sample, history }, presenter),
  ).toMatchObject({
    vertices: [
      { name: "read", outPerSecond: 100, totalOut: 600 },
      { name: "write", inPerSecond: 100, totalIn: 600, queueFill: 0.9, watermarkLagMillis: 7_000 },
    ],
    edges: [{ from: "read", to: "write", partitioned: true }],
    slowVertex: "write",
    history: [{ job: { inPerSecond: 100 } }],
  });
});

test("a Kafka source shows its lag", () => {
  const graph = chain("read", "write");
  const source = { ...sample.processors[0]!, vertex: "read", kafkaLag: 900 };
  const lagging = { ...sample, processors: [source, ...sample.processors] };
  const reading = { member: "orders-0", graph, load: computeJobLoad(graph, [lagging]), sample: lagging, history };
  expect(liveView(reading, presenter).vertices.map(({ kafkaLagRecords }) => kafkaLagRecords)).toEqual([900, undefined]);
});

test("passes on that the job is falling behind", () => {
  const reading = { member: "orders-0", graph: chain("read", "write"), load, sample, history };
  expect(liveView({ ...reading, verdict: { state: "FallingBehind" } }, presenter).backlog).toBe("FallingBehind");
  expect(liveView({ ...reading, verdict: { state: "KeepingUp" } }, presenter).backlog).toBeUndefined();
});

const idle = { member: "orders-0", load: undefined, sample: undefined, history };

test("the history of an earlier revision is matched by vertex name", () => {
  const view = liveView({ ...idle, graph: chain("write", "new") }, presenter);
  expect(view.history[0]?.vertices).toEqual([expect.objectContaining({ inPerSecond: 100 }), {}]);
  expect(view.note).toContain("no metrics");
});

test("vertices stay distinct when their secrets are masked", () => {
  const { edges } = liveView({ ...idle, graph: chain("token=first", "token=second") }, presenter);
  expect(edges).toMatchObject([{ from: "token=[redacted]", to: "token=[redacted] (2)" }]);
});

test("a stage has the late events of all its processors", () => {
  const late = [2, 3].map((lateEvents, index) => ({ ...sample.processors[0]!, vertex: "write", index, lateEvents }));
  const reading = { member: "orders-0", graph: chain("read", "write"), load, history };
  const { vertices } = liveView({ ...reading, sample: { ...sample, processors: late } }, presenter);
  expect(vertices.map(({ lateEvents }) => lateEvents)).toEqual([undefined, 5]);
});
