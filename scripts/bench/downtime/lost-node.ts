/** Provides a second node that runs only the last member, so that it can be powered off. */

import { clusterHost, down, up } from "../../../test/cluster/cluster.ts";
import { loseNode, recoverNode } from "../../../test/cluster/network-split.ts";
import { nodePlans } from "../../../test/cluster/paths.ts";
import { usualSize } from "./measured-cluster.ts";
import type { SideContext } from "./side.ts";

const [mainNode, spareNode] = nodePlans;

/** Disposing of the node shuts the test cluster down, because the tests expect it to have one node. */
export async function addSpareNode(): Promise<AsyncDisposable> {
  await up({ nodes: 2 }, console.error);
  await clusterHost.kubectl(["cordon", spareNode.name]);
  return {
    async [Symbol.asyncDispose]() {
      await clusterHost.kubectl(["delete", "node", spareNode.name]);
      await down({}, console.error);
    },
  };
}

/** The moved member joins last, so it is not the master. */
export async function moveMemberToSpareNode({ cluster: { handle }, engine }: SideContext): Promise<void> {
  const pod = `pod/${handle.name}-${usualSize - 1}`;
  if ((await handle.kubectl("get", pod, "-o=jsonpath={.spec.nodeName}")).trim() === spareNode.name) return;
  const members = await engine.waitForMembers(usualSize);
  try {
    await clusterHost.kubectl(["cordon", mainNode.name]);
    await clusterHost.kubectl(["uncordon", spareNode.name]);
    await handle.kubectl("delete", pod, "--wait=false");
    await engine.waitForMembers(usualSize, members.at(-1)?.uuid);
  } finally {
    await clusterHost.kubectl(["cordon", spareNode.name]);
    await clusterHost.kubectl(["uncordon", mainNode.name]);
  }
}

/** Returns when the other members have rebuilt their partition backups. */
export async function powerOffSpareNode({ engine }: SideContext): Promise<void> {
  await loseNode(spareNode);
  await engine.waitForMembers(usualSize - 1);
}

export const powerOnSpareNode = () => recoverNode(spareNode);
