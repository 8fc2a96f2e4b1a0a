import { createServer, type Socket } from "node:net";
import { expect, test } from "vitest";
import { disconnectClients } from "../../../src/archive/save/disconnect-clients.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/addresses.ts";
import { answer, serveProtocol, welcome } from "../engine/fake-member.ts";
import { httpReply } from "../engine/wire.ts";
import { FakeCluster } from "./fake-cluster.ts";

const times = { closing: 300, back: 50, look: 2 };

/**
 * A member with one client, which comes back whenever it is cut, until the network keeps it out.
 * @param closesAfter milliseconds from now on; connections that are open then stay
 */
async function memberWithClient(closesAfter: number) {
  const closesAt = performance.now() + closesAfter;
  let [clients, filters] = [1, 0];
  const filter = () => {
    filters += 1;
    if (filters % 2 === 1) clients = performance.now() < closesAt ? 1 : 0;
  };
  const onRequest = (socket: Socket, first: Buffer) => {
    if (first.toString("latin1").startsWith("GET")) {
      return void socket.end(httpReply("200 OK", JSON.stringify({ connectionCount: 2 + clients })));
    }
    serveProtocol(socket, (question) => {
      // Only those that are named, and then everybody again.
      if (question.type === 0x200d00) filter();
      answer(socket, question, question.type === 0x000100 ? welcome("5.7.0") : {});
    });
    socket.emit("data", first);
  };
  const server = createServer((socket) => {
    socket.on("error", () => {});
    socket.once("data", (first: Buffer) => onRequest(socket, first));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const at = server.address();
  if (at === null || typeof at === "string") throw new Error("no port");
  const access = {
    ...{ clusterName: "orders", members: [{ host: "127.0.0.1", port: at.port }] },
    addresses: podOrLoopbackAddresses(),
  };
  return {
    cluster: { ...new FakeCluster("old").open(), access },
    cuts: () => filters / 2,
    [Symbol.asyncDispose]: () => new Promise<void>((resolve) => void server.close(() => resolve())),
  };
}

test("clients are ended once the network has had time to keep them out", async () => {
  await using member = await memberWithClient(150);
  await disconnectClients(member.cluster, "Gone", times);
  expect(member.cuts()).toBe(1);
});

test("a network that lets them in again is no reason to save what they write meanwhile, unless there is no other chance", async () => {
  await using member = await memberWithClient(60_000);
  await expect(disconnectClients(member.cluster, "Gone", times)).rejects.toMatchObject({ reason: "ClientsConnected" });
  await disconnectClients(member.cluster, "Any", times);
  expect(member.cuts()).toBe(2);
});
