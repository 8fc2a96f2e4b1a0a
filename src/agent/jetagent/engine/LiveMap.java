package jetagent.engine;

import com.hazelcast.config.IndexConfig;
import com.hazelcast.config.IndexType;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.config.MapConfigReadOnly;
import com.hazelcast.internal.partition.IPartition;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.MapServiceContext;
import com.hazelcast.map.impl.eviction.Evictor;
import com.hazelcast.map.impl.operation.AddIndexOperationFactory;
import com.hazelcast.map.impl.record.Record;
import com.hazelcast.map.impl.record.Records;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.query.impl.Comparables;
import com.hazelcast.query.impl.QueryableEntry;
import com.hazelcast.query.impl.getters.MultiResult;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import com.hazelcast.spi.impl.operationservice.Operation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jetagent.common.Reflection;

/**
 * Changes a map that exists on this member. It works on one partition at a time, and then pauses for as long, so that jobs
 * keep running. MapContainer is a class in some versions and an interface in others, so it is called by reflection.
 */
public final class LiveMap {
    public final String name;

    private final NodeEngine engine;
    private final MapServiceContext maps;
    private final Object container;

    private LiveMap(NodeEngine engine, String name, Object container) {
        this.engine = engine;
        this.maps = mapsOf(engine);
        this.name = name;
        this.container = container;
    }

    /** Includes the maps that have no proxy on this member. */
    public static List<LiveMap> all(HazelcastInstance member) {
        NodeEngine engine = MemberInternals.engineOf(member);
        List<LiveMap> all = new ArrayList<>();
        for (Map.Entry<String, ?> each : mapsOf(engine).getMapContainers().entrySet()) {
            all.add(new LiveMap(engine, each.getKey(), each.getValue()));
        }
        return all;
    }

    private static MapServiceContext mapsOf(NodeEngine engine) {
        return engine.<MapService>getService(MapService.SERVICE_NAME).getMapServiceContext();
    }

    public MapConfig copyOfConfig() {
        return new MapConfig((MapConfig) call("getMapConfig"));
    }

    @SuppressWarnings("unchecked")
    public Map<String, IndexConfig> indexes() {
        return (Map<String, IndexConfig>) call("getIndexDefinitions");
    }

    /** The engine casts the configuration to its read-only class when a save asks for it. */
    public void setConfig(MapConfig config) {
        call("setMapConfig", new MapConfigReadOnly(config));
    }

    /** The old evictor goes first, because it would enforce a size that the new policy may ignore. */
    public void setConfigAndEvictor(MapConfig config) {
        call("setEvictor", Evictor.NULL_EVICTOR);
        setConfig(config);
        call("initEvictor");
    }

    /** Only records that were created under LRU or LFU count their accesses. The others would be evicted first, however hot. */
    @SuppressWarnings("unchecked")
    public void renewRecords() throws ExecutionException, InterruptedException, NoSuchMethodException {
        // Its result has another type in Jet 4, against which the agent is compiled.
        Method copyMetadata = Records.class.getMethod("copyMetadataFrom", Record.class, Record.class);
        for (int partition = 0; partition < engine.getPartitionService().getPartitionCount(); partition++) {
            onPartitionThread(partition, store -> {
                Method create = method(store, "createRecord", 3);
                long now = System.currentTimeMillis();
                store.forEach(
                        (key, old) -> {
                            Record<?> renewed = (Record<?>) Reflection.call(create, store, key, old.getValue(), now);
                            Reflection.call(copyMetadata, null, old, renewed);
                            store.getStorage().put(key, renewed);
                        },
                        true);
            });
        }
    }

