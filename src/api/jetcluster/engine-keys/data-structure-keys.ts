/** The keys that the engines' schemas accept in the entry of a data structure. The CRD has no room for rules on them. */

const common = ["user-code-namespace"];
const mergeable = [...common, "split-brain-protection-ref", "merge-policy"];
const withBackups = [...mergeable, "backup-count", "async-backup-count"];
const collection = [...withBackups, "statistics-enabled", "max-size", "item-listeners"];
const topic = [...common, "statistics-enabled", "message-listeners"];

export const entryKeys: Readonly<Record<string, readonly string[]>> = {
  map: [
    ...withBackups,
    ...["time-to-live-seconds", "max-idle-seconds", "eviction", "indexes", "attributes", "in-memory-format"],
    ...["metadata-policy", "statistics-enabled", "per-entry-stats-enabled", "cache-deserialized-values"],
    ...["read-backup-data", "hot-restart", "data-persistence", "event-journal", "merkle-tree", "map-store"],
    ...["near-cache", "wan-replication-ref", "entry-listeners", "partition-lost-listeners", "query-caches"],
    ...["tiered-store", "partition-strategy", "partition-attributes"],
  ],
  multimap: [...withBackups, "statistics-enabled", "value-collection-type", "binary", "entry-listeners"],
  replicatedmap: [...mergeable, "statistics-enabled", "in-memory-format", "async-fillup", "entry-listeners"],
  queue: [...collection, "empty-queue-ttl", "queue-store", "priority-comparator-class-name"],
  list: collection,
  set: collection,
  ringbuffer: [...withBackups, "capacity", "time-to-live-seconds", "in-memory-format", "ringbuffer-store"],
  topic: [...topic, "global-ordering-enabled", "multi-threading-enabled"],
  "reliable-topic": [...topic, "topic-overload-policy", "read-batch-size"],
};

/** The keys of a map's `eviction`, and of each of its `indexes`. */
export const nestedMapKeys: Readonly<Record<string, readonly string[]>> = {
  eviction: ["eviction-policy", "max-size-policy", "size", "comparator-class-name"],
  indexes: ["type", "name", "attributes", "bitmap-index-options", "btree-index"],
};
