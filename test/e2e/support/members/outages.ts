import { setTimeout as sleep } from "node:timers/promises";
import { label, port } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { healNetwork, splitNetwork } from "../../../cluster/network-split.ts";
import type { TestedCluster } from "./jet-clusters.ts";

/** Returns the members of a ready cluster of three, with the master first. */
export async function masterAndOthers(cluster: TestedCluster) {
  const members = ((await cluster.ready(3)).status?.members ?? []).map(({ pod, address = "", master }) => ({
    pod,
    address,
    master,
  }));
  const [master, one, other] = members.toSorted((a, b) => Number(b.master === true) - Number(a.master === true));
  return [master!, one!, other!] as const;
}

/** Cuts the links between these members for a while. They keep their clients and their links to all other members. */
export async function cutLinks(members: readonly { readonly address: string }[], seconds: number): Promise<void> {
  await splitNetwork(
    members.map(({ address }) => [address]),
    port.member,
  );
  await sleep(seconds * 1_000);
  await healNetwork();
}

export function memberLogs(cluster: TestedCluster): Promise<string> {
  return cluster.kubectl("logs", `--selector=${label.cluster}=${cluster.name}`, "--container=engine", "--tail=-1");
}
