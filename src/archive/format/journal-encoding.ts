/**
 * Stores a map's event journal in the form of a map. Each entry is an event, and its key has the partition, the
 * sequence number, and a flag for the beginning of the partition's journal. An empty journal has one empty value.
 */

import type { RawEntry } from "../../engine/maps/client.ts";
import { DataReader } from "../../engine/protocol/hazelcast-serialization.ts";
import type { JournalPart } from "../../engine/protocol/messages/event-journals.ts";
import type { ArchivedMap } from "./manifest.ts";

/** The kind in `notArchived` and in the status. */
export const journalKind = "event journal";

const namePrefix = "__jet.operator.journal.";

/** The manifest has no kind for journals, so their names distinguish them from the job records. */
export function archivedJournal(map: string): Pick<ArchivedMap, "name" | "kind"> {
  return { name: `${namePrefix}${map}`, kind: "records" };
}

export function isArchivedJournal({ name }: Pick<ArchivedMap, "name">): boolean {
  return name.startsWith(namePrefix);
}

export function journaledMap({ name }: Pick<ArchivedMap, "name">): string {
  return name.slice(namePrefix.length);
}

export function encodeJournalPart({ partition, firstSequence, events, replaces }: JournalPart): RawEntry[] {
  return (events.length > 0 ? events : [Buffer.alloc(0)]).map((value, index) => {
    const key = Buffer.alloc(13);
    key.writeInt32BE(partition, 0);
    key.writeBigInt64BE(firstSequence + BigInt(index), 4);
    key.writeUInt8(replaces && index === 0 ? 1 : 0, 12);
    return { key, value };
  });
}

/**
 * Joins consecutive entries into as few parts as possible.
 * @throws MalformedError
 */
export function decodeJournalParts(entries: Iterable<RawEntry>): JournalPart[] {
  const parts: (JournalPart & { events: Buffer[] })[] = [];
  for (const { key, value } of entries) {
    const reader = new DataReader(key);
    const part = { partition: reader.int(), firstSequence: reader.long(), replaces: reader.boolean(), events: [] };
    if (part.replaces || parts.length === 0) parts.push(part);
    if (value.length > 0) parts.at(-1)?.events.push(value);
  }
  return parts;
}
