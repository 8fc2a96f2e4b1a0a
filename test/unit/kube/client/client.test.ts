import { afterEach, describe, expect, test } from "vitest";
import { createKubeClient, type KubeClientOptions } from "../../../../src/kube/client/client.ts";
import { guardWrites } from "../../../../src/kube/client/leader-only-writes.ts";
import {
  ApiError,
  DeadlineError,
  NotLeaderError,
  TooManyRequestsError,
  TransportError,
} from "../../../../src/kube/errors.ts";
import { resources } from "../../../../src/kube/resource-types.ts";
import { freePort } from "../../../integration/free-port.ts";
import { configFor, json, type StubHandler, type StubServer, stubServer } from "./stub-server.ts";

let server: StubServer;
afterEach(() => server?.stop());

const pod = { resource: resources.pods, namespace: "ns", name: "a" };
const write = { fieldManager: "test" };
const busy = { kind: "Status", code: 429, reason: "TooManyRequests", message: "later" };

async function setUp(handler: StubHandler, options: Partial<KubeClientOptions> = {}) {
  server = await stubServer(handler);
  return createKubeClient({ config: server.config, userAgent: "test/1", ...options });
}

/** Handles each request with the next handler, and repeats the last one indefinitely. */
function inSequence(...handlers: StubHandler[]): StubHandler {
  let turn = 0;
  return (request, response, body) => {
    const handler = handlers[Math.min(turn, handlers.length - 1)];
    turn += 1;
    handler?.(request, response, body);
  };
}

const ok: StubHandler = (_, response) => json(response, 200, { metadata: { name: "a" } });
const retryAfterWith =
  (status: number): StubHandler =>
  (_, response) =>
    json(response, status, busy, { "retry-after": "0" });
const tooManyRequests = retryAfterWith(429);
const destroyConnection: StubHandler = (request) => request.socket.destroy();
const neverRespond: StubHandler = () => undefined;

describe("requests", () => {
  test("carry the token, the user agent and the raw body, and reuse connections", async () => {
    const seen: unknown[] = [];
    const client = await setUp((request, response, body) => {
      seen.push([request.headers.authorization, request.headers["user-agent"], request.headers["content-type"], body]);
      json(response, 200, { unknownField: 1 });
    });
    expect(await client.apply(pod, { kept: true }, { ...write, force: true })).toEqual({ unknownField: 1 });
    for (let call = 0; call < 10; call += 1) await client.get(pod);
    expect(seen[0]).toEqual(["Bearer secret", "test/1", "application/apply-patch+yaml", '{"kept":true}']);
    expect(server.requests[0]).toBe("PATCH /api/v1/namespaces/ns/pods/a?fieldManager=test&force=true");
    expect(server.connections()).toBeLessThanOrEqual(3);
  });

  test("a delete carries its preconditions", async () => {
    const bodies: string[] = [];
    const client = await setUp((_, response, body) => {
      bodies.push(body);
      json(response, 200, {});
    });
    await client.delete(pod, { uid: "u", resourceVersion: "5", gracePeriodSeconds: 0 });
    expect(JSON.parse(bodies[0] ?? "")).toEqual({
      apiVersion: "v1",
      kind: "DeleteOptions",
      preconditions: { uid: "u", resourceVersion: "5" },
      gracePeriodSeconds: 0,
    });
  });

  test.each(["..", "a/b", "a?x=1", "a#", "a%2f", ""])(
    "a name that would change the path is rejected: %j",
    async (name) => {
      const client = await setUp(ok);
      expect(() => client.get({ ...pod, name })).toThrow(`${JSON.stringify(name)}: `);
      expect(server.requests).toEqual([]);
    },
  );
});

describe("error responses", () => {
  test("become errors with the reason from the Status, and without the body in the message", async () => {
    const status = { kind: "Status", code: 403, reason: "Forbidden", message: "no way", details: { name: "a" } };
    const client = await setUp((_, response) => json(response, 403, status));
    const error = await client.get(pod).catch((caught: unknown) => caught);
    expect(error).toMatchObject({ name: "ForbiddenError", status: 403, reason: "Forbidden", details: { name: "a" } });
    expect(String(error)).toBe("ForbiddenError: GET /api/v1/namespaces/ns/pods/a: 403 Forbidden: no way");
  });

  test("an error page from a proxy also becomes an error", async () => {
    const client = await setUp((_, response) => response.writeHead(502).end("<html>bad gateway</html>"));
    await expect(client.get(pod)).rejects.toThrow("502 <html>bad gateway</html>");
  });

  test("a response that is not JSON becomes a TransportError", async () => {
    const client = await setUp((_, response) => response.writeHead(200).end("<html>"));
    await expect(client.create(pod, {}, write)).rejects.toThrow(TransportError);
  });
});

