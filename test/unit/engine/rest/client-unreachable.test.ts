import { once } from "node:events";
import { connect } from "node:net";
import { Worker } from "node:worker_threads";
import { describe, expect, test } from "vitest";
import { podAddressPolicy, podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createEngineRest } from "../../../../src/engine/rest/client.ts";
import { serveRaw } from "../raw-server.ts";

const addresses = podOrLoopbackAddresses();
const rest = createEngineRest({ addresses });
const signal = new AbortController().signal;

/** Opens a port that drops SYN packets, because its backlog is full and the accepting thread is blocked forever. */
async function unresponsivePort() {
  const worker = new Worker(
    `const { createServer } = require("node:net");
     const { parentPort } = require("node:worker_threads");
     const server = createServer().listen({ port: 0, host: "127.0.0.1", backlog: 1 }, () => {
       parentPort.postMessage(server.address().port);
       setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0), 20);
     });`,
    { eval: true },
  );
  const [port] = (await once(worker, "message")) as [number];
  await new Promise((resolve) => setTimeout(resolve, 500));
  const fillers = Array.from({ length: 4 }, () => connect(port, "127.0.0.1").on("error", () => {}));
  await new Promise((resolve) => setTimeout(resolve, 200));
  return {
    port,
    async [Symbol.asyncDispose]() {
      for (const filler of fillers) filler.destroy();
      await worker.terminate();
    },
  };
}

describe("the result is unknown for", () => {
  test("a refused connection", async () => {
    const server = await serveRaw(() => {});
    await server[Symbol.asyncDispose]();
    expect(await rest.health(server.address, signal)).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^NoAnswer: \D+$/),
    });
  });

  test("dropped packets", async () => {
    await using unresponsive = await unresponsivePort();
    const shortTimeoutClient = createEngineRest({ addresses, limits: { connectMillis: 400, totalMillis: 60_000 } });
    expect(await shortTimeoutClient.health({ host: "127.0.0.1", port: unresponsive.port }, signal)).toMatchObject({
      notConnected: true,
      known: false,
      reason: expect.stringMatching(/^NoAnswer: .*\b400 ms\b/),
    });
  });

  test("an aborted request, whose connection is closed", async () => {
    const abortController = new AbortController();
    await using server = await serveRaw(() => abortController.abort());
    expect(await rest.health(server.address, abortController.signal)).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^NoAnswer: \D+$/),
    });
    await server.allClosed();
  });

  test("a request that was aborted beforehand, which opens no connection", async () => {
    await using server = await serveRaw(() => {});
    expect(await rest.health(server.address, AbortSignal.abort())).toMatchObject({ known: false });
    expect(server.received).toEqual([]);
  });

  test("a state change that exceeds its deadline", async () => {
    await using server = await serveRaw(() => {});
    const change = { clusterName: "dev", to: "PASSIVE", deadlineMillis: 300 } as const;
    expect(await rest.changeState(server.address, change, signal)).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^NoAnswer: .*\b300 ms\b/),
    });
    await server.allClosed();
  });
});

describe("the address policy refuses addresses that no pod can have:", () => {
  test.each([
    "127.0.0.1",
    "127.8.8.8",
    "::1",
    "0.0.0.0",
    "::",
    "169.254.169.254",
    "fe80::1",
    "100.100.100.200",
    "168.63.129.16",
    "fd00:ec2::254",
    "224.0.0.1",
    "255.255.255.255",
    "ff02::1",
    "::ffff:127.0.0.1",
    "::ffff:a9fe:a9fe",
    "64:ff9b::7f00:1",
    "fe80::1%eth0",
    "fd00::1%lo",
    "localhost",
    "orders-0.orders-members",
    "10.0.0.1:80",
    "0177.0.0.1",
    "2130706433",
    "",
  ])("%j", (host) => {
    expect(podAddressPolicy().refusal({ host, port: 5701 })).toEqual(expect.any(String));
  });

  test("the client does not connect to a server at such an address", async () => {
    await using server = await serveRaw(() => {});
    const answer = await createEngineRest().health(server.address, signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(/^Refused: /) });
    expect(server.received).toEqual([]);
  });

  test.each([0, -1, 65_536, 1.5, Number.NaN])("port %s", (port) => {
    expect(podAddressPolicy().refusal({ host: "10.0.0.1", port })).toContain(`${port} `);
  });

  test.each([
    "10.244.0.5",
    "192.168.1.1",
    "172.16.0.9",
    "100.64.0.1",
    "240.10.0.5",
    "fd12:3456::5",
    "2001:db8::1",
    "8.8.8.8",
  ])("but allows the pod address %s", (host) => {
    expect(podAddressPolicy().refusal({ host, port: 5701 })).toBeUndefined();
  });
});
