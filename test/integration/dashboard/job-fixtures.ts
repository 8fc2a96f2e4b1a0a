/** Realistic messages of a job's page. */

import type { Part } from "../../../src/dashboard/api-types.ts";
import type { JobView, LiveView, LoadMeasurements, LogLine, VertexView } from "../../../src/dashboard/job-api-types.ts";
import { ago, condition, events, jobRow, ready, session } from "./cluster-fixtures.ts";
import type { Message } from "./fixture-server.ts";

const passing = (rate: number, queueFill: number) => ({
  inPerSecond: rate,
  outPerSecond: rate,
  queueFill,
  watermarkLagMillis: 34_000,
});

const vertices: readonly VertexView[] = [
  { name: "payments", outPerSecond: 2_840 },
  { name: "customers", outPerSecond: 12 },
  { name: "fused(parse, filter)", ...passing(2_840, 0.93) },
  { name: "score", ...passing(2_790, 1) },
  { name: "sliding-window-prepare", ...passing(2_790, 0.02), outPerSecond: 310, lateEvents: 12 },
  { name: "sliding-window", ...passing(310, 0), outPerSecond: 96 },
  { name: "mapSink(alerts)", inPerSecond: 96, queueFill: 0, watermarkLagMillis: 35_000 },
].map((vertex: VertexView) => ({
  parallelism: 6,
  totalIn: (vertex.inPerSecond ?? 0) * 9e3,
  totalOut: (vertex.outPerSecond ?? 0) * 9e3,
  ...vertex,
}));

/** The job keeps up for the first half of the samples, and then falls behind. */
function loadAt(index: number): LoadMeasurements {
  const behind = Math.max(0, index - 30);
  const rate = (behind > 0 ? 2_800 : 3_600) + 150 * Math.sin(index * 1.7);
  return {
    inPerSecond: rate,
    outPerSecond: rate / 29,
    queueFill: Math.min(1, 0.03 + behind / 4),
    watermarkLagMillis: 300 + behind * 1_160,
  };
}

export const overloadedGraph: LiveView = {
  member: "orders-0",
  vertices,
  edges: [
    [0, 2],
    [2, 3],
    [1, 3],
    [3, 4],
    [4, 5],
    [5, 6],
  ].map(([from = 0, to = 0]) => ({
    from: vertices[from]!.name,
    to: vertices[to]!.name,
    distributed: from === 1 || from === 4,
    partitioned: from === 4,
  })),
  slowVertex: "score",
  backlog: "FallingBehind",
  history: Array.from({ length: 60 }, (_, index) => ({
    atMillis: Date.now() - (60 - index) * 5_000,
    job: loadAt(index),
    vertices,
  })),
};

export const stableJob: JobView = {
  row: jobRow("fraud-scoring"),
  clusterPath: "/clusters/shop/orders",
  jobId: "0e4c-91a7-3b40-0001",
  engineStatus: "RUNNING",
  protection: "needs 2 members",
  revisions: [3, 2, 1].map((revision) => ({
    revision,
    jobId: `0e4c-91a7-3b40-000${4 - revision}`,
    source: `example.com/fraud:1.${revision}`,
    ...(revision > 1 && { startedFrom: `fraud-scoring.r${revision - 1}` }),
    submittedAt: ago(4e5 / revision ** 3),
    current: revision === 3,
  })),
  lastSnapshot: { completedAt: ago(70), bytes: 48e6, durationMillis: 640 },
  snapshotCopies: ["fraud-scoring.r2"],
  blockers: [],
  conditions: [condition("Ready", "True", "Stable"), condition("Stalled", "False", "NotStalled")],
  stages: vertices.map(({ name }) => name),
  commands: [{ title: "Follow the logs", command: "kubectl jet logs jetjob/fraud-scoring -n shop --follow" }],
};

export function logLines(count: number): LogLine[] {
  return Array.from({ length: count }, (_, index) => ({
    at: new Date(1e12 + index * 10_000).toISOString(),
    pod: `orders-${index % 3}`,
    source: "member",
    text: `INFO Snapshot ${index} for job 'fraud-scoring' completed with status SUCCESS in 640 ms`,
  }));
}

export function jobMessages(job: JobView, live: Part<LiveView>, logs = logLines(5)): Message[] {
  return [
    session,
    { type: "job", part: ready(job) },
    { type: "live", part: live },
    { type: "logs", part: ready(logs) },
    { type: "events", part: ready(events) },
  ];
}
