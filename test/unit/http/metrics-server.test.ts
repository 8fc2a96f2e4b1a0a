import { Counter } from "prom-client";
import { afterEach, describe, expect, test } from "vitest";
import { startMetricsServer } from "../../../src/http/metrics-server.ts";
import type { HttpListener } from "../../../src/http/start-http-server.ts";
import { StreamingRegistry } from "../../../src/observability/high-cardinality-gauge.ts";
import { exchange, get, openIdleConnection, statusLine } from "./sockets.ts";

const loopback = { host: "127.0.0.1", port: 0 };
const running: HttpListener[] = [];

async function serve(registry = new StreamingRegistry()) {
  const faults: unknown[] = [];
  const server = await startMetricsServer(loopback, registry, (error) => faults.push(error));
  running.push(server);
  return { port: server.port, faults };
}

function registryWithCounter(): StreamingRegistry {
  const registry = new StreamingRegistry();
  new Counter({ name: "seen_total", help: "Seen.", registers: [registry] }).inc(3);
  return registry;
}

afterEach(async () => {
  await Promise.all(running.splice(0).map((server) => server.stop()));
});

describe("/metrics", () => {
  test("is served in the text format that Prometheus accepts", async () => {
    const { port } = await serve(registryWithCounter());
    const { text } = await exchange(port, get("/metrics"));
    expect(text).toMatch(/^HTTP\/1\.1 200 OK\r\n/);
    expect(text).toMatch(/content-type: text\/plain; (charset=utf-8; )?version=0\.0\.4/i);
    expect(text).toContain("seen_total 3\n");
  });

  test("answers HEAD without a body", async () => {
    const { port } = await serve(registryWithCounter());
    const { text } = await exchange(port, get("/metrics").replace("GET", "HEAD"));
    expect(text).toMatch(/^HTTP\/1\.1 200 /);
    expect(text.endsWith("\r\n\r\n")).toBe(true);
  });

  test("returns 500 without details when rendering fails, logs the error and recovers", async () => {
    const registry = registryWithCounter();
    const render = registry.parts.bind(registry);
    registry.parts = () => Promise.reject(new Error("secret detail"));
    const { port, faults } = await serve(registry);
    const failed = await exchange(port, get("/metrics"));
    expect(statusLine(failed)).toBe("HTTP/1.1 500 Internal Server Error");
    expect(failed.text).not.toContain("secret detail");
    expect(faults).toEqual([new Error("secret detail")]);
    registry.parts = render;
    expect(statusLine(await exchange(port, get("/metrics")))).toBe("HTTP/1.1 200 OK");
  });

  test("is rendered once for concurrent scrapes", async () => {
    const registry = registryWithCounter();
    let renderings = 0;
    let release: () => void = () => undefined;
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    registry.parts = async () => {
      renderings++;
      await held;
      return [Buffer.from("x 1\n")];
    };
    const { port } = await serve(registry);
    const scrapes = [1, 2, 3, 4].map(() => exchange(port, get("/metrics")));
    await exchange(port, get("/other"));
    release();
    for (const { text } of await Promise.all(scrapes)) expect(text).toContain("x 1\n");
    expect(renderings).toBeLessThan(4);
  });
});

describe("other requests", () => {
  test.each([
    ["an unknown path", get("/"), "404 Not Found"],
    ["an uppercase path", get("/METRICS"), "404 Not Found"],
    ["a trailing slash", get("/metrics/"), "404 Not Found"],
    ["a path traversal", get("/../../etc/passwd"), "404 Not Found"],
    ["an encoded path traversal", get("/metrics/%2e%2e/%2e%2e/etc/passwd"), "404 Not Found"],
    ["a NUL in the path", get("/metrics%00"), "404 Not Found"],
    ["a path that cannot be decoded", get("/%c0%ae%"), "404 Not Found"],
    ["a query", get("/metrics?name[]=x&__proto__[a]=b"), "200 OK"],
    ["DELETE", get("/metrics").replace("GET", "DELETE"), "405 Method Not Allowed"],
    ["OPTIONS", get("/metrics").replace("GET", "OPTIONS"), "405 Method Not Allowed"],
    ["an unknown method", get("/metrics").replace("GET", "BREW"), "400 Bad Request"],
    ["a body", get("/metrics", "Content-Length: 3\r\n").concat("abc"), "413 Payload Too Large"],
    ["a huge Content-Length", get("/metrics", "Content-Length: 999999999999\r\n"), "413 Payload Too Large"],
    [
      "a chunked body",
      get("/metrics", "Transfer-Encoding: chunked\r\n").concat("3\r\nabc\r\n0\r\n\r\n"),
      "413 Payload Too Large",
    ],
    ["two Content-Length headers", get("/metrics", "Content-Length: 1\r\nContent-Length: 2\r\n"), "400 Bad Request"],
    ["a length and chunks", get("/metrics", "Content-Length: 3\r\nTransfer-Encoding: chunked\r\n"), "400 Bad Request"],
    ["input that is not HTTP", "\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03", "400 Bad Request"],
    [
      "an oversized header",
      `GET /metrics HTTP/1.1\r\nHost: x\r\nX: ${"a".repeat(20_000)}`,
      "431 Request Header Fields Too Large",
    ],
    ["a missing Host header", "GET /metrics HTTP/1.1\r\nConnection: close\r\n\r\n", "400 Bad Request"],
  ])("%s gets the expected status, and the connection is closed", async (_, bytes, status) => {
    const { port, faults } = await serve(registryWithCounter());
    const response = await exchange(port, bytes);
    expect(statusLine(response)).toBe(`HTTP/1.1 ${status}`);
    expect(response.closed).toBe(true);
    expect(faults).toEqual([]);
  });

  test("405 lists the allowed methods, and no header identifies the server software", async () => {
    const { port } = await serve();
    const { text } = await exchange(port, get("/metrics").replace("GET", "PUT"));
    expect(text).toMatch(/allow: GET, HEAD/i);
    expect(text).not.toMatch(/express|x-powered-by|^server:/im);
  });

  test("pipelined requests are answered in order", async () => {
    const { port } = await serve(registryWithCounter());
    const one = "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n";
    const { text } = await exchange(port, one.repeat(20) + get("/metrics"));
    expect(text.match(/^HTTP\/1\.1 200 OK/gm)).toHaveLength(21);
  });

  test("an incomplete request times out", async () => {
    const { port } = await serve();
    const { text, closed } = await exchange(port, "GET /metrics HTTP/1.1\r\nHost: x\r\n", 25_000);
    expect(closed).toBe(true);
    expect(text).toMatch(/^HTTP\/1\.1 408 /);
  });
});

test("rejects connections above the limit, and accepts new ones after others close", async () => {
  const { port } = await serve(registryWithCounter());
  const held = await Promise.all(Array.from({ length: 128 }, () => openIdleConnection(port)));
  expect((await exchange(port, get("/metrics"))).text).toBe("");
  for (const socket of held) socket.destroy();
  await expect
    .poll(async () => statusLine(await exchange(port, get("/metrics"))), { timeout: 20_000 })
    .toBe("HTTP/1.1 200 OK");
});

test("names the address when it is already in use", async () => {
  const { port } = await serve();
  await expect(
    startMetricsServer({ host: "127.0.0.1", port }, new StreamingRegistry(), () => undefined),
  ).rejects.toThrow(`127.0.0.1:${port}: listen EADDRINUSE`);
});
