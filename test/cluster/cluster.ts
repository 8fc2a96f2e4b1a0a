import { rmSync } from "node:fs";
import { resolve } from "node:path";
import type { Progress } from "./binaries.ts";
import { bringUp } from "./bring-up.ts";
import { componentNames } from "./components.ts";
import { binary } from "./control-plane.ts";
import { enterNamespaces, nodeProcesses } from "./holder.ts";
import { type IpFamily, ipFamilies } from "./ip-families.ts";
import { withLock } from "./lock.ts";
import { importImageInto } from "./node-images.ts";
import { adminKubeconfig, clusterId, type NodePlan, nodePlans, stateDirectory } from "./paths.ts";
import { run } from "./run.ts";
import { tearDown } from "./tear-down.ts";

export interface UpOptions {
  /**
   * The number of nodes, 1 by default. Additional nodes that are already running are kept. The nodes are in zones a, b
   * and c.
   */
  readonly nodes?: NodePlan["index"];
  /**
   * The IP families, primary first. The default is IPv4 only. IPv6 requires a single node. An existing cluster with
   * other families is purged first.
   */
  readonly ipFamilies?: readonly IpFamily[];
}

const lockName = `${clusterId}-cluster`;

/**
 * Starts the cluster, or the components that are not running, and keeps the state of the previous run. Takes less than
 * a second if the cluster is already up.
 */
export async function up(options: UpOptions, progress: Progress): Promise<void> {
  const { nodes = 1, ipFamilies: families = ["IPv4"] } = options;
  if (nodes > 1 && families.includes("IPv6")) throw new Error(`nodes is ${nodes}; with IPv6 only 1 is accepted`);
  if (String(families) !== String(ipFamilies())) await down({ purge: true }, progress);
  await withLock(lockName, async () => {
    const wanted = nodePlans.filter((node) => node.index <= nodes || wasStarted(node));
    await bringUp(wanted, families, progress);
  });
}

/** A node that was running when the cluster shut down uncleanly is started again with it. */
const wasStarted = (node: NodePlan) => nodeProcesses(node).names().length > 0;

export interface DownOptions {
  /** Also removes the state: certificates, etcd data, volumes and imported images. */
  readonly purge?: boolean;
}

/** Stops the cluster and removes everything that it created on this machine outside its state directory. */
export async function down(options: DownOptions, progress: Progress): Promise<void> {
  await withLock(lockName, async () => {
    await tearDown(progress);
    if (options.purge) rmSync(stateDirectory, { recursive: true, force: true });
  });
}

export interface ComponentStatus {
  readonly node: string;
  readonly component: string;
  readonly pid: number | undefined;
}

/** Lists the expected components and whether each is running. Additional nodes are listed only if they were started. */
export function status(): ComponentStatus[] {
  const nodes = nodePlans.filter((node) => node.index === 1 || wasStarted(node));
  return nodes.flatMap((node) =>
    ["holder", ...componentNames(node)].map((component) => ({
      node: node.name,
      component,
      pid: nodeProcesses(node).running(component)?.pid,
    })),
  );
}

const runningNodes = () => nodePlans.filter((node) => nodeProcesses(node).running("holder"));

/** Gives tests access to the cluster. The functions throw an Error while the cluster is down. */
export const clusterHost = {
  kubeconfigPath: adminKubeconfig,

  /** Imports the image from a tar file into every node, under the name recorded in the file. */
  async importImage(tar: string): Promise<void> {
    const nodes = runningNodes();
    if (nodes.length === 0) throw new Error("the cluster is down: no image can be imported");
    for (const node of nodes) await importImageInto(node, resolve(tar));
  },

  /**
   * Runs the cluster's kubectl as administrator.
   * @returns its output
   * @throws CommandFailed
   */
  async kubectl(
    args: readonly string[],
    options: { readonly input?: string; readonly timeoutMillis?: number } = {},
  ): Promise<string> {
    const argv = [binary("kubectl"), "--kubeconfig", adminKubeconfig, ...args];
    try {
      return await run(argv, options);
    } catch (error) {
      // On a busy machine, kubectl can time out while fetching the schema from a new API server. Nothing has been sent
      // at that point, so a retry is safe.
      if (!/error validating data: Get .*Client\.Timeout exceeded/.test(String(error))) throw error;
      return await run(argv, options);
    }
  },

  /** Returns a command line that runs a program in a node's network and mount namespaces. Paths must be absolute. */
  enter(argv: readonly string[], node: NodePlan = nodePlans[0]): string[] {
    const holder = nodeProcesses(node).running("holder");
    if (!holder) throw new Error(`${node.name} does not run`);
    return enterNamespaces(holder, ...argv);
  },
} as const;
