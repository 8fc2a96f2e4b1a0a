import { crc32 } from "node:zlib";
import type { OpenCluster } from "../../../src/archive/cluster/connection.ts";
import type { EngineJobs, Job, JobStatus } from "../../../src/engine/jobs/client.ts";
import { readExecutionRecord } from "../../../src/engine/jobs/job-config-and-record-codec.ts";
import { formatJobId, type JobId, parseJobId } from "../../../src/engine/jobs/job-id.ts";
import { type UnknownCause, unknown } from "../../../src/engine/known-or-unknown.ts";
import type {
  ClusterMaps,
  ClusterView,
  CompactSchema,
  EntriesByExpiry,
  OwnedEntries,
  RawEntry,
} from "../../../src/engine/maps/client.ts";
import type { MemberHeap } from "../../../src/engine/maps/read-member-heaps.ts";
import { EngineError } from "../../../src/engine/protocol/errors.ts";
import { partitionForKey, readLong, serializeLong } from "../../../src/engine/protocol/hazelcast-serialization.ts";
import { structureServiceName } from "../../../src/engine/protocol/messages/non-map-structures.ts";
import { type ExpiringEntry, withLifetime } from "../../../src/engine/protocol/packed-entries.ts";
import type { StructureConfig } from "../../../src/hazelcast/data-structure-config.ts";
import { FakeStructures } from "./fake-structures.ts";

const partitionCount = 5;
type Expiry = ExpiringEntry["expiry"];

/**
 * An in-memory cluster that reproduces the engine's pitfalls:
 * - On every call, its cleanup deletes the snapshot maps that have a proxy and whose job has no record.
 * - It reads a record only if the record's map has a proxy.
 * - It starts a job without state if the job has a record but no execution record.
 */
export class FakeCluster {
  readonly contents = new Map<string, Map<string, RawEntry>>();
  readonly structures = new FakeStructures();
  readonly proxies = new Set<string>();
  readonly startedFromNothing = new Set<JobId>();
  /** The jobs that the master knows. */
  readonly jobs = new Map<JobId, JobStatus>();
  /** Overrides what the job list says about a job. */
  readonly described = new Map<JobId, Partial<Job>>();
  /** The light jobs among them, for which the engine keeps no record. */
  readonly light = new Set<JobId>();
  /** The reason why clients cannot read job configurations, or undefined if they can. */
  configsUnread: UnknownCause | undefined;
  /** Jobs that the master omits from its job list. */
  readonly unlisted = new Set<JobId>();
  /** Compact schemas by ID. */
  readonly schemas = new Map<bigint, CompactSchema>();
  readonly added: CompactSchema[] = [];
  view: ClusterView;
  /** The zero-based index of the first call that throws. All later calls throw too. */
  failsAt = Number.POSITIVE_INFINITY;
  calls = 0;
  /** Runs on every call to simulate concurrent activity in the cluster. */
  meanwhile: (call: number) => void = () => {};
  readonly configs: StructureConfig[] = [];
  forgets = false;
  namesExpiringKeys = false;
  heaps: MemberHeap[] = [];
  /** The expiry of each expiring entry, by map name and hexadecimal key. */
  readonly expiry = new Map<string, Map<string, Expiry>>();
  readonly #giveUp = new AbortController();

  constructor(clusterId: string, state: "ACTIVE" | "PASSIVE" = "ACTIVE") {
    this.view = { clusterId, engineVersion: "5.7.0", state, members: ["a", "b"], owners: ["a", "b", "a", "b", "a"] };
  }

  map(name: string): Map<string, RawEntry> {
    const map = this.contents.get(name) ?? new Map<string, RawEntry>();
    this.contents.set(name, map);
    return map;
  }

  put(name: string, entries: Iterable<RawEntry>): void {
    const map = this.map(name);
    for (const { key, value } of entries)
      map.set(key.toString("hex"), { key: Buffer.from(key), value: Buffer.from(value) });
  }

  putExpiring(name: string, entries: readonly ExpiringEntry[]): void {
    this.put(name, entries);
    const times = this.expiry.get(name) ?? new Map<string, Expiry>();
    this.expiry.set(name, times);
    for (const { key, expiry } of entries) times.set(key.toString("hex"), expiry);
  }

  /** Returns the contents of all non-empty maps in a form that tests can compare. */
  text(): Record<string, string[]> {
    const filled = [...this.contents].filter(([, map]) => map.size > 0);
    return Object.fromEntries(
      filled.map(([name, map]) => [name, [...map].map(([key, { value }]) => `${key}=${value.toString("hex")}`).sort()]),
    );
  }

  open(): OpenCluster {
    return {
      access: {
        clusterName: "orders",
        members: [{ host: "10.0.0.1", port: 5701 }],
        addresses: { refusal: () => "a cluster in memory" },
      },
      maps: this.#maps(),
      jobs: this.#engineJobs(),
      signal: this.#giveUp.signal,
      [Symbol.dispose]: () => {},
    };
  }

