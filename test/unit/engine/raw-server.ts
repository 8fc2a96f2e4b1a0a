import { readFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import type { MemberAddress } from "../../../src/engine/allowed-address-policy.ts";

/** A loopback server that sends whatever raw bytes a test specifies. */
export interface RawServer extends AsyncDisposable {
  readonly address: MemberAddress;
  /** The data received so far, with one entry for each connection. */
  readonly received: readonly string[];
  /** Resolves when all connections are closed. */
  allClosed(): Promise<void>;
}

/** Starts a raw server. `onRequest` runs once for each connection, when its first bytes arrive. */
export async function serveRaw(onRequest: (socket: Socket, request: string) => void): Promise<RawServer> {
  const received: string[] = [];
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    const index = received.push("") - 1;
    open.add(socket);
    socket.on("error", () => {});
    socket.once("close", () => open.delete(socket));
    socket.once("data", () => setImmediate(() => onRequest(socket, received[index]!)));
    socket.on("data", (bytes) => {
      received[index] += bytes.toString("latin1");
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    address: { host: "127.0.0.1", port: (server.address() as AddressInfo).port },
    received,
    async allClosed() {
      while (open.size > 0) await new Promise((resolve) => setTimeout(resolve, 10));
    },
    async [Symbol.asyncDispose]() {
      for (const socket of open) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/**
 * Returns a recorded response of a real engine, or undefined if the engine closed the connection without responding.
 */
function recordedResponse(version: string, name: string): Buffer | undefined {
  const text = readFileSync(join(import.meta.dirname, "../../fixtures/engine", version, `${name}.txt`), "latin1");
  const start = text.indexOf("HTTP/1.1");
  if (start < 0) return undefined;
  const bodyAt = text.indexOf("\r\n\r\n", start) + 4;
  const length = Number(/Content-Length: (\d+)/.exec(text)?.[1] ?? 0);
  return Buffer.from(text.slice(start, bodyAt + length), "latin1");
}

/** Starts a server that sends this recorded response to every request. */
export function serveRecorded(version: string, name: string): Promise<RawServer> {
  const response = recordedResponse(version, name);
  return serveRaw((socket) => socket.end(response ?? ""));
}

export function httpReply(status: string, body: string | Buffer, headers: Record<string, string> = {}): Buffer {
  const all = { "Content-Type": "application/json", "Content-Length": String(Buffer.byteLength(body)), ...headers };
  const head = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.concat([Buffer.from(`HTTP/1.1 ${status}\r\n${head.join("")}\r\n`), Buffer.from(body)]);
}
