import { type AddressPolicy, podAddressPolicy } from "./addresses.ts";
import { type Answer, known, unknown } from "./answer.ts";
import { type HeldByCluster, heldByCluster } from "./held-by-cluster.ts";
import { type HeldObject, keyOf, measuredObjects, metricsOfObjects } from "./held-objects.ts";
import { type Asked, asker, settle } from "./jobs.ts";
import { readMetricsBlob } from "./metrics-blob.ts";
import type { Conversation, ConversationLimits } from "./protocol/connection.ts";
import { newestMetrics } from "./protocol/metrics-messages.ts";

/** The size of one map according to the engine's statistics. Only owned entries are counted, not partition backups. */
export interface MapFigures {
  readonly name: string;
  readonly entries: number;
  /** The memory that these entries use, including keys, values and the engine's overhead. */
  readonly ownedBytes: number;
  /** The number of indexes. Absent if there are none. */
  readonly indexes?: number;
}

/** The state that members hold other than maps. */
interface OtherFigures extends Pick<HeldByCluster, "lightJobs" | "configs" | "stores"> {
  readonly objects: readonly HeldObject[];
}

export interface ClusterFigures {
  /** Every map that the engine keeps statistics for, including its internal maps. */
  readonly maps: readonly MapFigures[];
  readonly others: Answer<OtherFigures>;
}

export interface MapFigureSource {
  /**
   * Reads the statistics of all members, which can be a few seconds old. Each member is queried over a short-lived
   * connection, and one of them is also queried for the cluster-wide inventory. All members must respond.
   * @param members all members that hold data
   */
  read(members: readonly Asked[], signal: AbortSignal): Promise<Answer<ClusterFigures>>;
}

export interface MapFigureOptions {
  /** Defaults to the policy for pod addresses, which rejects loopback. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<ConversationLimits>;
}

const defaultLimits: ConversationLimits = {
  connectMillis: 3_000,
  // A member that has not collected metrics yet responds after its next collection cycle, which takes 5 s by default.
  totalMillis: 15_000,
  receivedBytes: 16 * 1024 * 1024,
};

/** The job list may contain thousands of ended jobs; see src/engine/jobs.ts. */
const listBytes = 32 * 1024 * 1024;

export function createMapFigures(options: MapFigureOptions = {}): MapFigureSource {
  const limits = { ...defaultLimits, ...options.limits };
  const ask = asker(options.addresses ?? podAddressPolicy(), limits);
  const forAll = { totalMillis: 2 * limits.totalMillis, receivedBytes: limits.receivedBytes + listBytes };
  return {
    async read(members, signal) {
      const answers = await Promise.all(
        members.map((asked, index) =>
          index === 0 ? ask(asked, signal, saidForAll, forAll) : ask(asked, signal, saidAlone),
        ),
      );
      const all: Measurements[] = [];
      let held: Said["held"];
      for (const answer of answers) {
        if (!answer.known) return answer;
        if (!answer.value.measurements) return unknown("NotEnabled", "a member collects no metrics");
        all.push(answer.value.measurements);
        held ??= answer.value.held;
      }
      const indexes = indexCounts(all[0] ?? []);
      const maps = summed(all.flatMap(mapsIn)).map((map) => {
        const count = indexes.get(map.name);
        return count === undefined ? map : { ...map, indexes: count };
      });
      return known({ maps, others: othersOf(held, measuredObjects(all)) });
    },
  };
}

interface Said {
  readonly measurements: Measurements | undefined;
  readonly held?: Answer<HeldByCluster> | undefined;
}

async function saidAlone(talk: Conversation): Promise<Said> {
  return { measurements: await measurementsOf(talk) };
}

/**
 * Reads the metrics first and the inventory second, so that the metrics are usable even if the inventory cannot be
 * read.
 */
async function saidForAll(talk: Conversation): Promise<Said> {
  const measurements = await measurementsOf(talk);
  return { measurements, held: measurements && (await settle(() => heldByCluster(talk))) };
}

/**
 * Merges the engine's object list with the metrics. The list has all names except those of the CP subsystem, and the
 * metrics have the amounts.
 */
function othersOf(held: Answer<HeldByCluster> | undefined, measured: readonly HeldObject[]): Answer<OtherFigures> {
  if (!held) return known({ objects: [], lightJobs: [], configs: [], stores: {} });
  if (!held.known) return held;
  const objects = new Map(measured.map((object) => [keyOf(object), object]));
  for (const object of held.value.objects) {
    const amount = object.amount ?? objects.get(keyOf(object))?.amount;
    objects.set(keyOf(object), { ...object, amount });
  }
  return known({ ...held.value, objects: [...objects.values()] });
}

type Measurements = ReturnType<typeof readMetricsBlob>;

const metricsOfMaps = ["ownedEntryCount", "ownedEntryMemoryCost"];
/** Every index has this metric. */
const indexMetric = "insertCount";

function indexCounts(measurements: Measurements): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { prefix, metric, subject } of measurements) {
    if (prefix === "map.index" && metric === indexMetric) counts.set(subject, (counts.get(subject) ?? 0) + 1);
  }
  return counts;
}

/**
 * @returns undefined if the member has collected no metrics
 * @throws MalformedError
 */
async function measurementsOf(talk: Conversation): Promise<Measurements | undefined> {
  const newest = await talk.ask(newestMetrics(talk.peer.memberUuid));
  return newest && readMetricsBlob(newest.blob, [...metricsOfMaps, indexMetric, ...metricsOfObjects]);
}

function mapsIn(measurements: Measurements): MapFigures[] {
  return measurements.flatMap(({ prefix, metric, subject, value }): MapFigures[] => {
    if (prefix !== "map") return [];
    if (metric === "ownedEntryCount") return [{ name: subject, entries: value, ownedBytes: 0 }];
    return metric === "ownedEntryMemoryCost" ? [{ name: subject, entries: 0, ownedBytes: value }] : [];
  });
}

function summed(parts: readonly MapFigures[]): MapFigures[] {
  const byName = new Map<string, MapFigures>();
  for (const { name, entries, ownedBytes } of parts) {
    const sum = byName.get(name) ?? { name, entries: 0, ownedBytes: 0 };
    byName.set(name, { name, entries: sum.entries + entries, ownedBytes: sum.ownedBytes + ownedBytes });
  }
  return [...byName.values()];
}
