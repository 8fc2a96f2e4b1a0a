import { hasMapStore as isConfigured } from "../../../api/jetcluster/maps/detect-map-stores.ts";
import { createBatchSizing } from "../../../engine/maps/batch-sizer.ts";
import type { ClusterMaps } from "../../../engine/maps/client.ts";
import { createSemaphore, type Semaphore } from "../../../lib/semaphore.ts";
import { inParallel, type Task } from "../../async/parallel.ts";
import type { ProgressMeter } from "../../cluster/progress-meter.ts";
import type { SelectedMap } from "../../cluster/select-archive-contents.ts";
import type { ArchivedFile } from "../../format/manifest.ts";
import type { BlockCounts } from "../../format/read-and-verify-map-file.ts";
import type { Lanes } from "../../worker/lanes.ts";
import type { SchemaCollection } from "../collect-compact-schemas.ts";
import type { CopyOptions, EntryHooks } from "../copy-batches-to-file.ts";
import { needsLifetimes } from "../expiry/sample-for-expiring-entries.ts";
import {
  type CopiedStream,
  copyPartitions,
  largeBatchesAtOnce,
  type Stream,
  type StreamCalls,
} from "./copy-partitions.ts";
import type { Pace } from "./give-way.ts";

export type SizedMap = SelectedMap & { readonly size: number };

/**
 * A stream is one concurrent reader of a share of a map's partitions. Each stream writes its own file, which is not
 * worthwhile for fewer entries than this.
 */
const entriesPerStream = 500;
/**
 * The number of partitions that a stream reads concurrently. It is higher for small maps, whose partitions hold so
 * little that round trips dominate.
 */
const prefetchedPartitions = { small: 8, large: 2 };

export interface CopiedMap {
  /** One file for each stream. An empty map has no files. */
  readonly files: ArchivedFile[];
  /** The files with entries that have a time to live or a maximum idle time. */
  readonly expiring: ArchivedFile[];
  /** The number of entries that were not written because they had already expired. */
  expired: number;
  /** Entries were copied as permanent on the evidence of a sample alone. */
  isSampled: boolean;
}

export interface MapsOptions extends Pick<CopyOptions, "generation" | "signal" | "throttle"> {
  readonly meter: Pick<ProgressMeter, "add" | "endStructure">;
  readonly lanes: Lanes;
  readonly schemas: SchemaCollection;
  /** Functions cannot be sent to another thread, so a copy with hooks stays on the main one. */
  readonly hooks?: EntryHooks | undefined;
  /** By default, the copy does not give way to the members' other work. */
  readonly pace?: Pace | undefined;
  /** The number of streams that read partitions concurrently. */
  readonly streams: number;
  /** The file number of the first map. */
  readonly firstFile: number;
  /** Whether clients keep writing during the copy. */
  readonly isRunning?: boolean;
  /** Whether a sample may be used to conclude that a large map has no expiring entries. Defaults to true. */
  readonly isSampled?: boolean;
}

/**
 * Copies the maps partition by partition, into one file for each map and stream.
 * @returns the results by map name
 * @throws EngineError, MalformedError, NoAnswerError or ArchiveError, after removing the files of unfinished streams
 */
export async function copyMaps(
  maps: ClusterMaps,
  chosen: readonly SizedMap[],
  options: MapsOptions,
): Promise<ReadonlyMap<string, CopiedMap>> {
  const copied = new Map<string, CopiedMap>();
  const expiringMaps = await maps.expiringMaps();
  const turns = options.pace?.turns ?? createSemaphore(largeBatchesAtOnce);
  const { generation, hooks, isRunning = false } = options;
  const { directory, nonce, encrypts } = generation;
  const shared = {
    generation: { directory, nonce, encrypts },
    isRunning,
    isThrottled: options.throttle !== undefined,
    hooks,
  };
  // The time that is left is easier to estimate once the rate of the large maps is known.
  const largestFirst = [...chosen.entries()].sort(([, one], [, other]) => other.size - one.size);
  const tasks = largestFirst.flatMap(([index, { name, kind, size }]): Task[] => {
    const expiresByDefault = isConfigured(expiringMaps, name);
    const skipsSampling = expiresByDefault || options.isSampled === false;
    const streams = Math.min(options.streams, Math.ceil(size / entriesPerStream));
    const ahead = streams === 1 ? prefetchedPartitions.small : prefetchedPartitions.large;
    const sizing = createBatchSizing(options.pace?.givesWay);
    const file = String(options.firstFile + index).padStart(4, "0");
    const destination = (number: number) => ({ name, path: `${file}-${number}.entries` });
    const result: CopiedMap = { files: [], expiring: [], expired: 0, isSampled: false };
    copied.set(name, result);
    let expiring: Promise<boolean> | undefined;
    const chooseLifetimes = async (signal: AbortSignal): Promise<Stream["lifetimes"]> => {
      if (kind !== "user") return "None";
      expiring ??= needsLifetimes(maps, { name, size }, { ...options, expiresByDefault: skipsSampling, signal });
      return (await expiring) ? "All" : "Rare";
    };
    const copy = async (number: number, signal: AbortSignal) => {
      const filled = await nonEmptyPartitions(maps, { name, kind, size });
      const partitions = partitionsForStream(number, streams, maps.partitionCount).filter(
        (partition) => filled?.has(partition) ?? true,
      );
      const to = { permanent: destination(number), expiring: destination(streams + number) };
      const stream = { ...shared, to, partitions, expiresByDefault, ahead, sizing };
      const files = await runStream(
        maps,
        { ...stream, lifetimes: await chooseLifetimes(signal) },
        { ...options, turns, signal },
      );
      result.files[number] = files.permanent;
      if (files.expiring) result.expiring.push(files.expiring);
      result.expired += files.expired;
      result.isSampled ||= files.isSampled;
      if (number === 0) options.meter.endStructure();
    };
    return Array.from({ length: streams }, (_, number) => (signal) => copy(number, signal));
  });
  await inParallel(tasks, options.streams, options.signal);
  return copied;
}

async function runStream(
  maps: ClusterMaps,
  stream: Stream,
  { lanes, generation, schemas, turns, throttle, meter, pace, signal }: MapsOptions & { readonly turns: Semaphore },
): Promise<CopiedStream> {
  let release: (() => void) | undefined;
  const calls: StreamCalls = {
    schema: (id) => schemas.find(id),
    throttle: async (bytes) => await throttle?.(bytes, signal),
    async beginTurn() {
      release = await turns.acquire(signal);
    },
    endTurn: async () => release?.(),
  };
  const onProgress = (counts: BlockCounts) => {
    meter.add(counts);
    pace?.update();
  };
  const host = { maps, signal, calls, onProgress };
  const copied = await (stream.hooks ? lanes.main : lanes).run(copyPartitions, stream, host);
  for (const [path, known] of copied.digests) generation.digests.add(path, known);
  return copied;
}

/**
 * Finds the partitions that hold a small map's entries, to avoid a request for each of the many empty ones.
 * @returns undefined if all partitions must be read
 */
async function nonEmptyPartitions(
  maps: ClusterMaps,
  { name, kind, size }: SizedMap,
): Promise<ReadonlySet<number> | undefined> {
  if (size >= maps.partitionCount) return undefined;
  const survey = kind === "user" ? await maps.survey(name) : undefined;
  const { count, partitions } = survey ?? (await maps.keys(name));
  return count === size ? partitions : undefined;
}

export function partitionsForStream(stream: number, streams: number, count: number): number[] {
  const result: number[] = [];
  for (let partition = stream; partition < count; partition += streams) result.push(partition);
  return result;
}
