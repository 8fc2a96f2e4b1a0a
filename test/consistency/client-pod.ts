/**
 * Gives workload clients the network of an idle pod. NetworkPolicies and network faults then treat them as that pod,
 * and they need no image.
 */

import type { V1Service } from "@kubernetes/client-node";
import { port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../cluster/cluster.ts";
import { until } from "../cluster/run.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { type EnginePod, engineProcesses } from "../e2e/support/members/member-processes.ts";
import { ensureImage } from "../images/images.ts";
import { type ClientOptions, languages, startWorkloadClient, type WorkloadClient } from "./clients.ts";

export interface ClientPod {
  /** The address by which a network fault selects the pod's clients. */
  readonly address: string;
  /** Starts a client that connects through the cluster's Service, unless the options have other addresses. */
  startClient(options: Pick<ClientOptions, "language"> & Partial<ClientOptions>): Promise<WorkloadClient>;
}

interface PodMetadata {
  readonly name: string;
  /** The default is the cluster's namespace. */
  readonly namespace?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Creates the pod unless it exists. It ends with its namespace. */
export async function startClientPod(cluster: TestedCluster, metadata: PodMetadata): Promise<ClientPod> {
  const { name, namespace = cluster.namespace } = metadata;
  const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
  const image = await ensureImage("pause", console.log);
  await clusterHost.importImage(image.tar);
  const manifest = { apiVersion: "v1", kind: "Pod", metadata, spec: idlePodSpec(image.reference) };
  const applyAndFind = async () => {
    const applied = cluster.api.request("PATCH", `${path}?fieldManager=test`, manifest, "application/apply-patch+yaml");
    const pod = (await applied) as EnginePod & { status: { podIP?: string } };
    const [pid] = engineProcesses([pod]) ?? [];
    return pid && pod.status.podIP ? { pid, address: pod.status.podIP } : undefined;
  };
  const { pid, address } = await until(`the pod ${name}`, applyAndFind, { timeoutMillis: 180_000, everyMillis: 1_000 });
  return {
    address,
    async startClient(options) {
      const service = (await cluster.api.request("GET", cluster.at("services", cluster.name))) as V1Service;
      return await startWorkloadClient({
        name: `${name}-${options.language}`,
        clusterName: cluster.name,
        addresses: [`${service.spec?.clusterIP}:${port.member}`],
        enter: (argv) => ["nsenter", `--net=/proc/${pid}/ns/net`, "--", ...argv],
        ...options,
      });
    },
  };
}

/** A Java and a Node client in each of two pods. Disposing ends the clients. */
export interface ClientSides extends Disposable {
  readonly clients: readonly WorkloadClient[];
  /** The address of the pod that a fault may isolate together with its victim. */
  readonly victimClients: string;
  readonly otherClients: string;
}

export async function startClientSides(
  cluster: TestedCluster,
  labels: Readonly<Record<string, string>>,
): Promise<ClientSides> {
  const other = await startClientPod(cluster, { name: "other-side", labels });
  const victim = await startClientPod(cluster, { name: "victim-side", labels });
  using stack = new DisposableStack();
  const clients: WorkloadClient[] = [];
  for (const pod of [other, victim]) {
    for (const language of languages) clients.push(stack.use(await pod.startClient({ language })));
  }
  const started = stack.move();
  return {
    clients,
    victimClients: victim.address,
    otherClients: other.address,
    [Symbol.dispose]: () => started.dispose(),
  };
}

function idlePodSpec(image: string) {
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  return {
    // `engineProcesses` selects a pod's container by this name.
    containers: [{ name: "engine", image, securityContext }],
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 0,
    securityContext: { runAsNonRoot: true, runAsUser: 10001, seccompProfile: { type: "RuntimeDefault" } },
  };
}
