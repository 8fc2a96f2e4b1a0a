package jetagent.engine;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.locksupport.LockStoreImpl;
import com.hazelcast.internal.locksupport.LockSupportService;
import com.hazelcast.internal.locksupport.LockSupportServiceImpl;
import com.hazelcast.internal.partition.IPartition;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.InterceptorRegistry;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.MapServiceContext;
import com.hazelcast.map.impl.mapstore.writebehind.WriteBehindStore;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.spi.impl.NodeEngine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32;
import jetagent.common.Fields;

/** Finds what a client cannot learn about maps. It creates no record store, because that would start a MapLoader. */
public final class MapInternals {
    /** This limits the time on the partition's thread. A save finds more frequent expiry by sampling. */
    private static final int MAX_EXPIRING_KEYS = 10_000;

    private final NodeEngine engine;
    private final MapServiceContext maps;

    public MapInternals(HazelcastInstance member) {
        engine = MemberInternals.engineOf(member);
        maps = engine.<MapService>getService(MapService.SERVICE_NAME).getMapServiceContext();
    }

    /**
     * Returns the CRC-32 of each key with a time to live or an idle timeout, and must run on the partition's thread. Returns
     * null if there are too many, or if a transaction has locked one, because the request for its expiry would wait.
     */
    public byte[] expiringKeys(String map, int partition) throws ReflectiveOperationException {
        RecordStore<?> store = maps.getExistingRecordStore(partition, map);
        if (!store.isExpirable()) {
            return new byte[0];
        }
        Map<?, ?> expiring = (Map<?, ?>) Fields.field(store.getExpirySystem(), "expireTimeByKey");
        if (expiring.size() > MAX_EXPIRING_KEYS) {
            return null;
        }
        ByteBuffer checksums = ByteBuffer.allocate(Integer.BYTES * expiring.size());
        for (Object each : expiring.keySet()) {
            Data key = (Data) each;
            if (store.isTransactionallyLocked(key)) {
                return null;
            }
            // The engine compares keys without their headers.
            CRC32 checksum = new CRC32();
            checksum.update(key.toByteArray(), key.totalSize() - key.dataSize(), key.dataSize());
            checksums.putInt((int) checksum.getValue());
        }
        return checksums.array();
    }

    /** Returns the write-behind queues with entries in this member's own partitions, each with the name of its map. */
    Map<WriteBehindStore, String> ownedWriteBehindQueues() {
        Map<WriteBehindStore, String> queues = new HashMap<>();
        for (int partition : ownedPartitions()) {
            for (String map : maps.getMapContainers().keySet()) {
                RecordStore<?> store = maps.getExistingRecordStore(partition, map);
                if (store != null && store.getMapDataStore().notFinishedOperationsCount() > 0) {
                    queues.put((WriteBehindStore) store.getMapDataStore(), map);
                }
            }
        }
        return queues;
    }

    /** Returns the names of the maps and multimaps in which this member owns a locked key. */
    public Set<String> withLockedKeys() {
        LockSupportServiceImpl locks = engine.getService(LockSupportService.SERVICE_NAME);
        Set<String> names = new HashSet<>();
        for (int partition : ownedPartitions()) {
            for (LockStoreImpl store : locks.getLockContainer(partition).getLockStores()) {
                if (!store.getLockedKeys().isEmpty()) {
                    names.add(store.getNamespace().getObjectName());
                }
            }
        }
        return names;
    }

    /** Returns the names of the maps with an interceptor. */
    public Set<String> withInterceptors() throws ReflectiveOperationException {
        Set<String> names = new HashSet<>();
        for (String map : maps.getMapContainers().keySet()) {
            if (hasInterceptor(map)) {
                names.add(map);
            }
        }
        return names;
    }

    /** MapContainer is a class in some versions, and an interface in others. */
    boolean hasInterceptor(String map) throws ReflectiveOperationException {
        Map<String, ?> containers = maps.getMapContainers();
        Object container = containers.get(map);
        if (container == null) {
            return false;
        }
        InterceptorRegistry registry = (InterceptorRegistry) Fields.field(container, "interceptorRegistry");
        return !registry.getInterceptors().isEmpty();
    }

    int[] ownedPartitions() {
        return Arrays.stream(engine.getPartitionService().getPartitions())
                .filter(IPartition::isLocal)
                .mapToInt(IPartition::getPartitionId)
                .toArray();
    }
}
