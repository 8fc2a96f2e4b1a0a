/**
 * An open TLS connection takes six times the memory of a plain one, so the pools share a limit on them. The members
 * beyond it get a new connection for each request.
 */

import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";

const kept = new Set<Socket>();
let limit = () => Number.POSITIVE_INFINITY;

export function limitKeptTlsConnections(currentLimit: () => number): void {
  limit = currentLimit;
}

export const hasRoomForTls = (): boolean => kept.size < limit();

/**
 * Counts the connection until it closes. Ask again from time to time, because the limit can fall.
 * @returns false if the caller must close it
 */
export function mayStayOpen(socket: Socket): boolean {
  if (!(socket instanceof TLSSocket) || socket.destroyed) return true;
  const wasKept = kept.delete(socket);
  if (!hasRoomForTls()) return false;
  kept.add(socket);
  if (!wasKept) socket.once("close", () => kept.delete(socket));
  return true;
}
