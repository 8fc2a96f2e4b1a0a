import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeIfChanged } from "./files.ts";
import { addresses, type NodePlan, stateDirectory } from "./paths.ts";

export type IpFamily = "IPv4" | "IPv6";

/**
 * Unique local addresses. They never leave the node's network namespace, so all clusters on a machine can use the same
 * ones.
 */
export const ipv6 = {
  node: "fd4a:e7::2",
  podRange: "fd4a:e7:1::/64",
  services: "fd4a:e7:2::/112",
  apiService: "fd4a:e7:2::1",
  all: "fd4a:e7::/32",
} as const;

const file = join(stateDirectory, "ip-families");

/**
 * Returns the IP families of nodes, pods and Services, primary first. The host always reaches the API server over IPv4.
 */
export function ipFamilies(): readonly IpFamily[] {
  return existsSync(file) ? (readFileSync(file, "utf8").split(",") as IpFamily[]) : ["IPv4"];
}

export const recordIpFamilies = (families: readonly IpFamily[]) => writeIfChanged(file, families.join(","));

export const hasIpv6 = () => ipFamilies().includes("IPv6");

/** Returns the value for each of the cluster's IP families, primary first. */
export const perFamily = <T>(values: Readonly<Record<IpFamily, T>>) => ipFamilies().map((family) => values[family]);

export const nodeAddresses = (node: NodePlan) => perFamily({ IPv4: node.address, IPv6: ipv6.node });

/** The address at which pods reach the API server and the DNS server. */
export const controlPlaneAddress = () => (ipFamilies()[0] === "IPv6" ? ipv6.node : addresses.master);
