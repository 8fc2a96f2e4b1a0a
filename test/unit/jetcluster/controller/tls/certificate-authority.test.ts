import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { createServer } from "node:tls";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { chooseTlsWith, openConnection } from "../../../../../src/engine/open-connection.ts";
import { type Authority, openAuthority } from "../../../../../src/jetcluster/controller/tls/certificate-authority.ts";

const rootKey = new Uint8Array(32).fill(1);
const serverName = "orders.shop.svc";
const member = { uri: "jet://shop/orders/member", serverName };
const client = { uri: "jet://shop/orders/client/web" };
const orders = await openAuthority(rootKey, "shop/orders/uid", []);
const stock = await openAuthority(rootKey, "shop/stock/uid", []);

afterEach(() => chooseTlsWith(() => undefined));

test("a cluster's CA has the same key in every release, and its known certificate is reused", async () => {
  expect(new X509Certificate(orders.certificate).subject).toBe("CN=jet-operator CA 2462c9c77b8b338f");
  const known = ["damaged", stock.certificate, orders.certificate];
  expect((await openAuthority(rootKey, "shop/orders/uid", known)).certificate).toBe(orders.certificate);
  expect(known).not.toContain((await openAuthority(new Uint8Array(32), "shop/orders/uid", known)).certificate);
});

/** Starts a server that sends `reply`, and makes the engine clients connect as a client of `orders`. */
async function serve(issuer: Authority, subject: typeof client, reply: Buffer) {
  const own = await issuer.issue(subject, Date.now());
  const received: Buffer[] = [];
  const server = createServer(
    { cert: own.certificate, key: own.key, ca: orders.certificate, requestCert: true },
    (socket) =>
      socket
        .on("error", () => {})
        .on("data", (chunk: Buffer) => received.push(chunk))
        .end(reply),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { certificate: cert, key } = await orders.issue(client, Date.now());
  chooseTlsWith(() => ({ cert, key, ca: [orders.certificate], servername: serverName }));
  return { address: { host: "127.0.0.1", port: (server.address() as AddressInfo).port }, received };
}

test("a reader that pauses gets a long response whole, through one small buffer", async () => {
  const reply = Buffer.from(Array.from({ length: 1_000_000 }, (_, index) => index % 251));
  // A CA whose certificate was lost and signed again must still be the same CA.
  const { address } = await serve(await openAuthority(rootKey, "shop/orders/uid", []), member, reply);
  const buffer = Buffer.alloc(4_096);
  const chunks: Buffer[] = [];
  const callback = (length: number) => {
    if (chunks.push(Buffer.from(buffer.subarray(0, length))) % 20 !== 0) return true;
    void pause(1).then(() => socket.resume());
    return false;
  };
  const socket = openConnection(address, { buffer, callback });
  await once(socket, "close");
  expect(Buffer.concat(chunks).equals(reply)).toBe(true);
});

test.each([
  ["another cluster's member", stock, member],
  ["a client of the same cluster", orders, client],
])("nothing is sent to %s", async (_, issuer, subject) => {
  const { address, received } = await serve(issuer, subject, Buffer.alloc(1));
  const socket = openConnection(address);
  socket.write("request");
  const [error] = await once(socket, "error");
  expect(error.code).toMatch(/UNABLE_TO_VERIFY|SELF_SIGNED|INVALID_PURPOSE/);
  await pause(50);
  expect(received).toEqual([]);
});
