/** Tells the engine clients which addresses belong to members with TLS, and gives them the operator's certificate. */

import type { V1Pod } from "@kubernetes/client-node";
import { annotation, label, port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { ClientTls, TlsLookup } from "../../../engine/open-connection.ts";
import type { Informer } from "../../../kube/cache/informer.ts";
import type { IndexFunction } from "../../../kube/cache/store.ts";
import { objectKey } from "../../../kube/resource-types.ts";
import { canonicalAddress, memberAddress } from "../../core/model/pods/ip-families.ts";
import type { WorkOwner } from "../observe/background-work-abort-signal.ts";

export interface OperatorCredentials {
  readonly lookUp: TlsLookup;
  set(cluster: WorkOwner, tls: ClientTls): void;
  /** Names the addresses that get the cluster's certificate even if no pod has them. It needs `set` first. */
  expectMembers(cluster: WorkOwner, addresses: readonly string[]): void;
}

interface Entry {
  readonly tls: ClientTls;
  readonly lifetime: AbortSignal;
  addresses?: readonly string[];
}

/** Like the choice of TLS for each connection, this belongs to the process, whose controllers share it. */
const byCluster = new Map<string, Entry>();

/** False from the operator's start until its first reconcile of that cluster, and always without TLS. */
export const hasOperatorCertificate = (clusterKey: string) => byCluster.has(clusterKey);

/** The operator still asks the members of a deleted cluster to leave. */
const lingerMillis = 60_000;

const byMemberAddress: IndexFunction = (pod) =>
  pod.metadata.labels?.[label.cluster] === undefined ? undefined : memberAddress(pod as object as V1Pod);

export function createOperatorCredentials(pods: Pick<Informer<V1Pod>, "byIndex">): OperatorCredentials {
  let trustingNobody: ClientTls | undefined;
  return {
    lookUp({ host, port: number }) {
      if (number !== port.member) return undefined;
      const address = canonicalAddress(host);
      // A pod that has ended can still list an address that belongs to a newer one.
      const [pod] = pods
        .byIndex(byMemberAddress, address)
        .toSorted((a, b) => String(b.metadata.creationTimestamp).localeCompare(String(a.metadata.creationTimestamp)));
      if (!pod) return byCluster.values().find(({ addresses }) => addresses?.includes(address))?.tls;
      if (pod.metadata.annotations?.[annotation.tls] === undefined) return undefined;
      // Until the cluster has been reconciled, a connection must fail instead of using plain text.
      trustingNobody ??= { ca: [], servername: "unknown.invalid" };
      return (
        byCluster.get(objectKey(pod.metadata.namespace, pod.metadata.labels?.[label.cluster] ?? ""))?.tls ??
        trustingNobody
      );
    },
    set({ key, lifetime }, tls) {
      const forget = () => byCluster.get(key)?.lifetime === lifetime && byCluster.delete(key);
      if (byCluster.get(key)?.lifetime !== lifetime)
        lifetime.addEventListener("abort", () => setTimeout(forget, lingerMillis).unref(), { once: true });
      byCluster.set(key, { tls, lifetime });
    },
    expectMembers({ key }, addresses) {
      const entry = byCluster.get(key);
      if (entry) entry.addresses = [...new Set(addresses.map(canonicalAddress))];
    },
  };
}
