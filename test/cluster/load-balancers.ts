import type { V1Service } from "@kubernetes/client-node";
import { connect } from "./kube-watch.ts";
import { withLock } from "./lock.ts";
import { addresses, adminKubeconfig, clusterId } from "./paths.ts";

const pool = Array.from({ length: 126 }, (_, index) => addresses.loadBalancers.replace("128/25", String(129 + index)));

const ingressAddress = (service: V1Service) => service.status?.loadBalancer?.ingress?.[0]?.ip;

/**
 * Writes a free address into the status of a LoadBalancer Service, as a cloud controller would. kube-proxy then serves
 * that address to pods and to the outside host. A Service that already has an address keeps it.
 * @returns the address
 * @throws ApiError if the Service does not exist or has another type
 */
export function provisionLoadBalancer(namespace: string, name: string): Promise<string> {
  return withLock(`${clusterId}-load-balancers`, async () => {
    const api = connect(adminKubeconfig);
    const path = `/api/v1/namespaces/${namespace}/services/${name}`;
    const existing = ingressAddress((await api.request("GET", path)) as V1Service);
    if (existing !== undefined) return existing;
    const { items } = (await api.request("GET", "/api/v1/services")) as { items: V1Service[] };
    const taken = new Set(items.map(ingressAddress));
    const ip = pool.find((address) => !taken.has(address));
    if (ip === undefined) throw new Error(`no address of ${addresses.loadBalancers} is free for ${namespace}/${name}`);
    const status = { loadBalancer: { ingress: [{ ip, ipMode: "VIP" }] } };
    await api.request("PATCH", `${path}/status`, { status }, "application/merge-patch+json");
    return ip;
  });
}
