import { createSemaphore, type Semaphore } from "../../lib/semaphore.ts";
import { isOwnMemory } from "../free-buffer-memory.ts";
import { withLocation } from "../protocol/errors.ts";
import { toDataView } from "../protocol/fast-buffer-copy.ts";
import { partitionForKey, partitionForKeyAt } from "../protocol/hazelcast-serialization.ts";
import type { Channel } from "../protocol/long-lived-member-connection.ts";
import { EntryList } from "../protocol/messages/entry-list.ts";
import { putAll, putAllWithLifetimes } from "../protocol/messages/maps.ts";
import type { EntryCursor, RawEntries } from "../protocol/serialized-entries.ts";

export interface WriterLimits {
  /** A request is sent when it reaches this size. A single larger entry makes the request larger. */
  readonly requestBytes: number;
  readonly requestsInFlight: number;
  /** The maximum memory for buffered entries and requests in flight. */
  readonly bufferBytes: number;
}

/** Writes entries to one map, each to the partition that its key belongs to in this cluster. */
export interface MapWriter {
  /** The partitions that entries were written to. */
  readonly partitions: ReadonlySet<number>;
  /**
   * Copies the entries, and resolves when the writer can accept further entries.
   * @throws the error of an earlier failed put
   */
  add(entries: RawEntries): Promise<void>;
  /**
   * Resolves when every put has been acknowledged.
   * @throws the error of a failed put
   */
  finish(): Promise<void>;
}

export interface WriterTarget {
  readonly name: string;
  readonly partitionCount: number;
  /** Returns the channel to the partition's owner. */
  channelFor(partition: number): Channel;
  /** Set for entries whose values begin with their lifetime. Returns the time on the cluster's clock. */
  readonly now?: () => number;
}

const initialListBytes = 4_096;
/** A list that outgrows this will probably become a full request, so it gets all of that memory at once. */
const smallListBytes = 16_384;

export function createMapWriter(target: WriterTarget, limits: WriterLimits): MapWriter {
  return new Writer(target, limits);
}

/** `add` may be called concurrently, because the code between two awaits runs without interruption. */
class Writer implements MapWriter {
  readonly #target: WriterTarget;
  readonly #limits: WriterLimits;
  readonly partitions = new Set<number>();
  readonly #lists = new Map<number, EntryList>();
  readonly #slots: Semaphore;
  readonly #inFlight = new Set<Promise<void>>();
  /** Reusable buffers of acknowledged requests. Allocating new ones would cause most of the garbage collections. */
  readonly #spare: ArrayBufferLike[] = [];
  #bufferedBytes = 0;
  #failure: unknown;
  #failed = false;

  constructor(target: WriterTarget, limits: WriterLimits) {
    this.#target = target;
    this.#limits = limits;
    this.#slots = createSemaphore(limits.requestsInFlight);
  }

  async add(entries: RawEntries): Promise<void> {
    const { frames } = entries;
    const places = entries.places?.();
    if (frames && places) await this.#addPlaces(frames, places);
    else await this.#addEach(entries);
    while (this.#bufferedBytes > this.#limits.bufferBytes) await this.#freeCapacity();
    this.#throwFailure();
  }

  async finish(): Promise<void> {
    for (const partition of [...this.#lists.keys()]) await this.#send(partition);
    await Promise.all(this.#inFlight);
    this.#throwFailure();
  }

  async #addEach(entries: RawEntries): Promise<void> {
    if (this.#target.now) throw new Error("internal error: expiring entries must be packed");
    for (const entry of entries) {
      const partition = partitionForKey(entry.key, this.#target.partitionCount);
      const list = this.#listFor(partition);
      const before = list.capacity;
      list.add(entry);
      if (this.#isFull(list, before)) await this.#send(partition);
    }
  }

  async #addPlaces(frames: Buffer, places: EntryCursor): Promise<void> {
    for (let full = this.#fill(frames, places); full !== undefined; full = this.#fill(frames, places))
      await this.#send(full);
  }

  /** @returns the partition whose list is full, or undefined after the last entry */
  #fill(frames: Buffer, places: EntryCursor): number | undefined {
    const { partitionCount, now } = this.#target;
    const view = toDataView(frames);
    const time = now && BigInt(Math.round(now()));
    while (places.next()) {
      const partition = partitionForKeyAt(view, places.keyStart, places.keyEnd, partitionCount);
      const list = this.#listFor(partition);
      const before = list.capacity;
      if (time === undefined) list.addPlace(frames, places);
      else list.addExpiring(frames, places, time);
      if (this.#isFull(list, before)) return partition;
    }
    return undefined;
  }

  #listFor(partition: number): EntryList {
    let list = this.#lists.get(partition);
    if (!list) {
      list = new EntryList(initialListBytes, this.#grow);
      this.partitions.add(partition);
      this.#lists.set(partition, list);
      this.#bufferedBytes += list.capacity;
    }
    return list;
  }

  /** A request also has room for the entry that takes it beyond `requestBytes`. */
  get #fullListBytes(): number {
    return 2 * this.#limits.requestBytes;
  }

  readonly #grow = (bytes: number, wanted: number): Buffer => {
    const full = this.#fullListBytes;
    const hasRoom = this.#bufferedBytes + full <= this.#limits.bufferBytes;
    if (bytes <= smallListBytes || bytes > full || !hasRoom) return Buffer.allocUnsafe(wanted);
    const spare = this.#spare.pop();
    return spare ? Buffer.from(spare) : Buffer.allocUnsafeSlow(full);
  };

  /** Also counts the memory by which the list has grown. */
  #isFull(list: EntryList, capacityBefore: number): boolean {
    this.#bufferedBytes += list.capacity - capacityBefore;
    return list.length >= this.#limits.requestBytes;
  }

  /** Resolves when the list has been sent, not when it has been acknowledged. */
  async #send(partition: number): Promise<void> {
    const list = this.#lists.get(partition);
    if (!list) return;
    this.#lists.delete(partition);
    const releaseSlot = await this.#slots.acquire();
    const { capacity } = list;
    const release = () => {
      this.#bufferedBytes -= capacity;
      releaseSlot();
    };
    if (this.#failed) return release();
    const { name, channelFor, now } = this.#target;
    const frames = list.finish();
    const put = channelFor(partition)
      .request((now ? putAllWithLifetimes : putAll)(name, partition, frames))
      // Only a success shows that the socket has sent the whole request.
      .then(() => this.#recycle(frames))
      .catch((error: unknown) => this.#fail(withLocation(`map ${name}`, error)))
      .finally(() => {
        this.#inFlight.delete(put);
        release();
      });
    this.#inFlight.add(put);
  }

  #recycle({ buffer }: Buffer): void {
    const isOwnAndFull = buffer.byteLength === this.#fullListBytes && isOwnMemory(buffer);
    if (isOwnAndFull && this.#spare.length < this.#limits.requestsInFlight) this.#spare.push(buffer);
  }

  async #freeCapacity(): Promise<void> {
    const [largest] = [...this.#lists].sort(([, one], [, other]) => other.length - one.length);
    // Requests in flight also count toward the limit. If all slots are taken, sending waits for one to be released.
    if (largest) await this.#send(largest[0]);
    else await Promise.race(this.#inFlight);
  }

  /** Records a failure. Only the first error is kept. */
  #fail(error: unknown): void {
    if (!this.#failed) this.#failure = error;
    this.#failed = true;
  }

  #throwFailure(): void {
    if (this.#failed) throw this.#failure;
  }
}
