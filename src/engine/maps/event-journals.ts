import type { Channel } from "../protocol/long-lived-member-connection.ts";
import { type JournalPart, journalBounds, journalEvents } from "../protocol/messages/event-journals.ts";
import { mapInBatches } from "../send-requests-in-batches.ts";
import { BatchSizer } from "./batch-sizer.ts";

interface JournalSource {
  readonly name: string;
  readonly partitionCount: number;
  channelFor(partition: number): Channel;
}

/** The member serializes each event for the response, and earlier events say little about the size of the next. */
const maxEventsPerPart = 256;

/** Yields the events of a map's journal, one partition after another. It works in a PASSIVE cluster. */
export async function* readJournal(source: JournalSource, batchBytes: number): AsyncGenerator<JournalPart, void, void> {
  const { name, partitionCount, channelFor } = source;
  const partitions = Array.from({ length: partitionCount }, (_, partition) => partition);
  const bounds = await mapInBatches(partitions, (each) => channelFor(each).request(journalBounds(name, each)));
  const sizer = new BatchSizer(batchBytes);
  for (const [partition, { oldest, next: end }] of bounds.entries()) {
    const empty = { partition, firstSequence: end, events: [], replaces: true };
    if (oldest === end && end > 0n) yield empty;
    for (let from = oldest; from < end;) {
      const count = sizer.nextCount(Math.min(maxEventsPerPart, Number(end - from)));
      const { events, next } = await channelFor(partition).request(journalEvents(name, { partition, from, count }));
      // The remaining events have expired in the meantime.
      if (events.length === 0) {
        yield empty;
        break;
      }
      const bytes = events.reduce((sum, { length }) => sum + length, 0);
      sizer.record(events.length, bytes);
      // A journal cannot have a gap, so the copy begins again if writers have overtaken it.
      const firstSequence = next - BigInt(events.length);
      yield { partition, firstSequence, events, replaces: from === oldest || firstSequence !== from };
      from = next;
    }
  }
}
