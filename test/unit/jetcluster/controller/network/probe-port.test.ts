import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { hostname } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { createPortProbe, isInPodNetwork } from "../../../../../src/jetcluster/controller/network/probe-port.ts";

const probe = createPortProbe({ refusal: () => undefined });
const respond = (status: string) => (socket: Socket) => socket.end(`HTTP/1.1 ${status}\r\nContent-Length: 0\r\n\r\n`);

test.each<[string, (socket: Socket) => void, string]>([
  ["a member that responds", respond("200 OK"), "Answered"],
  ["a proxy that reports an error", respond("503 Service Unavailable"), "NoAnswer"],
  ["a proxy that accepts and closes", (socket) => socket.end(), "NoAnswer"],
  ["a reset", (socket) => socket.resetAndDestroy(), "NoAnswer"],
])("the result for %s", async (_, onRequest, expected) => {
  const server = createServer((socket) => socket.on("error", () => {}).once("data", () => onRequest(socket)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  expect(await probe({ host: "127.0.0.1", port }, new AbortController().signal)).toBe(expected);
});

test("a process with its node's host name is not in the pod network", () => {
  expect([hostname(), "jet-operator-7d4b9-x2x5q"].map(isInPodNetwork)).toEqual([true, false]);
});
