import { existsSync, mkdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { nodeProcesses } from "./holder.ts";
import { hasNetwork } from "./network.ts";
import { clusterId, nodePlans, stateDirectory } from "./paths.ts";

/**
 * The names of network namespaces, links and cgroups are global to the machine. A file in this directory records which
 * cluster owns them.
 */
const directory = "/run/jet-operator";
const file = join(directory, clusterId);

/** Returns the state directory of the cluster that owns the machine-wide names, or undefined if there is none. */
function currentOwner(): string | undefined {
  return existsSync(file) ? readFileSync(file, "utf8").trim() : undefined;
}

/**
 * Reserves the machine-wide names for the cluster of this cache directory. Call it before creating anything with those
 * names.
 * @throws Error if another cluster or program uses them
 */
export async function reserveNames(): Promise<void> {
  const other = currentOwner();
  if (other === stateDirectory) return;
  const inUse = !ownsNames() && (await Promise.all(nodePlans.map(hasNetwork))).includes(true);
  if (other !== undefined && inUse) {
    throw new Error(
      `a cluster with its state in ${other} runs on this machine: ` +
        `end it first, with \`npm run cluster -- down\` as the user and with the XDG_CACHE_HOME that started it`,
    );
  }
  if (inUse)
    throw new Error(`the network namespace ${clusterId} exists and was not made by this program: remove it first`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, `${stateDirectory}\n`);
}

/** Whether this cluster owns the machine-wide names, and may therefore remove the resources that have them. */
export function ownsNames(): boolean {
  return (
    currentOwner() === stateDirectory || nodePlans.some((node) => nodeProcesses(node).running("holder") !== undefined)
  );
}

export function releaseNames(): void {
  rmSync(file, { force: true });
  try {
    rmdirSync(directory);
  } catch {
    // The directory still contains the reservation of another cluster.
  }
}

/** Whether the machine has rebooted since the cluster was started, in which case its data may be incomplete. */
export function machineRestarted(): boolean {
  return nodePlans.some((node) => nodeProcesses(node).outlivedByMachine());
}
