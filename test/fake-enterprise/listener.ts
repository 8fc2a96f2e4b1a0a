import type { Server as HttpServer } from "node:http";
import { createServer, type Server, type Socket } from "node:net";
import { serveClient } from "./client-protocol.ts";
import { executeCommand, prepare } from "./commands.ts";
import type { Member } from "./member.ts";
import { acceptFacts, admit, handleLeaveRequest, type Pong } from "./membership.ts";
import { type PeerRequest, peerProtocolHeader, servePeer } from "./peers.ts";

/**
 * Serves all protocols on one port, as the engine does. The first three bytes of a connection identify its protocol.
 */
export async function listen(member: Member, rest: HttpServer, shutdown: () => void): Promise<Server> {
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    readProtocolHeader(socket, (header) => {
      if (header === peerProtocolHeader) {
        servePeer(socket, (request) => handlePeerRequest(member, request, shutdown));
        return;
      }
      socket.unshift(Buffer.from(header));
      if (header === "CP2") serveClient(member, socket);
      else rest.emit("connection", socket);
    });
  });
  const { host, port } = member.configuration;
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, host, resolve);
  });
  return server;
}

/** Reads exactly three bytes from the socket and passes them to the callback. */
export function readProtocolHeader(socket: Socket, then: (header: string) => void): void {
  const onReadable = () => {
    const bytes: Buffer | null = socket.read(3);
    if (bytes === null) return;
    socket.off("readable", onReadable);
    if (bytes.length < 3) return void socket.destroy();
    then(bytes.toString("latin1"));
  };
  socket.on("readable", onReadable);
}

async function handlePeerRequest(member: Member, request: PeerRequest, shutdown: () => void): Promise<unknown> {
  switch (request.kind) {
    case "hello":
      return member.hello();
    case "join":
      return admit(member, request.joiner);
    case "facts":
      return acceptFacts(member, request.facts);
    case "ping":
      return { boot: member.boot, joined: member.isJoined } satisfies Pong;
    case "leave":
      return handleLeaveRequest(member, request.uuid);
    case "prepare":
      return prepare(member, request.to);
    case "shares":
      return member.shares;
    case "command":
      return executeCommand(member, request.command);
    case "shutdown":
      return shutdown();
    default:
      return request satisfies never;
  }
}
