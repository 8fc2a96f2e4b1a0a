import { Resolver } from "node:dns/promises";
import { rmSync, statSync } from "node:fs";
import { ensureImage } from "../images/images.ts";
import { applyAddons } from "./addons.ts";
import { ensureBinaries, type Progress } from "./binaries.ts";
import { makeCertificates } from "./certificates.ts";
import { machineRestarted, reserveNames } from "./claim.ts";
import { type ComponentWait, componentNames, restartComponent, startComponents, waitFor } from "./components.ts";
import { queryRuntimeVersion } from "./container-runtime.ts";
import { writeControlPlaneFiles } from "./control-plane.ts";
import { makeCgroups, mountsAreComplete, nodeProcesses, startHolder } from "./holder.ts";
import { type IpFamily, ipFamilies, recordIpFamilies } from "./ip-families.ts";
import { connect, type KubeApi } from "./kube-watch.ts";
import { hasNetwork, makeNetwork } from "./network.ts";
import { writeNodeFiles } from "./node.ts";
import { importImageInto } from "./node-images.ts";
import { addresses, adminKubeconfig, type NodePlan, nodePlans, stateDirectory } from "./paths.ts";
import { ensurePackages, requirePrerequisites } from "./prerequisites.ts";
import { removeClusterResources } from "./tear-down.ts";
import { className } from "./volumes.ts";

const [firstNode] = nodePlans;

/**
 * Starts every component that is not running yet.
 * @throws Error that names the missing prerequisite or the component that failed to start
 */
export async function bringUp(
  nodes: readonly NodePlan[],
  families: readonly IpFamily[],
  progress: Progress,
): Promise<void> {
  await requirePrerequisites();
  await Promise.all([ensurePackages(progress), ensureBinaries(["kubernetes", "etcd", "coredns"], progress)]);
  const pause = await ensureImage("pause", progress);
  await reserveNames();
  await cleanUpPreviousRun(progress);
  recordIpFamilies(families);
  await makeCertificates();
  writeControlPlaneFiles();
  for (const node of nodes) writeNodeFiles(node);
  await createNodeSandbox(firstNode);
  const api = await startApi(progress);
  for (const node of nodes) await startNode(node, pause.tar, api, progress);
  await deleteOtherNodes(nodes, api);
  await waitForServices(api, progress);
}

/**
 * Deletes the Node objects of an earlier run that are no longer needed, so that their pods move to the remaining nodes.
 */
async function deleteOtherNodes(nodes: readonly NodePlan[], api: KubeApi): Promise<void> {
  const { items } = (await api.request("GET", "/api/v1/nodes")) as { items: { metadata: { name: string } }[] };
  for (const { metadata } of items) {
    if (!nodes.some(({ name }) => name === metadata.name))
      await api.request("DELETE", `/api/v1/nodes/${metadata.name}`);
  }
}

/** Removes what an unclean shutdown left behind, unless all of it is still usable. */
async function cleanUpPreviousRun(progress: Progress): Promise<void> {
  if (machineRestarted()) {
    progress("the machine was restarted while the cluster ran: starting from nothing");
    await removeClusterResources(progress);
    rmSync(stateDirectory, { recursive: true, force: true });
    return;
  }
  for (const node of nodePlans) {
    const processes = nodeProcesses(node);
    if (await isNodeSandboxIntact(node)) continue;
    if (processes.names().length === 0 && !(await hasNetwork(node))) continue;
    progress(`${node.name} ended uncleanly: clearing what is left of it`);
    await removeClusterResources(progress);
    return;
  }
}

/**
 * Whether the node's holder process has all its mounts and runs in the network namespace that is named after the node.
 */
async function isNodeSandboxIntact(node: NodePlan): Promise<boolean> {
  const holder = nodeProcesses(node).running("holder");
  if (!holder || !mountsAreComplete(holder) || !(await hasNetwork(node))) return false;
  return statSync(`/proc/${holder.pid}/ns/net`).ino === statSync(`/run/netns/${node.id}`).ino;
}

async function createNodeSandbox(node: NodePlan): Promise<void> {
  await makeNetwork(node);
  makeCgroups(node);
  await startHolder(node);
}

