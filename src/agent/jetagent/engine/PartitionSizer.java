package jetagent.engine;

import com.hazelcast.collection.impl.collection.CollectionItem;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.map.impl.record.Record;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.map.impl.recordstore.Storage;
import com.hazelcast.multimap.impl.MultiMapValue;
import com.hazelcast.partition.strategy.StringPartitioningStrategy;
import com.hazelcast.replicatedmap.impl.record.ReplicatedRecordStore;
import com.hazelcast.ringbuffer.impl.Ringbuffer;
import com.hazelcast.ringbuffer.impl.RingbufferService;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Finds the largest part of one partition that a migration serializes into a single buffer. It runs on the partition's
 * thread, because the containers are not thread-safe. It reads their fields, because the getters create containers, load
 * items from stores and turn backups into owned data. Partition backups are measured too, so that a unit stays known
 * while its owner changes.
 */
public final class PartitionSizer {
    private static final int COLLECTION_SAMPLE = 50_000;
    /** The sample of a structure that has a part in every partition. */
    private static final int PARTITION_SAMPLE = 32;
    /** Large objects are measured less often, but at least once per minute. */
    private static final long PAUSE_NANOS_PER_SERIALIZED_BYTE = 20_000;

    private static final Map<Class<?>, Map<String, Field>> FIELDS = new ConcurrentHashMap<>();

    private final NodeEngineImpl engine;
    private final int id;
    private final SerializedSize size;
    private volatile List<NamedCollection> collections;
    private volatile Sizes newest;
    private volatile boolean isQueued;
    private volatile long dueNanos = System.nanoTime();

    public static final class Sizes {
        public String kind = "";
        public String name = "";
        public long unitBytes;
        public long replicatedBytes;
        /** The partitioned data whose size is not in the engine's metrics. */
        public long uncountedBytes;

        /** Keeps the largest unit, and returns the given size. */
        long offer(String unitKind, String unitName, long bytes) {
            if (bytes > unitBytes) {
                kind = unitKind;
                name = unitName;
                unitBytes = bytes;
            }
            return bytes;
        }
    }

    public static final class NamedCollection {
        final String kind;
        final String name;
        final Object container;

        NamedCollection(String kind, String name, Object container) {
            this.kind = kind;
            this.name = name;
            this.container = container;
        }
    }

    public PartitionSizer(HazelcastInstance member, int id) {
        this.engine = MemberInternals.engineOf(member);
        this.id = id;
        this.size = new SerializedSize((InternalSerializationService) engine.getSerializationService());
    }

    /** The engine keeps queues, lists and sets by name only. */
    public static Map<Integer, List<NamedCollection>> collectionsByPartition(HazelcastInstance member) {
        NodeEngineImpl engine = MemberInternals.engineOf(member);
        Map<Integer, List<NamedCollection>> found = new HashMap<>();
        for (String kind : new String[] {"queue", "list", "set"}) {
            Map<String, Object> containers = field(engine.getService("hz:impl:" + kind + "Service"), "containerMap");
            containers.forEach((name, container) -> {
                int id = engine.getPartitionService().getPartitionId(StringPartitioningStrategy.getPartitionKey(name));
                found.computeIfAbsent(id, key -> new ArrayList<>()).add(new NamedCollection(kind, name, container));
            });
        }
        return found;
    }

    public void refresh(Map<Integer, List<NamedCollection>> byPartition) {
        if (!isQueued && System.nanoTime() - dueNanos >= 0) {
            collections = byPartition.getOrDefault(id, Collections.emptyList());
            isQueued = true;
            engine.getOperationService().execute(new Measurement());
        }
    }

    /** Returns null before the first measurement and after a failed one. */
    public Sizes newest() {
        return newest;
    }

    /** The engine takes one object that it sees on a thread in successive checks for one slow operation. */
    private final class Measurement implements PartitionSpecificRunnable {
        @Override
        public int getPartitionId() {
            return id;
        }

        @Override
        public void run() {
            measureAndSchedule();
        }
    }

