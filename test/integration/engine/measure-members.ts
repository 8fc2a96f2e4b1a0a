/** Runs the operator's heap measurement on real members. */

import type { MemoryUsage } from "../../../src/api/jetcluster/memory-status.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createHeapClient } from "../../../src/engine/metrics/heap-client.ts";
import { measureHeaps } from "../../../src/jetcluster/controller/memory/measure-heaps.ts";
import { type MemoryRequest, memoryRequest } from "../../../src/jetcluster/controller/memory/memory-request.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { clusterName, type TestMember } from "./members.ts";

export const heapClient = createHeapClient(podOrLoopbackAddresses());
export const { signal } = new AbortController();

export function heapTargets(members: readonly TestMember[]): MemoryRequest["members"] {
  return members.map(({ address }, index) => ({
    name: `orders-${index}`,
    uuid: address.host,
    target: { address, clusterName },
  }));
}

export async function measureBeforeUpdate(members: readonly TestMember[]): Promise<MemoryUsage> {
  const idle = memoryRequest(observe({ size: members.length }), []);
  const request = { ...idle, members: heapTargets(members), change: "UpdatePods" } as const;
  const answer = await measureHeaps({ client: heapClient, now: Date.now }, {}, request, signal);
  if (!answer.known || !answer.value) throw new Error(`no measurement: ${JSON.stringify(answer)}`);
  return answer.value;
}