async function startApi(progress: Progress): Promise<KubeApi> {
  const isNew = !nodeProcesses(firstNode).running("kube-apiserver");
  if (isNew) progress("starting etcd, the API server and containerd");
  startComponents(firstNode, ["etcd", "kube-apiserver", "containerd"]);
  const api = connect(adminKubeconfig);
  await waitFor(
    { what: "the API server", node: firstNode, components: ["etcd", "kube-apiserver"], progress },
    async () => ((await api.request("GET", "/readyz")) === "ok" ? true : undefined),
  );
  if (isNew) progress("the API server answers; starting the rest");
  await applyAddons(api);
  startComponents(firstNode, ["kube-controller-manager", "kube-scheduler", "coredns", "provisioner"]);
  return api;
}

async function startNode(node: NodePlan, pauseTar: string, api: KubeApi, progress: Progress): Promise<void> {
  if (node.index > 1) await createNodeSandbox(node);
  startComponents(node, ["containerd"]);
  await waitForRuntime(node, progress);
  await importImageInto(node, pauseTar);
  const began = nodeProcesses(node).running("kubelet") ? 0 : Date.now();
  startComponents(node, componentNames(node));
  const waiting: ComponentWait = {
    what: `node ${node.name} to be Ready`,
    node,
    components: componentNames(node),
    progress,
  };
  await waitFor(waiting, () => nodeReady(api, node, began));
  if (began > 0) progress(`node ${node.name} is Ready`);
}

/** Restarts containerd and the kubelet, as a node upgrade does. Pods keep running. */
export async function restartDaemons(node: NodePlan = firstNode, progress: Progress = () => {}): Promise<void> {
  await restartComponent("containerd", node);
  await waitForRuntime(node, progress);
  const began = Date.now();
  await restartComponent("kubelet", node);
  const waiting = {
    what: `node ${node.name} to be Ready again`,
    node,
    components: ["containerd", "kubelet"],
    progress,
  };
  await waitFor(waiting, () => nodeReady(connect(adminKubeconfig), node, began));
}

async function waitForRuntime(node: NodePlan, progress: Progress): Promise<void> {
  const holder = nodeProcesses(node).running("holder");
  if (!holder) throw new Error(`${node.name} has no holder process`);
  await waitFor({ what: "containerd", node, components: ["containerd"], progress }, () => queryRuntimeVersion(holder));
}

interface NodeObject {
  readonly status: { readonly conditions?: readonly { type: string; status: string; lastHeartbeatTime: string }[] };
}

/** Whether the kubelet reported Ready after `sinceMillis`. An older report may date from before the last shutdown. */
async function nodeReady(api: KubeApi, node: NodePlan, sinceMillis: number): Promise<true | undefined> {
  const { status } = (await api.request("GET", `/api/v1/nodes/${node.name}`)) as NodeObject;
  const ready = status.conditions?.find(({ type }) => type === "Ready");
  // API timestamps have a resolution of one second.
  const isNew = ready !== undefined && Date.parse(ready.lastHeartbeatTime) >= sinceMillis - 1_000;
  return isNew && ready.status === "True" ? true : undefined;
}

/**
 * Waits for what pods need in addition to a node: cluster DNS, storage, and the ServiceAccount of the namespace
 * `default`.
 */
async function waitForServices(api: KubeApi, progress: Progress): Promise<void> {
  const resolver = new Resolver({ timeout: 1_000, tries: 1 });
  resolver.setServers([addresses.master]);
  const wait = (what: string, probe: () => Promise<unknown>) =>
    waitFor({ what, node: firstNode, components: componentNames(firstNode), progress }, probe);
  const record = ipFamilies()[0] === "IPv6" ? "AAAA" : "A";
  await wait("cluster DNS", () => resolver.resolve("kubernetes.default.svc.cluster.local", record));
  await wait("storage", () => api.request("GET", `/apis/storage.k8s.io/v1/storageclasses/${className}`));
  await wait("service accounts", () => api.request("GET", "/api/v1/namespaces/default/serviceaccounts/default"));
}