  #called(): void {
    this.calls += 1;
    if (this.calls > this.failsAt) throw new Error("the connection failed");
    this.meanwhile(this.calls);
    this.#scan();
  }

  #records(name: string): Set<JobId> {
    return new Set([...this.map(name).values()].map(({ key }) => formatJobId(readLong(key))));
  }

  #scan(): void {
    const records = this.#records("__jet.records");
    for (const name of this.proxies) {
      const [, id] = /^__jet\.snapshot\.(.*)\.[01]$/.exec(name) ?? [];
      if (id !== undefined && !records.has(id)) this.contents.delete(name);
    }
    if (!this.proxies.has("__jet.records")) return;
    const executionRecords = this.proxies.has("__jet.executionRecords")
      ? this.#records("__jet.executionRecords")
      : undefined;
    for (const id of records) {
      if (this.jobs.has(id)) continue;
      if (!executionRecords?.has(id)) this.startedFromNothing.add(id);
      this.jobs.set(id, executionRecords?.has(id) ? "SUSPENDED" : "RUNNING");
    }
  }

  #maps(): ClusterMaps {
    const called = () => this.#called();
    const partition = (name: string, index: number) =>
      [...this.map(name).values()].filter(({ key }) => partitionForKey(key, partitionCount) === index);
    const groupByExpiry = (name: string, entries: readonly RawEntry[]): EntriesByExpiry => {
      const withExpiry = entries.map((entry) => ({
        ...entry,
        expiry: this.expiry.get(name)?.get(entry.key.toString("hex")),
      }));
      const isExpired = ({ expiry }: { expiry: Expiry | undefined }) => (expiry?.ttlMillis ?? 0) < 0;
      return {
        permanent: withExpiry.filter(({ expiry }) => !expiry),
        expiring: withExpiry.flatMap((each) =>
          each.expiry && !isExpired(each) ? [withLifetime({ ...each, expiry: each.expiry })] : [],
        ),
        wasReadSingly: true,
        expired: withExpiry.filter(isExpired).length,
        [Symbol.dispose]: () => {},
      };
    };
    return {
      partitionCount,
      close: () => {},
      readView: async () => {
        called();
        return this.view;
      },
      state: async () => this.view.state,
      keys: async (name) => {
        called();
        const keys = [...this.map(name).values()].map(({ key }) => partitionForKey(key, partitionCount));
        return { count: keys.length, partitions: new Set(keys) };
      },
      objects: async () => {
        called();
        const held = [...this.structures.contents.values()].map(({ structure: { kind, name } }) => ({
          service: structureServiceName(kind),
          name,
        }));
        return [...[...this.proxies].map((name) => ({ service: "hz:impl:mapService", name })), ...held];
      },
      size: async (name) => {
        called();
        return this.map(name).size;
      },
      survey: async () => undefined,
      get: async (name, key) => {
        called();
        return this.map(name).get(key.toString("hex"))?.value;
      },
      delete: async (name, key) => {
        called();
        this.map(name).delete(key.toString("hex"));
      },
      heaps: async () => this.heaps,
      jobStatus: async (id) => {
        called();
        return this.jobs.get(id);
      },
      configs: async () => this.configs,
      addConfig: async (config) => void this.configs.push(config),
      indexes: async () => [],
      addIndex: async () => called(),
      stopReport: async () => undefined,
      flush: async () => true,
      flushThroughAgents: async () => undefined,
      dirtyEntries: async () => ({ entries: new Map(), collectedAt: [] }),
      expiresOrEvicts: async () => this.forgets,
      reader: (name) => ({
        largestBatch: 1,
        async *partition(index) {
          called();
          const entries = partition(name, index);
          if (entries.length > 0) yield copyToOwnedEntries(entries);
        },
      }),
      writer: (name) => ({
        partitions: new Set(Array.from({ length: partitionCount }, (_, partition) => partition)),
        add: async (entries) => {
          called();
          this.put(name, entries);
        },
        finish: async () => called(),
      }),
      expiringWriter: async () => undefined,
      expiry: (name) => ({
        readsInBulk: async () => false,
        largestBatch: 1,
        async *partition(index, most = 1_000) {
          called();
          const all = partition(name, index);
          for (let at = 0; at === 0 || at < all.length; at += most) {
            yield groupByExpiry(name, all.slice(at, at + most));
          }
        },
        entries: async (_, keys) => {
          const found = keys.flatMap((key) => this.map(name).get(key.toString("hex")) ?? []);
          const grouped = groupByExpiry(name, found);
          return { ...grouped, expired: grouped.expired + keys.length - found.length };
        },
        expiringKeys: async () => {
          if (!this.namesExpiringKeys) return undefined;
          return Array.from(this.expiry.get(name)?.keys() ?? [], (key) => crc32(Buffer.from(key, "hex").subarray(8)));
        },
        put: async (entries) => {
          called();
          this.putExpiring(name, entries);
        },
      }),
      readJournal: () => {
        throw new EngineError("UnsupportedOperationException", "the map has no event journal");
      },
      probeJournal: () =>
        Promise.reject(new EngineError("UnsupportedOperationException", "the map has no event journal")),
      writeJournal: async () => false,
      expiringMaps: async () => ({}),
      createProxy: async (name) => {
        called();
        this.proxies.add(name);
      },
      empty: async (name) => {
        called();
        this.map(name).clear();
      },
      remove: async (name) => {
        called();
        this.contents.delete(name);
        this.proxies.delete(name);
      },
      schema: async (id) => this.schemas.get(id),
      addSchema: async (schema) => {
        called();
        this.added.push(schema);
      },
      joinJobs: async () => called(),
      structures: this.structures.open(called),
    };
  }

  #engineJobs(): EngineJobs {
    const jobs = (): Job[] =>
      [...this.jobs]
        .filter(([id]) => !this.unlisted.has(id))
        .map(([id, status]) => ({
          id,
          name: `job ${id}`,
          status,
          light: this.light.has(id),
          submittedAt: 0,
          userCancelled: false,
          suspension: undefined,
          failure: undefined,
          ...this.described.get(id),
        }));
    const config = {
      name: undefined,
      guarantee: "EXACTLY_ONCE",
      snapshotIntervalMillis: 1_000,
      autoScaling: true,
      suspendOnFailure: true,
      splitBrainProtection: false,
    } as const;
    const { configsUnread: why } = this;
    const read = why === undefined ? ({ known: true, value: config } as const) : unknown(why, "not read");
    const readRecord = (id: JobId) => {
      const entry = this.map("__jet.executionRecords").get(serializeLong(parseJobId(id)).toString("hex"));
      return { known: true, value: entry && readExecutionRecord(entry.value) } as const;
    };
    const some: Partial<EngineJobs> = {
      details: async (_, ids) => {
        this.#called();
        const details = ids.map((id) => [id, { config: read, record: readRecord(id) }] as const);
        return { known: true, value: new Map(details) };
      },
      list: async () => {
        this.#called();
        return { known: true, value: { clusterId: this.view.clusterId, master: "a", jobs: jobs() } };
      },
    };
    return some as EngineJobs;
  }
}

