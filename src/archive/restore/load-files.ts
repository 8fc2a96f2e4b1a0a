/** Writes the files of one map to the members, divided among the lanes. */

import { join } from "node:path";
import type { ClusterMaps, RawEntries } from "../../engine/maps/client.ts";
import { inParallel } from "../async/parallel.ts";
import { ContentChecksum, type ContentSums } from "../format/content-checksum.ts";
import { requireLifetimes } from "../format/expiring-entry-encoding.ts";
import { type ArchivedMap, type ArchivedStructure, expiringKind } from "../format/manifest.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";
import { digestsOf, type FileToRead } from "../worker/check-file.ts";
import { type LaneTask, leastBytesPerLane, singleLane } from "../worker/lanes.ts";
import type { LoadOptions } from "./load-options.ts";

export interface FilesTarget {
  /** The name of the map to write to. */
  readonly name: string;
  readonly needsChecksum: boolean;
  /** Receives each block and returns the entries to write. They are valid only during the call. */
  readonly convert?: ((entries: RawEntries) => RawEntries) | undefined;
}

export interface Written {
  readonly content: ContentChecksum;
  readonly partitions: ReadonlySet<number>;
}

/** Each lane holds several copies of an entry, so with larger ones its memory would not suffice. */
const mostBytesPerEntry = 4 * 1024 * 1024;

/** @throws EngineError, MalformedError, NoAnswerError, ArchiveError */
export async function loadOnLanes(
  maps: ClusterMaps,
  saved: ArchivedMap | ArchivedStructure,
  { generation, streams, signal, meter, lanes = singleLane }: LoadOptions,
  target: FilesTarget,
): Promise<Written> {
  const { directory, manifest, digests } = generation;
  const files = saved.files.map((file): FileToRead => {
    const path = join(directory, file.path);
    return {
      path,
      expected: { nonce: manifest.generation.nonce, map: saved.name, ...file },
      known: digests.find(path),
    };
  });
  const suitsLanes = saved.bytes >= leastBytesPerLane && saved.bytes <= saved.entries * mostBytesPerEntry;
  const runner = suitsLanes && !target.convert ? lanes : lanes.main;
  const count = Math.min(runner.count, files.length, Math.ceil((saved.bytes + 1) / leastBytesPerLane));
  const shared = { ...target, expires: saved.kind === expiringKind, streams: Math.ceil(streams / count) };
  const written = { content: new ContentChecksum(), partitions: new Set<number>() };
  const tasks = divideBySize(files, count).map((share) => async (stop: AbortSignal) => {
    const host = { maps, signal: stop, calls: {}, onProgress: meter.add.bind(meter) };
    const { sums, partitions } = await runner.run(loadFiles, { ...shared, files: share }, host);
    written.content.merge(sums);
    for (const partition of partitions) written.partitions.add(partition);
  });
  await inParallel(tasks, count, signal);
  return written;
}

function divideBySize(files: readonly FileToRead[], count: number): FileToRead[][] {
  const shares = Array.from({ length: count }, () => ({ bytes: 0, files: [] as FileToRead[] }));
  for (const file of files) {
    const smallest = shares.reduce((least, share) => (share.bytes < least.bytes ? share : least));
    smallest.bytes += file.expected.bytes;
    smallest.files.push(file);
  }
  return shares.map((share) => share.files);
}

interface Share extends FilesTarget {
  readonly files: readonly FileToRead[];
  /** Whether the values begin with their lifetimes. */
  readonly expires: boolean;
  /** The number of files that are read concurrently. */
  readonly streams: number;
}

interface LoadedShare {
  readonly sums: ContentSums;
  readonly partitions: ReadonlySet<number>;
}

export const loadFiles: LaneTask<Share, LoadedShare, Record<never, never>> = {
  name: "loadFiles",
  async run({ name, needsChecksum, convert, files, expires, streams }, { connect, signal, waits, onProgress }) {
    const maps = await connect();
    const writer = expires ? await maps.expiringWriter(name) : maps.writer(name);
    if (!writer) throw new Error("internal error: the members cannot write expiring entries in batches");
    const content = new ContentChecksum();
    const tasks = files.map((file) => async (stop: AbortSignal) => {
      const blocks = readMapFile(file.path, file.expected, digestsOf(file));
      for await (using archived of waits.between("volume", blocks)) {
        stop.throwIfAborted();
        if (expires) requireLifetimes(file.path, archived);
        const entries = convert?.(archived) ?? archived;
        if (needsChecksum) content.add(entries);
        await waits.during("members", () => writer.add(entries));
        onProgress({ entries: archived.length, bytes: archived.bytes });
      }
    });
    await inParallel(tasks, streams, signal);
    await waits.during("members", () => writer.finish());
    return { sums: content.sums, partitions: writer.partitions };
  },
};
