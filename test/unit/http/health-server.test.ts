import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { startHealthServer } from "../../../src/http/health-server.ts";
import { healthChecks } from "../../../src/http/liveness-and-readiness-checks.ts";
import { startMetricsServer } from "../../../src/http/metrics-server.ts";
import type { HttpListener } from "../../../src/http/start-http-server.ts";
import { StreamingRegistry } from "../../../src/observability/high-cardinality-gauge.ts";
import { exchange, get, openIdleConnection, statusLine } from "./sockets.ts";

const loopback = { host: "127.0.0.1", port: 0 };
const running: HttpListener[] = [];

function fakeOperator() {
  const state = { now: 0, synced: false, stopping: false };
  const checks = healthChecks({ synced: () => state.synced, stopping: () => state.stopping }, () => state.now);
  return { state, checks };
}

async function serve() {
  const { state, checks } = fakeOperator();
  const server = await startHealthServer(loopback, checks, () => undefined);
  running.push(server);
  const ask = async (path: string) => {
    const { text } = await exchange(server.port, get(path));
    const [head = "", body = ""] = text.split("\r\n\r\n");
    return { status: Number(head.split(" ")[1]), body };
  };
  return { state, ask, port: server.port };
}

afterEach(async () => {
  await Promise.all(running.splice(0).map((server) => server.stop()));
});

describe("readiness", () => {
  test("succeeds once the caches have synced, regardless of leadership, and fails during shutdown", async () => {
    const { state, ask } = await serve();
    expect(await ask("/readyz")).toEqual({
      status: 503,
      body: expect.stringMatching(/^\[-\]caches-filled .+\n\[\+\]not-stopping ok\n$/),
    });
    state.synced = true;
    expect(await ask("/readyz")).toEqual({ status: 200, body: "ok\n" });
    state.stopping = true;
    expect(await ask("/readyz")).toMatchObject({ status: 503, body: expect.stringContaining("[-]not-stopping ") });
  });

  test("keeps succeeding while the caches resync", async () => {
    const { state, ask } = await serve();
    state.synced = true;
    await ask("/readyz");
    state.synced = false;
    expect((await ask("/readyz")).status).toBe(200);
  });
});

describe("liveness", () => {
  test("allows time for startup, and fails if the caches never sync", async () => {
    const { state, ask } = await serve();
    expect((await ask("/healthz")).status).toBe(200);
    state.now = 600_000;
    expect(await ask("/healthz")).toMatchObject({
      status: 503,
      body: expect.stringMatching(/^\[-\]\S+ .*\b600 s\b/),
    });
  });

  test("does not fail once the caches have synced, even during shutdown", async () => {
    const { state, ask } = await serve();
    state.synced = true;
    await ask("/healthz");
    Object.assign(state, { synced: false, stopping: true, now: 10 * 600_000 });
    expect(await ask("/healthz")).toEqual({ status: 200, body: "ok\n" });
  });

  test("does not respond while the event loop is blocked", async () => {
    const program = join(import.meta.dirname, "stuck-server.ts");
    const child = spawn(process.execPath, [program], { stdio: ["pipe", "pipe", "inherit"] });
    try {
      const [port] = (await once(child.stdout, "data")) as [Buffer];
      expect(statusLine(await exchange(Number(port), get("/healthz")))).toBe("HTTP/1.1 200 OK");
      child.stdin.write("stick\n");
      await once(child.stdout, "data");
      expect((await exchange(Number(port), get("/healthz"), 3_000)).text).toBe("");
    } finally {
      child.kill("SIGKILL");
    }
  });
});

test("answers probes while all connections of the metrics server are in use", async () => {
  const { ask } = await serve();
  const metrics = await startMetricsServer(loopback, new StreamingRegistry(), () => undefined);
  running.push(metrics);
  const held = await Promise.all(Array.from({ length: 200 }, () => openIdleConnection(metrics.port)));
  expect((await ask("/healthz")).status).toBe(200);
  for (const socket of held) socket.destroy();
});

test("serves only read-only probes on the health port", async () => {
  const { ask, port } = await serve();
  expect((await ask("/metrics")).status).toBe(404);
  expect(statusLine(await exchange(port, get("/healthz").replace("GET", "POST")))).toBe(
    "HTTP/1.1 405 Method Not Allowed",
  );
});