describe("retrying", () => {
  test.each([429, 500, 503])("happens for every verb after a %i with Retry-After", async (status) => {
    const client = await setUp(inSequence(retryAfterWith(status), retryAfterWith(status), ok));
    await client.create(pod, {}, write);
    expect(server.requests).toHaveLength(3);
  });

  test("stops after ten attempts", async () => {
    const client = await setUp(tooManyRequests);
    await expect(client.get(pod)).rejects.toThrow(TooManyRequestsError);
    expect(server.requests).toHaveLength(10);
  });

  test("does not happen when Retry-After exceeds the timeout of the call", async () => {
    const client = await setUp((_, response) => json(response, 429, busy, { "retry-after": "3600" }));
    await expect(client.get(pod, { timeoutMillis: 60_000 })).rejects.toMatchObject({ retryAfterMillis: 3_600_000 });
    expect(server.requests).toHaveLength(1);
  });

  test.each([500, 503])("does not happen for a %i without Retry-After", async (status) => {
    const client = await setUp((_, response) => json(response, status, { kind: "Status", code: status }));
    await expect(client.get(pod)).rejects.toBeInstanceOf(ApiError);
    expect(server.requests).toHaveLength(1);
  });

  test("happens for a read whose connection broke", async () => {
    const client = await setUp(inSequence(destroyConnection, ok));
    await expect(client.get(pod)).resolves.toMatchObject({ metadata: { name: "a" } });
  });

  test("never happens for a write whose connection broke, because the write may have been applied", async () => {
    const client = await setUp(inSequence(destroyConnection, ok));
    await expect(client.create(pod, {}, write)).rejects.toBeInstanceOf(TransportError);
    await expect(client.delete(pod)).resolves.toBeUndefined();
    expect(server.requests).toEqual([
      "POST /api/v1/namespaces/ns/pods?fieldManager=test",
      "DELETE /api/v1/namespaces/ns/pods/a",
    ]);
  });

  test("treats a truncated response as a transport error", async () => {
    const half: StubHandler = (_, response) => {
      response.writeHead(200, { "content-length": "100" });
      response.write('{"half":');
      response.socket?.end();
    };
    const client = await setUp(inSequence(half, half, half, half, ok));
    await expect(client.get(pod)).rejects.toBeInstanceOf(TransportError);
  });

  test("marks a request as not sent when the connection is refused", async () => {
    const client = createKubeClient({ config: configFor(`http://127.0.0.1:${await freePort()}`), userAgent: "test" });
    await expect(client.create(pod, {}, write)).rejects.toMatchObject({ code: "ECONNREFUSED", notSent: true });
  });
});

describe("limits", () => {
  test("a call without a response fails at its deadline", async () => {
    const client = await setUp(neverRespond);
    await expect(client.get(pod, { timeoutMillis: 50 })).rejects.toBeInstanceOf(DeadlineError);
  });

  test.each(["", '{"metadata":{}}'])("a response that the deadline cuts off after %j is an error", async (part) => {
    // Without a Content-Length, the response ends when either side closes the connection.
    const client = await setUp(({ socket }) => socket.write(`HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n${part}`));
    await expect(client.get(pod, { timeoutMillis: 200 })).rejects.toThrow(DeadlineError);
  });

  test("an aborted call throws the reason of its signal", async () => {
    const client = await setUp(neverRespond);
    const abort = new AbortController();
    const call = client.get(pod, { signal: abort.signal });
    setTimeout(() => abort.abort(new Error("no longer wanted")), 50);
    await expect(call).rejects.toThrow("no longer wanted");
  });

  test("an urgent call bypasses the concurrency limit", async () => {
    const client = await setUp(
      (request, response) => {
        if (request.method === "PUT") json(response, 200, {});
      },
      { maxInFlight: 1 },
    );
    const hanging = client.get(pod, { timeoutMillis: 2_000 }).catch(() => "hung");
    await client.replace(pod, {}, { fieldManager: "test" }, { urgent: true, timeoutMillis: 1_000 });
    expect(await hanging).toBe("hung");
  });

  test("concurrent requests are limited, and waiting requests can be aborted", async () => {
    let running = 0;
    let maxRunning = 0;
    const client = await setUp(
      (_, response) => {
        running += 1;
        maxRunning = Math.max(maxRunning, running);
        setTimeout(() => {
          running -= 1;
          json(response, 200, {});
        }, 20);
      },
      { maxInFlight: 2 },
    );
    await Promise.all(Array.from({ length: 8 }, () => client.get(pod)));
    expect(maxRunning).toBe(2);
    const held = [client.get(pod), client.get(pod)];
    await expect(client.get(pod, { signal: AbortSignal.abort(new Error("stop")) })).rejects.toThrow("stop");
    await Promise.all(held);
  });

  test("every request is reported to the observer once, with its outcome", async () => {
    const reported: string[] = [];
    const observer: KubeClientOptions["observer"] = {
      requestFinished: ({ method, resource, code }) => reported.push(`${method} ${resource} ${code}`),
    };
    const client = await setUp(inSequence(tooManyRequests, ok, destroyConnection), { observer });
    await client.get(pod);
    await client.create(pod, {}, write).catch(() => undefined);
    expect(reported).toEqual(["GET pods 429", "GET pods 200", "POST pods <error>"]);
  });
});

