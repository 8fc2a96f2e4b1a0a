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

    private LiveMap(NodeEngine engine, MapServiceContext maps, String name, Object container) {
        this.engine = engine;
        this.maps = maps;
        this.name = name;
        this.container = container;
    }

    /** Includes the maps that have no proxy on this member. */
    public static List<LiveMap> all(HazelcastInstance member) {
        NodeEngine engine = MemberInternals.engineOf(member);
        MapServiceContext maps =
                engine.<MapService>getService(MapService.SERVICE_NAME).getMapServiceContext();
        List<LiveMap> all = new ArrayList<>();
        for (Map.Entry<String, ?> each : maps.getMapContainers().entrySet()) {
            all.add(new LiveMap(engine, maps, each.getKey(), each.getValue()));
        }
        return all;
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

    public void buildIndex(IndexConfig index) throws ExecutionException, InterruptedException {
        buildIndex(engine, name, index);
    }

    /** Creates the map on this member if it has only a proxy. */
    public static void buildIndex(HazelcastInstance member, String name, IndexConfig index)
            throws ExecutionException, InterruptedException {
        buildIndex(MemberInternals.engineOf(member), name, index);
    }

    /** A partition that arrives later is indexed by its migration, because the first operation registers the index. */
    private static void buildIndex(NodeEngine engine, String name, IndexConfig index)
            throws ExecutionException, InterruptedException {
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
        long start = System.nanoTime();
        FutureTask<Void> task = new FutureTask<>(() -> {
            RecordStore<Record<?>> store = maps.getExistingRecordStore(partition, name);
            if (store != null) {
                work.accept(store);
            }
            return null;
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
        task.get();
        TimeUnit.NANOSECONDS.sleep(System.nanoTime() - start);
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
