import type { StructureConfig } from "../../../hazelcast/data-structure-config.ts";
import type { Channel } from "../../protocol/long-lived-member-connection.ts";
import type { Message } from "../../protocol/message.ts";
import type { StructureTarget } from "../../protocol/messages/non-map-structures.ts";
import { FramedEntries, type OwnedEntries, type RawEntry } from "../../protocol/serialized-entries.ts";
import { type ListRequest, streamList } from "../../protocol/stream-list-response.ts";
import type { BatchSizer } from "../batch-sizer.ts";
import type { HeapCheck, HeapNeed } from "./heap-room.ts";

export type Batches = AsyncGenerator<OwnedEntries, void, void>;

export interface MemberAccess {
  readonly partitionCount: number;
  readonly channels: readonly Channel[];
  /** Returns the channel to the member that owned the partition at connection time. */
  channelFor(partition: number): Channel;
  currentOwner(partition: number): Promise<Channel>;
  /** Settings for streaming a response that may not fit in memory. */
  readonly streaming: Omit<ListRequest, "address" | "message" | "elementsPerEntry">;
}

/** Returns one partition of each member that owns any, which addresses a request to that member. */
export function partitionOfEachMember({ partitionCount, channels, channelFor }: MemberAccess): number[] {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => partition);
  return channels.flatMap((channel) => partitions.find((each) => channelFor(each) === channel) ?? []);
}

/** What is needed to read one data structure. */
export interface StructureSource extends MemberAccess {
  readonly location: StructureTarget;
  /** The number of entries when the read began. */
  readonly size: number;
  /** Undefined if the members do not reveal their configuration. Empty if the structure has the engine's defaults. */
  readonly settings: StructureConfig["settings"] | undefined;
  readonly sizer: BatchSizer;
  readonly requireHeap: HeapCheck;
}

/**
 * The heap that each item of a response takes if the member already holds it in serialized form: a frame and a list
 * slot, without compressed pointers. The item's bytes are not copied.
 */
export const referenceBytes = 40;

/** The assumed size of a value while none has been seen. */
const guessedValueBytes = 1024 * 1024;

/** Estimates the heap for a response of `count` values that the member holds as objects, and so must serialize. */
export function needToSerialize({ entryBytes }: BatchSizer, count: number): HeapNeed {
  if (entryBytes === undefined) return { bytes: count * guessedValueBytes, isGuess: true };
  return { bytes: count * (entryBytes + 3 * referenceBytes) };
}

/**
 * Streams a response of unbounded length, if the member has room for it. The request must go to the partition's
 * current owner: if another member forwarded it, both would hold a copy of the whole response.
 */
export async function* readWhole(
  { currentOwner, requireHeap, streaming }: StructureSource,
  message: Message<unknown>,
  need: HeapNeed,
  elementsPerEntry: 1 | 2 = 1,
): AsyncGenerator<FramedEntries, void, void> {
  const partition = message.partition ?? 0;
  let owner: Channel;
  // Measuring the heap can take long enough for the partition to move.
  do {
    owner = await currentOwner(partition);
    await requireHeap(owner.address, need);
  } while (owner !== (await currentOwner(partition)));
  for await (const list of streamList({ ...streaming, address: owner.address, message, elementsPerEntry })) {
    yield new FramedEntries(list, elementsPerEntry === 2);
  }
}

/** Records the size of the entries, and returns them as a batch whose memory is left to the garbage collector. */
export function measuredBatch(sizer: BatchSizer, entries: RawEntry[]): OwnedEntries {
  const bytes = entries.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  sizer.record(entries.length, bytes);
  return Object.assign(entries, { [Symbol.dispose]: () => {} });
}
