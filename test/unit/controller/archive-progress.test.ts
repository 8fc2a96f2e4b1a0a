import { createServer } from "node:net";
import { describe, expect, test } from "vitest";
import { serveHealth } from "../../../src/archive/job/health-server.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/addresses.ts";
import { createProgressSource } from "../../../src/jetcluster/controller/observe/archive-progress.ts";
import type { ArchiveJobFacts } from "../../../src/jetcluster/core/model/archive/archive.ts";
import { freePort } from "../../integration/free-port.ts";
import { naming } from "../../naming.ts";

const { signal } = new AbortController();
const key = "shop/orders";
const work: ArchiveJobFacts = {
  ...{ name: "orders-archive", uid: "j1", run: "save/n", phase: "Ready", deleting: false, address: "127.0.0.1" },
  ...{ endedAt: undefined, trouble: undefined, result: undefined },
};
const progress = { step: "copying", entries: 1, entriesTotal: 2, bytes: 3, bytesPerSecond: 4, millisLeft: 5 };

function source(port: number, limits = {}) {
  let now = 5;
  const asked = createProgressSource({ now: () => now, addresses: podOrLoopbackAddresses(), port, limits });
  return {
    at: (seconds: number, by: ArchiveJobFacts | undefined = work) => {
      now = 5 + seconds * 1_000;
      return asked.observe(key, by, signal);
    },
    /** What is said of it after half a minute in which it was asked again and again. */
    async afterLong() {
      for (const seconds of [0, 10, 20]) expect(await this.at(seconds)).toBeUndefined();
      return this.at(30);
    },
    nobodyAt: (seconds: number) => {
      now = 5 + seconds * 1_000;
      return asked.observe(key, undefined, signal);
    },
  };
}

/** Counts connections that are open, and those that there were. */
async function serveRaw(answer: string | undefined) {
  const counts = { opened: 0, open: 0 };
  const server = createServer((socket) => {
    counts.opened += 1;
    counts.open += 1;
    socket.on("error", () => {});
    socket.on("close", () => {
      counts.open -= 1;
    });
    socket.on("data", () => answer !== undefined && socket.end(answer));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  return {
    ...{ counts, port },
    async [Symbol.asyncDispose]() {
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function closed(counts: { readonly open: number }): Promise<void> {
  for (let tries = 0; counts.open > 0 && tries < 600; tries++) await new Promise((resolve) => setTimeout(resolve, 50));
  expect(counts.open).toBe(0);
}

const http = (body: string, status = "200 OK") =>
  `HTTP/1.1 ${status}\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;

describe("how far the Job is", () => {
  test("is what the Job's program tells", async () => {
    await using health = await serveHealth(0);
    const asking = source(health.port);
    expect(await asking.at(0)).toEqual({ known: true, progress: undefined });
    health.progress(progress);
    expect(await asking.at(0.9)).toEqual({ known: true, progress: undefined });
    expect(await asking.at(1)).toEqual({ known: true, progress });
  });

  test("is asked once in ten seconds, and no connection is left", async () => {
    await using server = await serveRaw(http(JSON.stringify(progress)));
    const asking = source(server.port);
    for (const seconds of [0, 2, 9.9]) expect(await asking.at(seconds)).toEqual({ known: true, progress });
    expect(server.counts.opened).toBe(1);
    await asking.at(10);
    expect(server.counts.opened).toBe(2);
    await closed(server.counts);
  });

  test("is asked anew of another Job, and after nobody worked", async () => {
    await using server = await serveRaw(http("{}"));
    const asking = source(server.port);
    await asking.at(0);
    await asking.at(1, { ...work, uid: "j2" });
    await asking.nobodyAt(2);
    await asking.at(3, { ...work, uid: "j2" });
    expect(server.counts.opened).toBe(3);
  });

  test.each<[string, Partial<ArchiveJobFacts>]>([
    ["has no pod yet", { address: undefined }],
    ["is over", { phase: "Succeeded" }],
    ["failed", { phase: "Failed" }],
    ["is being ended", { deleting: true }],
  ])("is not asked of a Job that %s", async (_, more) => {
    await using server = await serveRaw(http("{}"));
    expect(await source(server.port).at(0, { ...work, ...more })).toBeUndefined();
    expect(server.counts.opened).toBe(0);
  });

  test("is asked before the Job is ready: a restore reads its archive first", async () => {
    await using server = await serveRaw(http("{}"));
    expect(await source(server.port).at(0, { ...work, phase: "Starting" })).toEqual({
      known: true,
      progress: undefined,
    });
  });

  test.each([
    ["another status", http("{}", "404 Not Found"), /^Malformed: .*404/],
    ["garbage", "SSH-2.0-x\r\n", /^Malformed: /],
    ["a body without end", http("x".repeat(100_000)), /^Malformed: .*4096/],
    ["other JSON", http('{"step":1}'), /^Malformed: step$/],
  ])("is not known from %s", async (_, answer, reason) => {
    await using server = await serveRaw(answer);
    expect(await source(server.port).afterLong()).toMatchObject({ known: false, reason: naming(reason) });
    await closed(server.counts);
  });

  test("is not known where nothing answers, and nothing is waited for beyond the deadline", async () => {
    await using server = await serveRaw(undefined);
    const asking = source(server.port, { totalMillis: 300 });
    const reason = naming(/^NoAnswer: .*\b300\b/);
    expect(await asking.afterLong()).toMatchObject({ known: false, reason });
    await closed(server.counts);
    // Nor is it asked again at once.
    expect(await asking.at(39)).toMatchObject({ known: false, reason });
    expect(server.counts.opened).toBe(4);
  });

  test("is not told of while the Job is not up yet, and is asked anew as soon as it is ready", async () => {
    const port = await freePort();
    const asking = source(port);
    expect(await asking.at(0, { ...work, phase: "Starting" })).toBeUndefined();
    await using health = await serveHealth(port);
    health.progress(progress);
    expect(await asking.at(2)).toEqual({ known: true, progress });
  });

  test("is what it said last when the Job has ended and its pod does not say so yet", async () => {
    const health = await serveHealth(0);
    const asking = source(health.port);
    health.progress(progress);
    expect(await asking.at(0)).toEqual({ known: true, progress });
    await health[Symbol.asyncDispose]();
    for (const seconds of [10, 20, 39]) expect(await asking.at(seconds)).toEqual({ known: true, progress });
    expect(await asking.at(50)).toMatchObject({ known: false, reason: naming(/^NoAnswer: /) });
  });

  test("is never asked of an address that is no pod's", async () => {
    let now = 0;
    const asking = createProgressSource({ now: () => now });
    await asking.observe(key, work, signal);
    now = 30_000;
    expect(await asking.observe(key, work, signal)).toMatchObject({
      known: false,
      reason: naming(/^Refused: /),
    });
  });
});
