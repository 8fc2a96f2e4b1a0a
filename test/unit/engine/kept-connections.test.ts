import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { afterEach, expect, test, vi } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/addresses.ts";
import { connectionPoolSizes } from "../../../src/engine/connection-limits.ts";
import { createPooledRestClient, defaultLimits } from "../../../src/engine/rest/client.ts";
import { createHttpPool } from "../../../src/engine/rest/http-pool.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const signal = new AbortController().signal;
const bodyOf = (clusterSize: number) =>
  JSON.stringify({
    nodeState: "ACTIVE",
    clusterState: "ACTIVE",
    clusterSafe: true,
    migrationQueueSize: 0,
    clusterSize,
  });

/** A member that keeps connections open, as the engine does, or does not. */
class Member implements AsyncDisposable {
  readonly #open = new Set<Socket>();
  readonly #server: Server;
  readonly rest = createPooledRestClient({ addresses: podOrLoopbackAddresses() });
  size = 3;
  isSilent = false;
  header = () => "";
  connections = 0;
  questions = 0;

  constructor(closes = false) {
    this.#server = createServer((socket) => {
      this.connections += 1;
      this.#open.add(socket.on("error", () => undefined));
      socket.on("data", () => {
        this.questions += 1;
        if (this.isSilent) return;
        const body = bodyOf(this.size);
        const head = `HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n${this.header()}Content-Length: ${body.length}`;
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

  /** What it is heard to say: the size of its cluster, or why nothing. */
  async asked(times: number, port: number, until = signal): Promise<(number | string)[]> {
    const heard: (number | string)[] = [];
    for (let i = 0; i < times; i++) {
      const answer = await this.rest.health({ host: "127.0.0.1", port }, until, { totalMillis: 300 });
      heard.push(answer.known ? answer.value.clusterSize : answer.why);
      // For a member that closes to be heard doing so.
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return heard;
  }

  get open(): number {
    return [...this.#open].filter((socket) => !socket.destroyed).length;
  }

  say(unasked: string): void {
    for (const socket of this.#open) socket.write(unasked);
  }

  hangUp(): void {
    for (const socket of this.#open) socket.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.hangUp();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

test("a member is asked on one connection whatever it says, until that is hung up", async () => {
  await using member = new Member();
  const port = await member.start();
  expect(await member.asked(10, port)).toEqual(Array(10).fill(3));
  expect(member.connections).toBe(1);
  member.size = 2;
  expect(await member.asked(5, port)).toEqual(Array(5).fill(2));
  expect(member.connections).toBe(1);
  member.rest.hangUp({ host: "127.0.0.1", port });
  await vi.waitUntil(() => member.open === 0);
});

test("what a member said before is not taken for an answer of one that is silent, or of the next process there", async () => {
  const member = new Member();
  const port = await member.start();
  await member.asked(4, port);
  member.isSilent = true;
  expect(await member.asked(2, port)).toEqual(["NoAnswer", "NoAnswer"]);
  member.isSilent = false;
  await member.asked(4, port);
  await member[Symbol.asyncDispose]();
  expect(await member.asked(1, port)).toEqual(["NoAnswer"]);
  await using next = new Member();
  next.size = 1;
  await next.start(port);
  expect(await member.asked(2, port)).toEqual([1, 1]);
});

test("one that closes connections, or answers in no plain way, is not tried again and again", async () => {
  await using closing = new Member(true);
  expect(await closing.asked(10, await closing.start())).toEqual(Array(10).fill(3));
  expect(closing.questions).toBe(10);
  await using other = new Member();
  other.header = () => "Content-Encoding: identity\r\n";
  expect(await other.asked(8, await other.start())).toEqual(Array(8).fill(3));
  expect(other.questions).toBe(11);
});

const path = "/hazelcast/health";

/** Connections of which the only one is kept to this member. */
async function keptTo(member: Member) {
  const address = { host: "127.0.0.1", port: await member.start() };
  const kept = createHttpPool(podOrLoopbackAddresses(), defaultLimits, 1);
  const heard = async (at = address) => (await kept.get(at, path))?.body.toString();
  expect(await heard()).toBe(bodyOf(member.size));
  return { address, kept, heard };
}

test("questions that are asked together each get their own answer", async () => {
  await using member = new Member();
  const { heard } = await keptTo(member);
  member.header = () => {
    member.size += 1;
    return "";
  };
  expect(await Promise.all([heard(), heard(), heard()])).toEqual([3, 4, 5].map(bodyOf));
});

test("what comes unasked is no answer to the next question, and a connection follows once the member has answered", async () => {
  await using member = new Member();
  const { address, kept, heard } = await keptTo(member);
  member.say("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
  await vi.waitUntil(() => member.open === 0);
  expect(await heard()).toBeUndefined();
  kept.hasAnswered(address);
  expect(await heard()).toBe(bodyOf(3));
});

test("a shorter answer is known for another one at once", { timeout: 5_000 }, async () => {
  await using member = new Member();
  member.size = 10;
  const { heard } = await keptTo(member);
  member.size = 9;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  expect(await heard()).toBe(bodyOf(9));
});

test("an answer that came while this process was busy is heard", async () => {
  await using member = new Member();
  const { heard } = await keptTo(member);
  member.header = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
    return "";
  };
  expect(await heard()).toBe(bodyOf(3));
});

test("others do not take the place of a member that is asked, only of one that is not any more", async () => {
  vi.useFakeTimers({ toFake: ["setInterval"] });
  await using member = new Member();
  await using other = new Member();
  const { heard } = await keptTo(member);
  const there = { host: "127.0.0.1", port: await other.start() };
  vi.advanceTimersByTime(60_000);
  expect([await heard(there), await heard()]).toEqual([undefined, bodyOf(3)]);
  vi.advanceTimersByTime(120_000);
  expect(await heard(there)).toBe(bodyOf(3));
});

test("an address that is refused is not dialled", async () => {
  await using member = new Member();
  const answer = await createPooledRestClient().health({ host: "127.0.0.1", port: await member.start() }, signal);
  expect([answer, member.connections]).toMatchObject([{ why: "Refused" }, 0]);
});

test.each([
  ["Max open files            1024                 4096                 files", 818],
  ["Max open files            1048576              1048576              files", 20_000],
  ["", 818],
])("kept connections leave file descriptors for the rest: %s", (limits, all) => {
  const { health, jobs } = connectionPoolSizes(limits);
  expect(health + jobs).toBe(all);
});

test("no member is asked for one who has given up", async () => {
  await using member = new Member();
  const port = await member.start();
  await member.asked(4, port);
  const { questions } = member;
  expect(await member.asked(1, port, AbortSignal.abort())).toEqual(["NoAnswer"]);
  expect(member.questions).toBe(questions);
});
