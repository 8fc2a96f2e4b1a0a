import { once } from "node:events";
import { createServer as createHttpsServer } from "node:https";
import type { AddressInfo } from "node:net";
import process from "node:process";
import type { TLSSocket } from "node:tls";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { tlsConnectionLimit } from "../../../src/engine/connection-pool-sizes.ts";
import { hasRoomForTls, limitKeptTlsConnections } from "../../../src/engine/kept-tls-connections.ts";
import { type ClientTls, chooseTlsWith, openConnection } from "../../../src/engine/open-connection.ts";
import { createEngineRest, createPooledRestClient } from "../../../src/engine/rest/client.ts";
import { type Authority, openAuthority } from "../../../src/jetcluster/controller/tls/certificate-authority.ts";

const rootKey = new Uint8Array(32).fill(1);
const servername = "orders.shop.svc";
const member = { uri: "jet://shop/orders/member", serverName: servername };
const orders = await openAuthority(rootKey, "shop/orders/uid", []);
const stock = await openAuthority(rootKey, "shop/stock/uid", []);
const operator = await orders.issue({ uri: "jet://shop/orders/operator" }, Date.now());
const credentials = (): ClientTls => ({
  cert: operator.certificate,
  key: operator.key,
  ca: [orders.certificate],
  servername,
});
const addresses = podOrLoopbackAddresses();
const rest = createEngineRest({ addresses });
const signal = new AbortController().signal;

afterEach(() => {
  vi.useRealTimers();
  chooseTlsWith(() => undefined);
  limitKeptTlsConnections(() => Number.POSITIVE_INFINITY);
});

const use = (tls: ClientTls) => chooseTlsWith(() => tls);

async function startMember(issuer: Authority = orders, subject: Parameters<Authority["issue"]>[0] = member) {
  const { certificate: cert, key } = await issuer.issue(subject, Date.now());
  const seen = { handshakes: [] as string[], requests: 0 };
  const server = createHttpsServer({ cert, key, ca: orders.certificate, requestCert: true }, (_, response) => {
    seen.requests++;
    response.end();
  });
  server.on("secureConnection", (socket: TLSSocket) =>
    seen.handshakes.push(socket.isSessionReused() ? "resumed" : "full"),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const address = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const answers = async (client: Pick<typeof rest, "ready"> = rest) => (await client.ready(address, signal)).known;
  return { address, seen, answers };
}

test("later connections resume the first session, until the credentials change", async () => {
  const { seen, answers } = await startMember();
  for (const tls of [credentials(), credentials()]) {
    use(tls);
    expect([await answers(), await answers(), await answers()]).toEqual([true, true, true]);
  }
  expect(seen.handshakes).toEqual(["full", "resumed", "resumed", "full", "resumed", "resumed"]);
});

test.each([
  ["another cluster's member", stock, member],
  ["a client of the same cluster", orders, { uri: "jet://shop/orders/client/web" }],
  ["a server with another name", orders, { ...member, serverName: "stock.shop.svc" }],
])("%s gets no request at a member's former address, also at the second attempt", async (_, issuer, subject) => {
  use(credentials());
  expect(await (await startMember()).answers()).toBe(true);
  const { seen, answers } = await startMember(issuer, subject);
  expect([await answers(), await answers(), seen.requests]).toEqual([false, false, 0]);
});

test("a member's session does not let it stand in for a member of another cluster", async () => {
  const { seen, answers } = await startMember();
  use(credentials());
  expect(await answers()).toBe(true);
  use({ ...credentials(), ca: [stock.certificate] });
  expect([await answers(), seen.requests]).toEqual([false, 1]);
});

test("many other clusters displace neither an open connection nor a session", async () => {
  const [{ address, seen, answers }, other] = [await startMember(), await startMember()];
  const [idle, connected] = [credentials(), credentials()];
  use(idle);
  await answers();
  use(connected);
  const socket = openConnection(address);
  await once(socket, "secureConnect");
  for (let cluster = 0; cluster < 40; cluster++) {
    use(credentials());
    expect(await other.answers()).toBe(true);
  }
  socket.write("GET / HTTP/1.0\r\n\r\n");
  expect(String(await once(socket, "data"))).toContain("200 OK");
  socket.destroy();
  for (const tls of [idle, connected]) {
    use(tls);
    expect(await answers()).toBe(true);
  }
  expect(seen.handshakes).toEqual(["full", "full", "resumed", "resumed"]);
});

test("a session does not keep a block of Node's buffer pool in memory", async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage: () => void = runInNewContext("gc");
  const bufferBytes = () => {
    // The second collection waits until the buffers of the first are freed.
    collectGarbage();
    collectGarbage();
    return process.memoryUsage().arrayBuffers;
  };
  const { answers } = await startMember();
  const clusters = Array.from({ length: 40 }, credentials);
  const before = bufferBytes();
  for (const tls of clusters) {
    use(tls);
    expect(await answers()).toBe(true);
    // Other work uses up the block between two handshakes.
    for (let part = 0; part < 4; part++) Buffer.allocUnsafe(Buffer.poolSize / 4);
  }
  expect((bufferBytes() - before) / clusters.length).toBeLessThan(Buffer.poolSize / 2);
});

test("the pool keeps only the allowed number of TLS connections, also when that falls", async () => {
  vi.useFakeTimers({ toFake: ["setInterval"] });
  const pooled = createPooledRestClient({ addresses, limits: { responseTimeoutMillis: 60_000 } });
  const members = [await startMember(), await startMember(), await startMember()];
  const countHandshakesOfTwoPolls = async () => {
    for (const { answers } of [...members, ...members]) expect(await answers(pooled)).toBe(true);
    return members.map(({ seen }) => seen.handshakes.splice(0).length);
  };
  use(credentials());
  limitKeptTlsConnections(() => 2);
  expect(await countHandshakesOfTwoPolls()).toEqual([1, 1, 2]);
  expect(members.map(({ address }) => pooled.isBeyondTlsLimit?.(address))).toEqual([false, false, true]);
  limitKeptTlsConnections(() => 1);
  vi.advanceTimersByTime(60_000);
  expect(await countHandshakesOfTwoPolls()).toEqual([2, 0, 2]);
  for (const { address } of members) pooled.closeConnection(address);
  await expect.poll(hasRoomForTls).toBe(true);
});

test.each([
  [256, 200, 800, 1_000],
  [256, 1_000, 32, 200],
  [64, 1, 4, 32],
  [768, 1_000, 4_000, 5_000],
  [0, 5_000, 20_000, Number.POSITIVE_INFINITY],
])("with %i MiB and %i clusters, the pools keep between %i and %d TLS connections", (mebibytes, clusters, min, max) => {
  const limit = tlsConnectionLimit(mebibytes * 2 ** 20, clusters);
  expect(limit).toBeGreaterThanOrEqual(min);
  expect(limit).toBeLessThanOrEqual(max);
});
