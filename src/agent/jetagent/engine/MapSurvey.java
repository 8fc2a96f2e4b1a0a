package jetagent.engine;

import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.MapServiceContext;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.spi.impl.NodeEngine;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;

/**
 * Counts the entries in the partitions that this member owns. The engine's own count runs an operation in every partition
 * and creates a record store in each, which takes far more time and heap than the entries of a small map.
 */
public final class MapSurvey {
    private final NodeEngine engine;
    private final MapServiceContext maps;
    private final MapInternals internals;

    public MapSurvey(HazelcastInstance member) {
        engine = MemberInternals.engineOf(member);
        maps = engine.<MapService>getService(MapService.SERVICE_NAME).getMapServiceContext();
        internals = new MapInternals(member);
    }

    /**
     * Returns the owned partitions, and for each map whether it has a store, whether it is observed, its size and its filled
     * partitions. The result is empty if a partition has moved meanwhile, because its entries may have been removed.
     */
    public byte[] describe(String[] names) throws IOException, ReflectiveOperationException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        int[] owned = internals.ownedPartitions();
        writePartitions(out, owned);
        for (String name : names) {
            MapConfig config = engine.getConfig().findMapConfig(name);
            out.writeBoolean(config.getMapStoreConfig().isEnabled());
            out.writeBoolean(isObserved(name, config));
            int[] filled =
                    Arrays.stream(owned).filter(each -> size(name, each) > 0).toArray();
            out.writeLong(
                    Arrays.stream(filled).mapToLong(each -> size(name, each)).sum());
            writePartitions(out, filled);
        }
        return Arrays.equals(owned, internals.ownedPartitions()) ? bytes.toByteArray() : new byte[0];
    }

    private int size(String name, int partition) {
        RecordStore<?> store = maps.getExistingRecordStore(partition, name);
        return store == null ? 0 : store.size();
    }

    /** Whether anything could tell a merge from a put. Near caches and query caches register listeners too. */
    private boolean isObserved(String name, MapConfig config) throws ReflectiveOperationException {
        return engine.getEventService().hasEventRegistration(MapService.SERVICE_NAME, name)
                || !config.getEntryListenerConfigs().isEmpty()
                || config.getEventJournalConfig().isEnabled()
                || config.getWanReplicationRef() != null
                || config.getSplitBrainProtectionName() != null
                || internals.hasInterceptor(name);
    }

    private static void writePartitions(DataOutputStream out, int[] partitions) throws IOException {
        out.writeInt(partitions.length);
        for (int partition : partitions) {
            out.writeInt(partition);
        }
    }
}
