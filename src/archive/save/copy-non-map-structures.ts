import type { ClusterStructures, NamedStructure } from "../../engine/maps/client.ts";
import { ReadTooLargeError } from "../../engine/maps/read-structures/heap-room.ts";
import { ReaderOvertakenError } from "../../engine/maps/read-structures/ringbuffer.ts";
import { mapInBatches } from "../../engine/send-requests-in-batches.ts";
import { createSemaphore } from "../../lib/semaphore.ts";
import { inParallel } from "../async/parallel.ts";
import { hasExternalStore } from "../cluster/has-external-store.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import type { OmittedItem } from "../cluster/select-archive-contents.ts";
import type { ArchivedStructure } from "../format/manifest.ts";
import { type CopyOptions, copyStream } from "./copy-batches-to-file.ts";
import type { MapsOptions } from "./maps/copy-maps.ts";

export type SizedStructure = NamedStructure & { readonly size: number };

export interface NonEmptyStructures {
  readonly chosen: readonly SizedStructure[];
  readonly leftOut: readonly OmittedItem[];
}

/**
 * Selects the data structures that are not empty, and omits those that are backed by an external store.
 * @throws EngineError, MalformedError, NoAnswerError
 */
export async function nonEmptyStructures(
  structures: ClusterStructures,
  named: readonly NamedStructure[],
): Promise<NonEmptyStructures> {
  const sized = await mapInBatches(named, async (each) => ({ ...each, size: await structures.size(each) }));
  const chosen: SizedStructure[] = [];
  const leftOut: OmittedItem[] = [];
  for (const each of sized.filter(({ size }) => size > 0)) {
    if (await hasExternalStore(structures, each))
      leftOut.push({ name: each.name, kind: each.kind, reason: externalStoreReason });
    else chosen.push(each);
  }
  return { chosen, leftOut };
}

const externalStoreReason =
  "its content is in a store outside of the cluster, and writing it back would write into the store";

/**
 * Copies each data structure into its own file, preserving the order of its items. Only one is read at a time, because its
 * size in bytes is unknown, but the files of the others are created and synced meanwhile.
 * @param firstFile the number of the first file, which follows those of the maps
 * @throws EngineError, MalformedError, NoAnswerError, ArchiveError, ArchiveRefusedError
 */
export async function copyStructures(
  structures: ClusterStructures,
  chosen: readonly SizedStructure[],
  { firstFile, streams, ...options }: CopyOptions & Pick<MapsOptions, "firstFile" | "streams" | "meter">,
): Promise<ArchivedStructure[]> {
  const archived: ArchivedStructure[] = [];
  const turns = createSemaphore(1);
  async function* readInTurn(structure: NamedStructure, signal: AbortSignal) {
    const endTurn = await turns.acquire(signal);
    yield* structures.read(structure);
    // After a failure the turn does not end, so that no other read starts before the abort reaches it.
    endTurn();
  }
  const tasks = chosen.map(({ kind, name }, index) => async (signal: AbortSignal) => {
    const path = `${String(firstFile + index).padStart(4, "0")}-0.entries`;
    const file = await copyStream(readInTurn({ kind, name }, signal), { name, path }, { ...options, signal }).catch(
      (error: unknown) => Promise.reject(asRefusal({ kind, name }, error)),
    );
    archived[index] = { kind, name, entries: file.entries, bytes: file.bytes, files: [file] };
    options.meter.endStructure();
  });
  await inParallel(tasks, streams, options.signal);
  return archived;
}

function asRefusal({ kind, name }: NamedStructure, error: unknown): unknown {
  if (error instanceof ReadTooLargeError) {
    const remedy = "remove some of its entries, split it into several, or raise spec.resources.limits.memory";
    return new ArchiveRefusedError("NotEnoughMemory", `${kind} ${name} is too large: ${error.message}`, remedy);
  }
  if (error instanceof ReaderOvertakenError) {
    const remedy = "if it fails again, raise its capacity or spec.backup.bytesPerSecond";
    return new ArchiveRefusedError("ContentChanged", `${kind} ${name}: ${error.message}`, remedy);
  }
  return error;
}

/**
 * Checks that the data structures did not change during the copy. Clients cannot write to a PASSIVE cluster, but
 * replicated map entries and ringbuffer items may expire.
 * @throws ArchiveRefusedError if the size of a structure does not match the number of copied entries
 */
export async function checkStructureSizes(
  structures: ClusterStructures,
  before: readonly SizedStructure[],
  copied: readonly ArchivedStructure[],
): Promise<void> {
  const now = await mapInBatches(before, (each) => structures.size(each));
  for (const [index, { kind, name, size }] of before.entries()) {
    const entries = copied[index]?.entries ?? 0;
    const after = now[index] ?? 0;
    const mayShrink = kind === "ringbuffer" || kind === "replicated map";
    // The size of a replicated map is only a lower bound, because all its copies can lag behind the partition owners.
    const isTooLarge = entries > size && kind !== "replicated map";
    if (mayShrink ? !isTooLarge && entries >= after : size === entries && entries === after) continue;
    const observed = `${kind} ${name} had ${size} entries before it was copied, ${after} after, and ${entries} in the copy`;
    const remedy = "if it fails again, look for a client that still writes";
    throw new ArchiveRefusedError("ContentChanged", observed, remedy);
  }
}
