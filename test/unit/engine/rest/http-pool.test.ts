import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { afterEach, expect, test, vi } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { connectionPoolSizes } from "../../../../src/engine/connection-pool-sizes.ts";
import { createPooledRestClient, defaultLimits } from "../../../../src/engine/rest/client.ts";
import { createHttpPool } from "../../../../src/engine/rest/http-pool.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const signal = new AbortController().signal;
const healthBody = (clusterSize: number) =>
  JSON.stringify({
    nodeState: "ACTIVE",
    clusterState: "ACTIVE",
    clusterSafe: true,
    migrationQueueSize: 0,
    clusterSize,
  });

/** A member that keeps connections open, as the engine does, or optionally closes them after each response. */
class KeepAliveMember implements AsyncDisposable {
  readonly #open = new Set<Socket>();
  readonly #server: Server;
  readonly rest = createPooledRestClient({ addresses: podOrLoopbackAddresses() });
  size = 3;
  isSilent = false;
  header = (_request: string) => "";
  connections = 0;
  questions = 0;

  constructor(closes = false) {
    this.#server = createServer((socket) => {
      this.connections += 1;
      this.#open.add(socket.on("error", () => undefined));
      socket.on("data", (request) => {
        this.questions += 1;
        if (this.isSilent) return;
        const body = healthBody(this.size);
        const head = `HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n${this.header(String(request))}Content-Length: ${body.length}`;
        socket.write(`${head}\r\n\r\n${body}`);
        if (closes) socket.end();
      });
    });
  }

  async start(port = 0): Promise<number> {
    this.#server.listen(port, "127.0.0.1");
    await once(this.#server, "listening");
    return (this.#server.address() as AddressInfo).port;
  }

  /** Polls the member's health and returns, for each poll, the cluster size or the cause of the failure. */
  async requests(times: number, port: number, until = signal): Promise<(number | string)[]> {
    const answers: (number | string)[] = [];
    for (let i = 0; i < times; i++) {
      const answer = await this.rest.health({ host: "127.0.0.1", port }, until, { totalMillis: 300 });
      answers.push(answer.known ? answer.value.clusterSize : answer.why);
      // Give the client time to notice that the member has closed the connection.
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return answers;
  }

  get open(): number {
    return [...this.#open].filter((socket) => !socket.destroyed).length;
  }

  say(unsolicited: string): void {
    for (const socket of this.#open) socket.write(unsolicited);
  }

  closeConnection(): void {
    for (const socket of this.#open) socket.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.closeConnection();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

test("reuses one connection while the responses change, until it is closed", async () => {
  await using member = new KeepAliveMember();
  const port = await member.start();
  expect(await member.requests(10, port)).toEqual(Array(10).fill(3));
  expect(member.connections).toBe(1);
  member.size = 2;
  expect(await member.requests(5, port)).toEqual(Array(5).fill(2));
  expect(member.connections).toBe(1);
  member.rest.closeConnection({ host: "127.0.0.1", port });
  await vi.waitUntil(() => member.open === 0);
});

test("never returns a stale response for an unresponsive member or for a new process on the same port", async () => {
  const member = new KeepAliveMember();
  const port = await member.start();
  await member.requests(4, port);
  member.isSilent = true;
  expect(await member.requests(2, port)).toEqual(["NoAnswer", "NoAnswer"]);
  member.isSilent = false;
  await member.requests(4, port);
  await member[Symbol.asyncDispose]();
  expect(await member.requests(1, port)).toEqual(["NoAnswer"]);
  await using next = new KeepAliveMember();
  next.size = 1;
  await next.start(port);
  expect(await member.requests(2, port)).toEqual([1, 1]);
});

test("stops pooling for a member that closes connections or whose responses on a pooled connection are invalid", async () => {
  await using closing = new KeepAliveMember(true);
  expect(await closing.requests(10, await closing.start())).toEqual(Array(10).fill(3));
  expect(closing.questions).toBe(10);
  await using other = new KeepAliveMember();
  other.header = (request) => (/keep-alive/i.test(request) ? "Content-Encoding: gzip\r\n" : "");
  expect(await other.requests(8, await other.start())).toEqual(Array(8).fill(3));
  expect(other.questions).toBe(11);
});

const path = "/hazelcast/health";

/** Creates a pool with a capacity of one and connects it to this member. */
async function poolConnectedTo(member: KeepAliveMember) {
  const address = { host: "127.0.0.1", port: await member.start() };
  const kept = createHttpPool(podOrLoopbackAddresses(), defaultLimits, 1);
  const fetchBody = async (at = address) => (await kept.get(at, path))?.body.toString();
  expect(await fetchBody()).toBe(healthBody(member.size));
  return { address, kept, fetchBody };
}

test("concurrent requests each get their own response", async () => {
  await using member = new KeepAliveMember();
  const { fetchBody } = await poolConnectedTo(member);
  member.header = () => {
    member.size += 1;
    return "";
  };
  expect(await Promise.all([fetchBody(), fetchBody(), fetchBody()])).toEqual([3, 4, 5].map(healthBody));
});

test.each([
  ["headers", { headerBytes: 64 }],
  ["body", { bodyBytes: 64 }],
])("closes a pooled connection if the size of the %s exceeds the limit", async (_, limit) => {
  await using member = new KeepAliveMember();
  member.header = () => `X-Padding: ${"x".repeat(64)}\r\n`;
  const pool = createHttpPool(podOrLoopbackAddresses(), { ...defaultLimits, ...limit, responseTimeoutMillis: 60_000 });
  expect(await pool.get({ host: "127.0.0.1", port: await member.start() }, path)).toBeUndefined();
  await vi.waitUntil(() => member.open === 0);
});

test("does not reconnect for queued requests after the connection was closed", async () => {
  await using member = new KeepAliveMember();
  const { address, kept, fetchBody } = await poolConnectedTo(member);
  const [first, ...queued] = [fetchBody(), fetchBody(), fetchBody()];
  await first;
  kept.closeConnection(address);
  expect(await Promise.all(queued)).toEqual([undefined, undefined]);
  await vi.waitUntil(() => member.open === 0);
  expect(member.connections).toBe(1);
});

test("drops the connection on unsolicited data, and reconnects once the member has responded again", async () => {
  await using member = new KeepAliveMember();
  const { address, kept, fetchBody } = await poolConnectedTo(member);
  member.say("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
  await vi.waitUntil(() => member.open === 0);
  expect(await fetchBody()).toBeUndefined();
  kept.recordResponse(address);
  expect(await fetchBody()).toBe(healthBody(3));
});

test("recognizes a response that is shorter than the previous one without waiting", { timeout: 5_000 }, async () => {
  await using member = new KeepAliveMember();
  member.size = 10;
  const { fetchBody } = await poolConnectedTo(member);
  member.size = 9;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  expect(await fetchBody()).toBe(healthBody(9));
});

test("receives a response that arrived while the event loop was blocked", async () => {
  await using member = new KeepAliveMember();
  const { fetchBody } = await poolConnectedTo(member);
  member.header = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
    return "";
  };
  expect(await fetchBody()).toBe(healthBody(3));
});

test("gives a member's pool slot to another only after the member is no longer polled", async () => {
  vi.useFakeTimers({ toFake: ["setInterval"] });
  await using member = new KeepAliveMember();
  await using other = new KeepAliveMember();
  const { fetchBody } = await poolConnectedTo(member);
  const otherAddress = { host: "127.0.0.1", port: await other.start() };
  vi.advanceTimersByTime(60_000);
  expect([await fetchBody(otherAddress), await fetchBody()]).toEqual([undefined, healthBody(3)]);
  vi.advanceTimersByTime(120_000);
  expect(await fetchBody(otherAddress)).toBe(healthBody(3));
});

test("does not connect to an address that the policy refuses", async () => {
  await using member = new KeepAliveMember();
  const answer = await createPooledRestClient().health({ host: "127.0.0.1", port: await member.start() }, signal);
  expect([answer, member.connections]).toMatchObject([{ why: "Refused" }, 0]);
});

test.each([
  ["Max open files            1024                 4096                 files", 818],
  ["Max open files            1048576              1048576              files", 20_000],
  ["", 818],
])("pool sizes leave file descriptors for other uses: %s", (limits, all) => {
  const { health, jobs } = connectionPoolSizes(limits);
  expect(health + jobs).toBe(all);
});

test("sends no request if the signal is already aborted", async () => {
  await using member = new KeepAliveMember();
  const port = await member.start();
  await member.requests(4, port);
  const { questions } = member;
  expect(await member.requests(1, port, AbortSignal.abort())).toEqual(["NoAnswer"]);
  expect(member.questions).toBe(questions);
});
