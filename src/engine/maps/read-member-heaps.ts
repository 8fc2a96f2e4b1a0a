import type { HeapSample } from "../../hazelcast/heap-sample.ts";
import type { MemberAddress } from "../allowed-address-policy.ts";
import { parseHeapMetrics } from "../metrics/parse-heap-metrics.ts";
import type { Channel } from "../protocol/long-lived-member-connection.ts";
import { metricsIfEnabled } from "./count-write-behind-entries.ts";

export interface MemberHeap extends Pick<HeapSample, "maxBytes" | "usedBytes" | "maps"> {
  readonly address: MemberAddress;
}

/**
 * Reads the heap usage from the members' metrics. Members that collect none are left out.
 * @throws EngineError, MalformedError, NoAnswerError
 */
export async function readMemberHeaps(channels: readonly Channel[]): Promise<MemberHeap[]> {
  return (await Promise.all(channels.map(readHeap))).filter((heap) => heap !== undefined);
}

async function readHeap(channel: Channel): Promise<MemberHeap | undefined> {
  const collected = await metricsIfEnabled(channel);
  const sample = collected && parseHeapMetrics(collected.blob);
  return sample && { ...sample, address: channel.address };
}
