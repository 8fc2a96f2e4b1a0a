import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { ensureBridgeFiltering } from "./bridge-filtering.ts";
import { hasIpv6, ipv6 } from "./ip-families.ts";
import { addresses, clusterId, isWorker, type NodePlan, nodePlans, type WorkerPlan } from "./paths.ts";
import { run, succeeds } from "./run.ts";

/** The names of the two ends of the veth pair between the host and the first node. */
const links = { host: `${clusterId}0`, node: `${clusterId}1` };
/** Returns the name of the first node's end of its link to a worker node. */
export const linkTo = (node: WorkerPlan) => `to-node${node.index}`;
const uplink = "to-node1";
const firstNode = nodePlans[0];

const ip = (...args: string[]) => run(["ip", ...args]);
const ipInNode = (node: NodePlan, ...args: string[]) => run(["ip", "-n", node.id, ...args]);
const namespaceFile = (node: NodePlan) => `/run/netns/${node.id}`;

/**
 * Creates the node's network namespace. It is connected only to the host or to the first node, and has no default
 * route.
 */
export async function makeNetwork(node: NodePlan): Promise<void> {
  await ensureBridgeFiltering();
  if (!(await hasNetwork(node))) {
    // After a reboot, the namespace's name may remain as an empty file.
    rmSync(namespaceFile(node), { force: true });
    await ip("netns", "add", node.id);
  }
  await ipInNode(node, "link", "set", "lo", "up");
  if (isWorker(node)) await linkToFirst(node);
  else await linkToHost(node);
  await configureNamespace(node);
  if (hasIpv6()) await addIpv6(node);
}

/** Adds the IPv6 address on a link without a peer, so that no IPv6 packet reaches the host. */
async function addIpv6(node: NodePlan): Promise<void> {
  const link = "ipv6";
  if (!(await succeeds(["ip", "-n", node.id, "link", "show", link])))
    await ipInNode(node, "link", "add", link, "type", "bridge");
  await ipInNode(node, "link", "set", link, "up");
  await ipInNode(node, "addr", "replace", `${ipv6.node}/128`, "dev", link, "nodad");
  await ipInNode(node, "route", "replace", ipv6.services, "dev", link);
}

/** Whether the node's network namespace exists and can be entered. */
export async function hasNetwork(node: NodePlan): Promise<boolean> {
  return existsSync(namespaceFile(node)) && (await succeeds(["ip", "-n", node.id, "link", "show", "lo"]));
}

async function linkToHost(node: NodePlan): Promise<void> {
  if (!(await succeeds(["ip", "link", "show", links.host]))) {
    await ip("link", "add", links.host, "type", "veth", "peer", "name", links.node, "netns", node.id);
  }
  await ip("addr", "replace", `${addresses.host}/30`, "dev", links.host);
  await ip("link", "set", links.host, "up");
  await ipInNode(node, "addr", "replace", `${node.address}/30`, "dev", links.node);
  await ipInNode(node, "link", "set", links.node, "up");
  // Connecting to a Service address requires some route, or it fails before kube-proxy can rewrite the address.
  await ipInNode(node, "route", "replace", addresses.services, "dev", links.node, "src", node.address);
  for (const range of [addresses.services, addresses.pods, addresses.nodeLinks]) {
    await ip("route", "replace", range, "via", node.address);
  }
  // While parts of the cluster are down, these routes keep traffic for it from leaving through the host's default
  // route.
  for (const range of guardedRanges) await ip("route", "replace", "unreachable", range, "metric", "4000");
}

const guardedRanges = [addresses.services, addresses.pods, addresses.nodes];

async function linkToFirst(node: WorkerPlan): Promise<void> {
  if (!(await succeeds(["ip", "-n", firstNode.id, "link", "show", linkTo(node)]))) {
    await ipInNode(firstNode, "link", "add", linkTo(node), "type", "veth", "peer", "name", uplink, "netns", node.id);
  }
  await ipInNode(firstNode, "addr", "replace", `${node.gateway}/30`, "dev", linkTo(node));
  await ipInNode(firstNode, "link", "set", linkTo(node), "up");
  await ipInNode(node, "addr", "replace", `${node.address}/30`, "dev", uplink);
  await ipInNode(node, "link", "set", uplink, "up");
  await ipInNode(firstNode, "route", "replace", node.podRange, "via", node.address);
  for (const range of [addresses.nodes, addresses.pods]) {
    await ipInNode(node, "route", "replace", range, "via", node.gateway);
  }
  // Without this route, the two nodes would bounce these packets back and forth until the first pod creates the bridge.
  await ipInNode(node, "route", "replace", "unreachable", node.podRange, "metric", "4000");
  await ipInNode(node, "route", "replace", addresses.services, "dev", uplink, "src", node.address);
}

/**
 * Enables forwarding between pods and the filtering of bridged packets in the node's namespace, and writes its
 * resolv.conf.
 */
async function configureNamespace(node: NodePlan): Promise<void> {
  const ipv6Settings = hasIpv6() ? ["net/ipv6/conf/all/forwarding", "net/bridge/bridge-nf-call-ip6tables"] : [];
  for (const setting of ["net/ipv4/ip_forward", "net/bridge/bridge-nf-call-iptables", ...ipv6Settings]) {
    await run(["ip", "netns", "exec", node.id, "sh", "-c", `echo 1 > /proc/sys/${setting}`]);
  }
  mkdirSync(`/etc/netns/${node.id}`, { recursive: true });
  writeFileSync(
    `/etc/netns/${node.id}/resolv.conf`,
    `nameserver ${addresses.master}\nsearch default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n`,
  );
}

/** Removes the namespace with its rules and links, and the host's routes to it. */
export async function removeNetwork(node: NodePlan): Promise<void> {
  if (!isWorker(node)) {
    for (const range of guardedRanges) await succeeds(["ip", "route", "del", "unreachable", range, "metric", "4000"]);
    // Deleting the link also removes the other routes.
    await succeeds(["ip", "link", "del", links.host]);
  } else {
    await succeeds(["ip", "-n", firstNode.id, "link", "del", linkTo(node)]);
  }
  if (await hasNetwork(node)) await ip("netns", "del", node.id);
  rmSync(namespaceFile(node), { force: true });
  rmSync(`/etc/netns/${node.id}`, { recursive: true, force: true });
  await succeeds(["rmdir", "/etc/netns"]);
}