describe("a client that may write only while it is the leader", () => {
  test("still reads, but sends no writes after losing leadership", async () => {
    const client = guardWrites(await setUp(ok), () => false);
    await client.get(pod);
    await client.list(resources.pods);
    const writes = [
      client.create(pod, {}, write),
      client.replace(pod, {}, write),
      client.apply(pod, {}, { ...write, force: true }),
      client.jsonPatch(pod, [], write),
      client.delete(pod),
    ];
    for (const outcome of await Promise.allSettled(writes)) {
      expect(outcome).toMatchObject({ status: "rejected", reason: expect.any(NotLeaderError) });
    }
    expect(server.requests.filter((request) => !request.startsWith("GET"))).toEqual([]);
  });

  test("does not retry a throttled write after losing the lease", async () => {
    let isLeader = true;
    const client = guardWrites(
      await setUp((_, response) => {
        isLeader = false;
        json(response, 429, busy, { "retry-after": "0" });
      }),
      () => isLeader,
    );
    await expect(client.create(pod, {}, write)).rejects.toBeInstanceOf(NotLeaderError);
    expect(server.requests).toHaveLength(1);
  });
});

describe("a watch", () => {
  const query = { namespace: "ns", labelSelector: "a=b", resourceVersion: "7", timeoutSeconds: 300 };
  const line = (name: string) => `${JSON.stringify({ type: "ADDED", object: { metadata: { name } } })}\n`;
  const read = async (client: Awaited<ReturnType<typeof setUp>>, silenceMillis = 60_000, signal?: AbortSignal) => {
    const names: string[] = [];
    try {
      for await (const event of client.stream<{ metadata: { name: string } }>(resources.pods, query, {
        silenceMillis,
        signal,
      })) {
        names.push(event.object.metadata.name);
      }
      return { names };
    } catch (error) {
      return { names, error };
    }
  };

  test("requests bookmarks and parses lines that are split across chunks", async () => {
    const client = await setUp((_, response) => {
      const text = `${line("ä")}${line("b")}{"type":"ADDED","object":{"half"`;
      for (const byte of Buffer.from(text)) response.write(Buffer.from([byte]));
      response.end();
    });
    expect(await read(client)).toEqual({ names: ["ä", "b"] });
    const path =
      "/api/v1/namespaces/ns/pods?watch=true&allowWatchBookmarks=true&labelSelector=a%3Db&resourceVersion=7&timeoutSeconds=300";
    expect(server.requests).toEqual([`GET ${path}`]);
  });

  test("accepts an event of five megabytes", async () => {
    const client = await setUp((_, response) => response.end(line("x".repeat(5 * 1024 * 1024))));
    expect((await read(client)).names[0]).toHaveLength(5 * 1024 * 1024);
  });

  test("fails on an unterminated line instead of exhausting memory", async () => {
    const client = await setUp((request, response) => {
      const chunk = Buffer.alloc(1024 * 1024, "x");
      const timer = setInterval(() => response.write(chunk), 1);
      request.socket.on("close", () => clearInterval(timer));
    });
    const { error } = await read(client);
    expect(error).toBeInstanceOf(TransportError);
    expect(String(error)).toMatch(/\b\d{7,}\b/);
  });

  test("identifies an idle stream by the cause of its error", async () => {
    const { error } = await read(await setUp((_, response) => response.flushHeaders()), 200);
    expect(error).toMatchObject({ name: "TransportError", cause: { name: "IdleStreamError" } });
  });

  test.each<[string, StubHandler]>([
    ["that is cut off", (_, response) => response.write(line("a"), () => response.destroy())],
    ["with a malformed line", (_, response) => response.end(`${line("a")}{no json\n`)],
    ["that falls silent", (_, response) => response.write(line("a"))],
  ])("a stream %s throws a TransportError after the earlier events", async (_, handler) => {
    const outcome = await read(await setUp(handler), 1_500);
    expect(outcome.names).toEqual(["a"]);
    expect(outcome.error).toBeInstanceOf(TransportError);
  });

  test("ends with the reason of its signal", async () => {
    const client = await setUp((_, response) => response.write(line("a")));
    const abort = new AbortController();
    setTimeout(() => abort.abort(new Error("enough")), 2_000);
    expect(await read(client, 60_000, abort.signal)).toEqual({ names: ["a"], error: new Error("enough") });
  });

  test("does not count toward the concurrency limit", async () => {
    const client = await setUp(
      (request, response) => (request.url?.includes("watch") ? response.write(line("a")) : json(response, 200, {})),
      { maxInFlight: 1 },
    );
    const abort = new AbortController();
    const watching = read(client, 60_000, abort.signal);
    await client.get(pod);
    abort.abort(new Error("enough"));
    await watching;
  });
});