    /** Reads the index's attributes from each entry that this member owns, and registers nothing. */
    public void tryIndex(IndexConfig index) throws ExecutionException, InterruptedException {
        Method newEntry = method(container, "newQueryEntry", 2);
        Map<String, Comparable<?>> firstValues = new HashMap<>();
        for (int partition : ownedPartitions()) {
            onPartitionThread(
                    partition,
                    store -> store.forEach(
                            (Data key, Record<?> record) -> {
                                QueryableEntry<?, ?> entry = (QueryableEntry<?, ?>)
                                        Reflection.call(newEntry, container, key, record.getValue());
                                for (String attribute : index.getAttributes()) {
                                    for (Comparable<?> value : indexedValues(entry.getAttributeValue(attribute))) {
                                        Comparable<?> first = firstValues.putIfAbsent(attribute, value);
                                        if (first != null && index.getType() == IndexType.SORTED) {
                                            Comparables.compare(first, value);
                                        }
                                    }
                                }
                            },
                            false));
        }
    }

    private static List<Comparable<?>> indexedValues(Object extracted) {
        List<Comparable<?>> values = new ArrayList<>();
        for (Object value : extracted instanceof MultiResult
                ? ((MultiResult<?>) extracted).getResults()
                : Collections.singletonList(extracted)) {
            if (value instanceof Comparable) {
                values.add((Comparable<?>) value);
            } else if (value != null && !value.getClass().getSimpleName().equals("NonTerminalJsonValue")) {
                throw new IllegalArgumentException(value.getClass().getName() + " is not Comparable");
            }
        }
        return values;
    }

    public static boolean hasIndex(HazelcastInstance member, String name, IndexConfig index) {
        NodeEngine engine = MemberInternals.engineOf(member);
        Object container = mapsOf(engine).getMapContainers().get(name);
        return container != null
                && new LiveMap(engine, name, container).indexes().containsKey(index.getName());
    }

    /**
     * Creates the map on this member if it has only a proxy. A partition that arrives later is indexed by its migration,
     * because the first operation registers the index.
     */
    public static void buildIndex(HazelcastInstance member, String name, IndexConfig index)
            throws ExecutionException, InterruptedException {
        NodeEngine engine = MemberInternals.engineOf(member);
        for (int partition = 0; partition < engine.getPartitionService().getPartitionCount(); partition++) {
            if (engine.getPartitionService().getPartition(partition, false).isLocal()) {
                long start = System.nanoTime();
                Operation operation = new AddIndexOperationFactory(name, index).createOperation();
                engine.getOperationService()
                        .invokeOnPartition(MapService.SERVICE_NAME, operation, partition)
                        .get();
                TimeUnit.NANOSECONDS.sleep(System.nanoTime() - start);
            }
        }
    }

    private int[] ownedPartitions() {
        return Arrays.stream(engine.getPartitionService().getPartitions())
                .filter(IPartition::isLocal)
                .mapToInt(IPartition::getPartitionId)
                .toArray();
    }

    /** Skips a partition without a record store, because creating one would start a MapLoader. */
    @SuppressWarnings("unchecked")
    private void onPartitionThread(int partition, Consumer<RecordStore<Record<?>>> work)
            throws ExecutionException, InterruptedException {
        FutureTask<Long> task = new FutureTask<>(() -> {
            long start = System.nanoTime();
            RecordStore<Record<?>> store = maps.getExistingRecordStore(partition, name);
            if (store != null) {
                work.accept(store);
            }
            return System.nanoTime() - start;
        });
        engine.getOperationService().execute(new PartitionSpecificRunnable() {
            @Override
            public int getPartitionId() {
                return partition;
            }

            @Override
            public void run() {
                task.run();
            }
        });
        TimeUnit.NANOSECONDS.sleep(task.get());
    }

    private Object call(String method, Object... arguments) {
        return Reflection.call(method(container, method, arguments.length), container, arguments);
    }

    private static Method method(Object owner, String name, int parameters) {
        for (Method method : owner.getClass().getMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == parameters) {
                method.setAccessible(true);
                return method;
            }
        }
        throw new NoSuchMethodError(name);
    }
}
