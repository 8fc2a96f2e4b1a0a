import { rmSync } from "node:fs";
import { join } from "node:path";
import { addresses, clusterId, nodePlans, stateDirectory } from "./paths.ts";
import { killMarked, withOwnerMarker } from "./processes.ts";
import { type RunOptions, run, succeeds } from "./run.ts";

/**
 * A simulated machine outside the cluster network. It has routes only to the first node's address and to load
 * balancers.
 */
export interface OutsideHost {
  /**
   * Its source address. Pods see this address behind a Service with `externalTrafficPolicy: Local`, and a node's
   * address otherwise.
   */
  readonly address: string;
  /**
   * Returns a command line that runs a program on the outside host, with the local file system. `down` kills such
   * programs.
   */
  enter(argv: readonly string[]): string[];
  /**
   * Runs a program on the outside host to completion.
   * @returns its output
   * @throws CommandFailed
   */
  run(argv: readonly string[], options?: RunOptions): Promise<string>;
}

const namespace = `${clusterId}-outside`;
const namespaceFile = `/run/netns/${namespace}`;
const owner = join(stateDirectory, "outside");
const links = { node: "to-outside", host: "to-node1" };
const onNode = ["ip", "-n", nodePlans[0].id];
const onHost = ["ip", "-n", namespace];

/**
 * Creates the outside host if it does not exist.
 * @throws CommandFailed while the cluster is down
 */
export async function outsideHost(): Promise<OutsideHost> {
  if (!(await succeeds([...onHost, "link", "show", links.host]))) await makeLink();
  const address = addresses.outsideHost;
  await run([...onNode, "link", "set", links.node, "up"]);
  for (const link of ["lo", links.host]) await run([...onHost, "link", "set", link, "up"]);
  await run([...onHost, "addr", "replace", `${address}/32`, "dev", links.host]);
  await run([...onHost, "route", "replace", addresses.master, "dev", links.host]);
  await run([...onHost, "route", "replace", addresses.loadBalancers, "via", addresses.master]);
  await run([...onNode, "route", "replace", address, "dev", links.node, "src", addresses.master]);
  const enter = (argv: readonly string[]) => [
    "nsenter",
    `--net=${namespaceFile}`,
    "--",
    ...withOwnerMarker(owner, argv),
  ];
  return { address, enter, run: (argv, options) => run(enter(argv), options) };
}

async function makeLink(): Promise<void> {
  await removeOutsideHost();
  // Create the link first. Without a cluster this fails before a namespace can be left behind.
  await run([...onNode, "link", "add", links.node, "type", "veth", "peer", "name", links.host]);
  await run(["ip", "netns", "add", namespace]);
  await run([...onNode, "link", "set", links.host, "netns", namespace]);
}

/** Kills the outside host's programs and removes it. It is safe to call when there is no such host. */
export async function removeOutsideHost(): Promise<void> {
  await killMarked(owner);
  await succeeds([...onNode, "link", "del", links.node]);
  await succeeds(["ip", "netns", "del", namespace]);
  rmSync(namespaceFile, { force: true });
}
