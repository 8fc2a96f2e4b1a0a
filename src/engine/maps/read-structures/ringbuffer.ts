import { ringbufferHead, ringbufferItems, ringbufferTail } from "../../protocol/messages/non-map-structures.ts";
import type { OwnedEntries } from "../../protocol/serialized-entries.ts";
import { negligibleBytes } from "./heap-room.ts";
import { type Batches, measuredBatch, readWhole, referenceBytes, type StructureSource } from "./structure-source.ts";

/** Items were overwritten or expired faster than they were read, so the copy would have a gap. */
export class ReaderOvertakenError extends Error {}

/** The response also has the sequence number of each item. */
const itemBytes = 2 * referenceBytes;
/**
 * Items are in the order of their arrival, so earlier ones say little about the size of the next. That matters most for
 * objects, which the member must serialize.
 */
const maxItemsPerPage = { binary: 256, objects: 32 };
const noKey = Buffer.alloc(0);

/** Yields consecutive items, up to the one that was the newest when the read began. */
export async function* readRingbuffer(source: StructureSource): Batches {
  const { location, channelFor, settings, size } = source;
  const isBinary = settings !== undefined && settings["in-memory-format"] !== "OBJECT";
  const head = await channelFor(location.partition ?? 0).request(ringbufferHead(location));
  const bytes = size * itemBytes;
  // No writer can overtake a single request.
  if (isBinary && bytes <= negligibleBytes) yield* readWhole(source, ringbufferItems(location, head, size), { bytes });
  else yield* readPages(source, head, isBinary ? maxItemsPerPage.binary : maxItemsPerPage.objects);
}

/**
 * Each write to a full ringbuffer overwrites the item at which the read begins. The first pages are therefore held back
 * until the reader has a lead, and are dropped if a gap follows them.
 */
async function* readPages({ location, channelFor, sizer }: StructureSource, head: bigint, maxItems: number): Batches {
  const channel = channelFor(location.partition ?? 0);
  const tail = await channel.request(ringbufferTail(location));
  const held: OwnedEntries[] = [];
  let leadBytes = 0;
  for (let sequence = head; sequence <= tail;) {
    const { items, next } = await channel.request(ringbufferItems(location, sequence, sizer.nextCount(maxItems)));
    if (items.length === 0) break;
    const first = next - BigInt(items.length);
    if (first !== sequence) {
      if (leadBytes > negligibleBytes || first > tail) {
        throw new ReaderOvertakenError("its items were overwritten or expired faster than they were read");
      }
      held.length = 0;
      leadBytes = 0;
    }
    const entries = items.slice(0, Number(tail - first) + 1).map((value) => ({ key: noKey, value }));
    held.push(measuredBatch(sizer, entries));
    leadBytes += items.reduce((sum, item) => sum + item.length + itemBytes, 0);
    if (leadBytes > negligibleBytes) yield* held.splice(0);
    sequence = next;
  }
  yield* held;
}
