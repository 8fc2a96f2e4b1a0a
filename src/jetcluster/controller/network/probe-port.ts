/** Asks a port of a pod for an answer, and finds out whether a NetworkPolicy could explain one. */

import { hostname } from "node:os";
import type { V1Job, V1NetworkPolicy, V1Pod } from "@kubernetes/client-node";
import { label, managedBy } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { type AddressPolicy, type MemberAddress, podAddressPolicy } from "../../../engine/allowed-address-policy.ts";
import { exchange } from "../../../engine/rest/send-one-http-request.ts";
import type { Informer } from "../../../kube/cache/informer.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import { resources } from "../../../kube/resource-types.ts";
import type { OperatorSettings } from "../../core/desired/desired-state-inputs.ts";
import { type LivePolicy, mayAdmitOperator, type ProbeTarget } from "../../core/model/network/policy-evidence.ts";

/** Never throws. */
export type PortProbe = (address: MemberAddress, signal: AbortSignal) => Promise<"Answered" | "NoAnswer">;

export interface NetworkTestDependencies {
  readonly client: KubeClient;
  readonly caches: {
    readonly pods: Pick<Informer<V1Pod>, "get" | "ownedBy">;
    readonly jobs: Pick<Informer<V1Job>, "get">;
    readonly networkPolicies: Pick<Informer<V1NetworkPolicy>, "get">;
  };
  readonly settings: OperatorSettings;
  readonly probe: PortProbe;
  /** Returns monotonic time in milliseconds. */
  readonly elapsed: () => number;
  readonly onError: (key: string, error: unknown) => void;
}

/** A new cluster waits this long where packets are dropped, also if a proxy has accepted the connection. */
const limits = { connectMillis: 2_000, totalMillis: 4_000, bodyBytes: 4_096, headerBytes: 4_096 };

/**
 * Only a successful response counts. A mesh's proxy accepts every connection and may send an error of its own, and a
 * plugin that rejects packets looks like a pod that refuses them. On this path, the engine's exporter collects no metrics.
 */
export function createPortProbe(addresses: AddressPolicy = podAddressPolicy()): PortProbe {
  return async (address, signal) => {
    if (addresses.refusal(address)) return "NoAnswer";
    const reply = await exchange(address, { method: "GET", path: "/-/healthy" }, limits, signal);
    return reply.known && reply.value.status === 200 ? "Answered" : "NoAnswer";
  };
}

/**
 * NetworkPolicies may exempt connections from a node or from outside Kubernetes, so only an operator in the pod network
 * can test them. Only there does a process have its pod's name as its host name.
 */
export function isInPodNetwork(podName: string): boolean {
  return hostname() === podName.slice(0, 63);
}

/**
 * Whether an answer from the target proves that its policy is not enforced.
 * @throws an error of the API server
 */
export async function isAnswerUnexplained(
  deps: NetworkTestDependencies,
  target: ProbeTarget & { readonly policy: string },
  signal: AbortSignal,
): Promise<boolean> {
  const { caches, settings } = deps;
  const namespace = target.pod.metadata?.namespace;
  const own = caches.networkPolicies.get(namespace, target.policy) as LivePolicy | undefined;
  if (!own || mayAdmitOperator([own], target, settings.operator)) return false;
  return !mayAdmitOperator(await listUserPolicies(deps, namespace, signal), target, settings.operator);
}

/** @throws an error of the API server */
export async function listUserPolicies(
  { client }: NetworkTestDependencies,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<readonly LivePolicy[]> {
  const query = { namespace, labelSelector: `${label.managedBy}!=${managedBy}` };
  return (await client.list<LivePolicy>(resources.networkPolicies, query, { signal })).items;
}