    private void measureAndSchedule() {
        long before = size.serializedBytes();
        try {
            newest = measure();
        } catch (RuntimeException | LinkageError failure) {
            newest = null;
            engine.getLogger(PartitionSizer.class).fine("Partition " + id + " cannot be measured.", failure);
        } finally {
            long pause = (size.serializedBytes() - before) * PAUSE_NANOS_PER_SERIALIZED_BYTE;
            dueNanos = System.nanoTime() + Math.min(pause, TimeUnit.MINUTES.toNanos(1));
            // A destroyed queue must not stay in memory.
            collections = null;
            isQueued = false;
        }
    }

    private Sizes measure() {
        Sizes sizes = new Sizes();
        measureReplicatedMaps(sizes);
        // These kinds share one buffer, which is named after the largest structure in it.
        long shared = sizes.replicatedBytes;
        for (NamedCollection each : collections) {
            shared += sizes.offer(each.kind, each.name, collectionBytes(each));
        }
        sizes.unitBytes = shared;
        sizes.uncountedBytes = shared - sizes.replicatedBytes;
        measureRingbuffers(sizes);
        measureMultiMaps(sizes);
        measureMaps(sizes);
        measureCaches(sizes);
        return sizes;
    }

    private void measureReplicatedMaps(Sizes sizes) {
        Object partition = ownPart(engine.getService("hz:impl:replicatedMapService"), "partitionContainers");
        Map<String, ReplicatedRecordStore> stores = field(partition, "replicatedRecordStores");
        stores.forEach((name, store) -> {
            long bytes = size.ofAll(
                    store.recordIterator(),
                    store.size(),
                    PARTITION_SAMPLE,
                    record -> size.of(record.getKeyInternal()) + size.of(record.getValueInternal()));
            sizes.replicatedBytes += sizes.offer("replicated map", name, bytes);
        });
    }

    private long collectionBytes(NamedCollection collection) {
        boolean isQueue = collection.kind.equals("queue");
        String owned = isQueue ? "itemQueue" : collection.kind.equals("list") ? "itemList" : "itemSet";
        Collection<?> items = field(collection.container, owned);
        // A backup stays in this form until it is promoted and used.
        Map<?, ?> backup = field(collection.container, isQueue ? "backupMap" : "itemMap");
        if (items == null || items.isEmpty()) {
            items = backup == null ? Collections.emptyList() : backup.values();
        }
        return size.ofAll(
                items.iterator(),
                items.size(),
                COLLECTION_SAMPLE,
                item -> size.of(isQueue ? field(item, "serializedObject") : ((CollectionItem) item).getValue()));
    }

    /** Reliable topics and event journals are ringbuffers too. */
    private void measureRingbuffers(Sizes sizes) {
        RingbufferService service = engine.getService(RingbufferService.SERVICE_NAME);
        service.getContainers().getOrDefault(id, Collections.emptyMap()).forEach((namespace, container) -> {
            Ringbuffer<?> ring = container.getRingbuffer();
            boolean isJournal = !RingbufferService.SERVICE_NAME.equals(namespace.getServiceName());
            long bytes = size.ofAll(
                    LongStream.rangeClosed(ring.headSequence(), ring.tailSequence())
                            .iterator(),
                    ring.size(),
                    isJournal ? PARTITION_SAMPLE : COLLECTION_SAMPLE,
                    sequence -> size.of(ring.read(sequence)));
            sizes.offer(isJournal ? "event journal" : "ringbuffer", namespace.getObjectName(), bytes);
            // A journal shares most of its values with the map.
            sizes.uncountedBytes += isJournal ? 0 : bytes;
        });
    }

