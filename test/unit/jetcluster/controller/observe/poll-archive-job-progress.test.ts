import { createServer } from "node:net";
import { describe, expect, test } from "vitest";
import { serveHealth } from "../../../../../src/archive/job/health-server.ts";
import { podOrLoopbackAddresses } from "../../../../../src/engine/allowed-address-policy.ts";
import { createProgressSource } from "../../../../../src/jetcluster/controller/observe/poll-archive-job-progress.ts";

import type { ArchiveJobFacts } from "../../../../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import { freePort } from "../../../../integration/free-port.ts";
import { naming } from "../../../../naming.ts";

const { signal } = new AbortController();
const runningJob: ArchiveJobFacts = {
  name: "orders-archive",
  uid: "j1",
  run: "save/n",
  phase: "Ready",
  deleting: false,
  address: "127.0.0.1",
  endedAt: undefined,
  problem: undefined,
  result: undefined,
};
const progress = { step: "copying", entries: 1, entriesTotal: 2, bytes: 3, bytesPerSecond: 4, millisLeft: 5 };

function createHarness(port: number, limits = {}) {
  let now = 5;
  const state = {};
  const progressSource = createProgressSource({ now: () => now, addresses: podOrLoopbackAddresses(), port, limits });
  return {
    at: (seconds: number, job: ArchiveJobFacts | undefined = runningJob) => {
      now = 5 + seconds * 1_000;
      return progressSource.observe(state, job, signal);
    },
    /** Polls repeatedly for 30 seconds and returns the last result. */
    async afterLong() {
      for (const seconds of [0, 10, 20]) expect(await this.at(seconds)).toBeUndefined();
      return this.at(30);
    },
    noPodAt: (seconds: number) => {
      now = 5 + seconds * 1_000;
      return progressSource.observe(state, undefined, signal);
    },
  };
}

/** Starts a TCP server that sends a fixed response, if any, and counts its open and total connections. */
async function serveRaw(response: string | undefined) {
  const counts = { opened: 0, open: 0 };
  const server = createServer((socket) => {
    counts.opened += 1;
    counts.open += 1;
    socket.on("error", () => {});
    socket.on("close", () => {
      counts.open -= 1;
    });
    socket.on("data", () => response !== undefined && socket.end(response));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  return {
    counts,
    port,
    async [Symbol.asyncDispose]() {
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function expectAllClosed(counts: { readonly open: number }): Promise<void> {
  for (let tries = 0; counts.open > 0 && tries < 600; tries++) await new Promise((resolve) => setTimeout(resolve, 50));
  expect(counts.open).toBe(0);
}

const httpResponse = (body: string, status = "200 OK") =>
  `HTTP/1.1 ${status}\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;

describe("the progress of the archive Job", () => {
  test("is the progress that the Job's process reports", async () => {
    await using health = await serveHealth(0);
    const harness = createHarness(health.port);
    expect(await harness.at(0)).toEqual({ known: true, progress: undefined });
    health.progress(progress);
    expect(await harness.at(0.9)).toEqual({ known: true, progress: undefined });
    expect(await harness.at(1)).toEqual({ known: true, progress });
  });

  test("is polled once every ten seconds, without leaving a connection open", async () => {
    await using server = await serveRaw(httpResponse(JSON.stringify(progress)));
    const harness = createHarness(server.port);
    for (const seconds of [0, 2, 9.9]) expect(await harness.at(seconds)).toEqual({ known: true, progress });
    expect(server.counts.opened).toBe(1);
    await harness.at(10);
    expect(server.counts.opened).toBe(2);
    await expectAllClosed(server.counts);
  });

  test("is polled immediately for a different Job, and after a period without a Job", async () => {
    await using server = await serveRaw(httpResponse("{}"));
    const harness = createHarness(server.port);
    await harness.at(0);
    await harness.at(1, { ...runningJob, uid: "j2" });
    await harness.noPodAt(2);
    await harness.at(3, { ...runningJob, uid: "j2" });
    expect(server.counts.opened).toBe(3);
  });

  test.each<[string, Partial<ArchiveJobFacts>]>([
    ["has no pod yet", { address: undefined }],
    ["is over", { phase: "Succeeded" }],
    ["failed", { phase: "Failed" }],
    ["is being ended", { deleting: true }],
  ])("is not polled for a Job that %s", async (_, more) => {
    await using server = await serveRaw(httpResponse("{}"));
    expect(await createHarness(server.port).at(0, { ...runningJob, ...more })).toBeUndefined();
    expect(server.counts.opened).toBe(0);
  });

  test("is polled before the Job is ready, because a restore first reads its archive", async () => {
    await using server = await serveRaw(httpResponse("{}"));
    expect(await createHarness(server.port).at(0, { ...runningJob, phase: "Starting" })).toEqual({
      known: true,
      progress: undefined,
    });
  });

  test.each([
    ["another status", httpResponse("{}", "404 Not Found"), /^Malformed: .*404/],
    ["garbage", "SSH-2.0-x\r\n", /^Malformed: /],
    ["an endless response body", httpResponse("x".repeat(100_000)), /^Malformed: .*4096/],
    ["other JSON", httpResponse('{"step":1}'), /^Malformed: step$/],
  ])("is unknown when the response is %s", async (_, response, reason) => {
    await using server = await serveRaw(response);
    expect(await createHarness(server.port).afterLong()).toMatchObject({ known: false, reason: naming(reason) });
    await expectAllClosed(server.counts);
  });

  test("is unknown when the Job does not respond before the deadline", async () => {
    await using server = await serveRaw(undefined);
    const harness = createHarness(server.port, { totalMillis: 300 });
    const reason = naming(/^NoAnswer: .*\b300\b/);
    expect(await harness.afterLong()).toMatchObject({ known: false, reason });
    await expectAllClosed(server.counts);
    // The failed request is not repeated immediately.
    expect(await harness.at(39)).toMatchObject({ known: false, reason });
    expect(server.counts.opened).toBe(4);
  });

  test("is not reported while the Job is starting, and is polled as soon as the Job is ready", async () => {
    const port = await freePort();
    const harness = createHarness(port);
    expect(await harness.at(0, { ...runningJob, phase: "Starting" })).toBeUndefined();
    await using health = await serveHealth(port);
    health.progress(progress);
    expect(await harness.at(2)).toEqual({ known: true, progress });
  });

  test("keeps its last value when the Job has exited but the pod status does not show it yet", async () => {
    const health = await serveHealth(0);
    const harness = createHarness(health.port);
    health.progress(progress);
    expect(await harness.at(0)).toEqual({ known: true, progress });
    await health[Symbol.asyncDispose]();
    for (const seconds of [10, 20, 39]) expect(await harness.at(seconds)).toEqual({ known: true, progress });
    expect(await harness.at(50)).toMatchObject({ known: false, reason: naming(/^NoAnswer: /) });
  });

  test("is never requested from an address that cannot belong to a pod", async () => {
    let now = 0;
    const harness = createProgressSource({ now: () => now });
    const state = {};
    await harness.observe(state, runningJob, signal);
    now = 30_000;
    expect(await harness.observe(state, runningJob, signal)).toMatchObject({
      known: false,
      reason: naming(/^Refused: /),
    });
  });
});
