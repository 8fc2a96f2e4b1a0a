/** Checks that the running members have room for more maps, because a member that runs out of heap loses other data too. */

import type { HeapClient } from "../../engine/metrics/heap-client.ts";
import { NoAnswerError } from "../../engine/protocol/errors.ts";
import { createConfigLookup } from "../../hazelcast/data-structure-config.ts";
import { heapBytesPerEntry, roomForUpload } from "../../hazelcast/heap-capacity.ts";
import type { HeapSample } from "../../hazelcast/heap-sample.ts";
import { formatShortSize } from "../../lib/format-numbers.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import type { RestorablePart } from "./restorable-part.ts";

/**
 * Members are measured one at a time, and with a full garbage collection only if nothing cheaper shows enough room.
 * @returns a warning if a member publishes no metrics
 * @throws ArchiveRefusedError, NoAnswerError
 */
export async function requireHeapRoom(
  cluster: OpenCluster,
  parts: readonly RestorablePart[],
  heaps: HeapClient,
): Promise<string[]> {
  const { access, signal } = cluster;
  let needed = 0;
  for (const part of parts) needed += await bytesOnFullestMember(cluster, part);
  const warnings = new Set<string>();
  for (const address of access.members) {
    const member = { address, clusterName: access.clusterName };
    const answer = await heaps.sample(member, signal);
    if (!answer.known && answer.why !== "Refused")
      throw new NoAnswerError(`the heap of member ${address.host} cannot be measured: ${answer.reason}`);
    let sample = answer.known ? answer.value : undefined;
    for (const kind of ["young", "full"] as const) {
      if (!sample || needed <= roomFor(parts, sample)) break;
      const collected = await heaps.sampleWithoutGarbage(member, signal, kind);
      sample = (collected.known && collected.value) || sample;
    }
    if (!sample) warnings.add("The free heap was not checked, because a member publishes no metrics.");
    else if (needed > roomFor(parts, sample)) throw shortage(address.host, needed, roomFor(parts, sample));
  }
  return [...warnings];
}

function shortage(host: string, needed: number, room: number): Error {
  const observed = `the data needs about ${formatShortSize(needed)} of heap on member ${host}, which can spare ${formatShortSize(room)}`;
  return new ArchiveRefusedError(
    "NotEnoughMemory",
    observed,
    "raise spec.resources.limits.memory, add members, or delete other data",
  );
}

/** The targets' present entries count as free, because they are replaced. */
function roomFor(parts: readonly RestorablePart[], { maxBytes, usedBytes, maps }: HeapSample): number {
  const replaced = maps
    .filter(({ name }) => parts.some(({ targetMap }) => name === targetMap))
    .reduce((sum, { bytes }) => sum + bytes, 0);
  return roomForUpload({ heapBytes: maxBytes, usedBytes: usedBytes - replaced });
}

/** A rough guess, because only the members can tell what a deserialized value takes. */
const objectFormatFactor = 3;

async function bytesOnFullestMember(
  { maps }: OpenCluster,
  { collections, targetMap }: RestorablePart,
): Promise<number> {
  const { settings = {}, indexes = [] } = createConfigLookup(await maps.configs())("map", targetMap) ?? {};
  const { owners, members } = await maps.readView();
  const copies = Math.min(
    members.length,
    1 + Number(settings["backup-count"] ?? 1) + Number(settings["async-backup-count"] ?? 0),
  );
  const factor = settings["in-memory-format"] === "OBJECT" ? objectFormatFactor : 1;
  const overhead = heapBytesPerEntry * (copies + indexes.length);
  const total = collections.reduce((sum, { entries, bytes }) => sum + copies * factor * bytes + entries * overhead, 0);
  const mostOwned = Math.max(...members.map((uuid) => owners.filter((owner) => owner === uuid).length));
  return Math.round((total * mostOwned) / owners.length);
}