    /** The key with the most values is always measured, because a sample would miss it. */
    private void measureMultiMaps(Sizes sizes) {
        Object partition = ownPart(engine.getService("hz:impl:multiMapService"), "partitionContainers");
        Map<String, Object> containers = field(partition, "containerMap");
        containers.forEach((name, container) -> {
            Map<Object, MultiMapValue> keys = field(container, "multiMapValues");
            if (keys.isEmpty()) {
                return;
            }
            MultiMapValue longest = Collections.max(
                    keys.values(),
                    (a, b) -> a.getCollection(false).size()
                            - b.getCollection(false).size());
            long others = size.ofAll(
                    keys.entrySet().stream()
                            .filter(key -> key.getValue() != longest)
                            .iterator(),
                    keys.size() - 1,
                    PARTITION_SAMPLE,
                    key -> size.of(key.getKey()) + valuesBytes(key.getValue()));
            sizes.uncountedBytes += sizes.offer("multimap", name, others + valuesBytes(longest));
        });
    }

    private long valuesBytes(MultiMapValue values) {
        return size.ofAll(
                values.getCollection(false).iterator(),
                values.getCollection(false).size(),
                PARTITION_SAMPLE,
                record -> size.of(record.getObject()));
    }

    @SuppressWarnings("unchecked")
    private void measureMaps(Sizes sizes) {
        Object context = field(engine.getService("hz:impl:mapService"), "mapServiceContext");
        Map<String, RecordStore<?>> stores = field(ownPart(context, "partitionContainers"), "maps");
        long chunkBytes = chunkBytes();
        stores.forEach((name, store) -> {
            Storage<?, Record<?>> storage = store.getStorage();
            long bytes = store.getInMemoryFormat() != InMemoryFormat.OBJECT
                    ? store.getOwnedEntryCost()
                    : size.ofAll(
                            storage.mutationTolerantIterator(),
                            storage.size(),
                            PARTITION_SAMPLE,
                            entry -> size.of(entry.getKey())
                                    + size.of(entry.getValue().getValue()));
            sizes.offer("map", name, Math.min(chunkBytes, bytes));
            MapConfig config = field(field(store, "mapContainer"), "mapConfig");
            if (store.getInMemoryFormat() == InMemoryFormat.OBJECT || !config.isStatisticsEnabled()) {
                sizes.uncountedBytes += bytes;
            }
        });
    }

    /** Hazelcast 5 sends a map's partition in chunks. */
    private long chunkBytes() {
        boolean isOld = engine.getVersion().getMajor() < 5;
        return isOld || !Boolean.parseBoolean(chunkSetting("enabled", "true"))
                ? Long.MAX_VALUE
                : Long.parseLong(chunkSetting("max.migrating.data.in.mb", "250")) << 20;
    }

    private String chunkSetting(String suffix, String fallback) {
        String value = engine.getConfig().getProperty("hazelcast.partition.migration.chunks." + suffix);
        return value == null ? fallback : value;
    }

    private void measureCaches(Sizes sizes) {
        Object service = engine.getServiceOrNull("hz:impl:cacheService");
        if (service == null) {
            return;
        }
        Map<String, Object> stores = field(ownPart(service, "segments"), "recordStores");
        stores.forEach((name, store) -> {
            Map<Object, Object> records = field(store, "records");
            long bytes = size.ofAll(
                    records.entrySet().iterator(),
                    records.size(),
                    PARTITION_SAMPLE,
                    entry -> size.of(entry.getKey()) + size.of(field(entry.getValue(), "value")));
            sizes.uncountedBytes += sizes.offer("cache", name, bytes);
        });
    }

    private Object ownPart(Object service, String arrayName) {
        Object[] parts = field(service, arrayName);
        return parts[id];
    }

    @SuppressWarnings("unchecked")
    private static <T> T field(Object owner, String name) {
        try {
            return (T) FIELDS.computeIfAbsent(owner.getClass(), type -> new ConcurrentHashMap<>())
                    .computeIfAbsent(name, key -> findField(owner.getClass(), key))
                    .get(owner);
        } catch (IllegalAccessException denied) {
            throw new IllegalStateException(denied);
        }
    }

    private static Field findField(Class<?> type, String name) {
        if (type == null) {
            throw new IllegalStateException("This engine has no field " + name);
        }
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException inherited) {
            return findField(type.getSuperclass(), name);
        }
    }
}