/** Creates an execution record with the given snapshot, serialized as the engine does it. */
export function executionRecord(id: JobId, snapshotId: number, chunks: number, quorum = 0, dataMapIndex = 0): RawEntry {
  const head = Buffer.alloc(17);
  head.writeInt32BE(-2, 4);
  head[8] = 1;
  head.writeInt32BE(-10_002, 9);
  head.writeInt32BE(11, 13);
  const long = (value: bigint) => {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(value);
    return bytes;
  };
  const int = (value: number) => {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(value);
    return bytes;
  };
  const stats = [int(-2), Buffer.from([1]), int(-10_002), int(30)];
  const numbers = [snapshotId, 1, 2, 100, chunks, chunks].map((value) => long(BigInt(value)));
  const value = Buffer.concat([
    head,
    ...[long(parseJobId(id)), int(dataMapIndex), long(BigInt(snapshotId)), long(-1n), int(quorum), long(-1n), int(0)],
    ...stats,
    ...numbers,
    ...[int(0), int(0), Buffer.from([1]), long(7n)],
  ]);
  return { key: serializeLong(parseJobId(id)), value };
}

/** Creates the entry with which the engine marks a snapshot as complete, up to the fields that the operator reads. */
export function snapshotSummary(id: JobId, snapshotId: number, chunks: number): RawEntry {
  const value = Buffer.alloc(17 + 5 * 8);
  value.writeInt32BE(-2, 4);
  value[8] = 1;
  value.writeInt32BE(-10_002, 9);
  value.writeInt32BE(32, 13);
  for (const [index, field] of [BigInt(snapshotId), BigInt(chunks), 100n, 1n, parseJobId(id)].entries()) {
    value.writeBigInt64BE(field, 17 + 8 * index);
  }
  return { key: serializeLong(-1n), value };
}

/** Copies the entries into buffers that are overwritten on disposal, so that tests detect any use after disposal. */
function copyToOwnedEntries(entries: readonly RawEntry[]): OwnedEntries {
  const copies = entries.map(({ key, value }) => ({ key: Buffer.from(key), value: Buffer.from(value) }));
  const dispose = () => {
    for (const { key, value } of copies) for (const bytes of [key, value]) bytes.fill(0xdb);
  };
  return Object.assign(copies, { [Symbol.dispose]: dispose });
}
