import { readFileSync } from "node:fs";

/**
 * Counts the established connections from 127.0.0.1 to `port` in the kernel's TCP table. Connections between members
 * are not counted, because they come from the members' own addresses.
 */
export function countOpenConnections(port: number): number {
  const remotePort = port.toString(16).toUpperCase().padStart(4, "0");
  return readFileSync("/proc/self/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local, remote, state]) => {
      return local?.startsWith("0100007F:") && remote?.endsWith(`:${remotePort}`) && state === "01";
    }).length;
}
