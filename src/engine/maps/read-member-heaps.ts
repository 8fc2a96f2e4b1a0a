import type { MemberAddress } from "../allowed-address-policy.ts";
import { readMetricsBlob } from "../metrics/decode-metrics-blob.ts";
import type { Channel } from "../protocol/long-lived-member-connection.ts";
import { metricsIfEnabled } from "./count-write-behind-entries.ts";

export interface MemberHeap {
  readonly address: MemberAddress;
  readonly maxBytes: number;
  /** It includes garbage that has not been collected yet. */
  readonly usedBytes: number;
  /** The memory of the entries that the member owns or holds as partition backups. A map can occur several times. */
  readonly maps: readonly { readonly name: string; readonly role: "Owner" | "Backup"; readonly bytes: number }[];
}

const mapRoles: Readonly<Record<string, "Owner" | "Backup">> = {
  ownedEntryMemoryCost: "Owner",
  backupEntryMemoryCost: "Backup",
};

/**
 * Reads the heap usage from the members' metrics. Members that collect none are left out.
 * @throws EngineError, MalformedError, NoAnswerError
 */
export async function readMemberHeaps(channels: readonly Channel[]): Promise<MemberHeap[]> {
  return (await Promise.all(channels.map(readHeap))).filter((heap) => heap !== undefined);
}

async function readHeap(channel: Channel): Promise<MemberHeap | undefined> {
  const collected = await metricsIfEnabled(channel);
  if (!collected) return undefined;
  const measured = readMetricsBlob(collected.blob, ["maxMemory", "usedMemory", ...Object.keys(mapRoles)]);
  const runtime = (name: string) => measured.find(({ prefix, metric }) => prefix === "runtime" && metric === name);
  const [max, used] = [runtime("maxMemory"), runtime("usedMemory")];
  if (!max || !used) return undefined;
  const maps = measured.flatMap(({ prefix, metric, subject, value }) => {
    const role = prefix === "map" ? mapRoles[metric] : undefined;
    return role ? [{ name: subject, role, bytes: value }] : [];
  });
  return { address: channel.address, maxBytes: max.value, usedBytes: used.value, maps };
}
