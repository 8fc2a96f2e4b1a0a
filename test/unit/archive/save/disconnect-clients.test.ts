import { createServer, type Socket } from "node:net";
import { expect, test } from "vitest";
import { disconnectClients } from "../../../../src/archive/save/disconnect-clients.ts";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { authenticationReply, sendReply, serveProtocol } from "../../engine/fake-member.ts";
import { httpReply } from "../../engine/raw-server.ts";
import { FakeCluster } from "../fake-cluster.ts";

const times = { closing: 300, reconnectMillis: 50, pollMillis: 2 };

/**
 * Starts a member with one client that reconnects after every disconnect until the network blocks it.
 * @param closesAfter milliseconds until the network blocks new connections; established ones stay open
 */
async function memberWithClient(closesAfter: number) {
  const closesAt = performance.now() + closesAfter;
  let clients = 1;
  let filters = 0;
  const filter = () => {
    filters += 1;
    if (filters % 2 === 1) clients = performance.now() < closesAt ? 1 : 0;
  };
  const onRequest = (socket: Socket, first: Buffer) => {
    if (first.toString("latin1").startsWith("GET")) {
      return void socket.end(httpReply("200 OK", JSON.stringify({ connectionCount: 2 + clients })));
    }
    serveProtocol(socket, (request) => {
      // The client filter is set twice: first to allow only the listed clients, then to allow all again.
      if (request.type === 0x200d00) filter();
      sendReply(socket, request, request.type === 0x000100 ? authenticationReply("5.7.0") : {});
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
    clusterName: "orders",
    members: [{ host: "127.0.0.1", port: at.port }],
    addresses: podOrLoopbackAddresses(),
  };
  return {
    cluster: { ...new FakeCluster("old").open(), access },
    cuts: () => filters / 2,
    [Symbol.asyncDispose]: () => new Promise<void>((resolve) => void server.close(() => resolve())),
  };
}

test("disconnects clients after the network has had time to block them", async () => {
  await using member = await memberWithClient(150);
  await disconnectClients(member.cluster, "Gone", times);
  expect(member.cuts()).toBe(1);
});

test("refuses the save when clients reconnect, unless connected clients are tolerated", async () => {
  await using member = await memberWithClient(60_000);
  await expect(disconnectClients(member.cluster, "Gone", times)).rejects.toMatchObject({
    reason: "ClientsConnected",
    remedy: "stop these clients",
  });
  await disconnectClients(member.cluster, "Any", times);
  expect(member.cuts()).toBe(2);
});
