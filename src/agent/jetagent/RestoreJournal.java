package jetagent;

import com.hazelcast.config.CacheSimpleConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializable;
import com.hazelcast.spi.impl.NodeEngine;
import java.io.IOException;
import java.util.concurrent.Callable;
import jetagent.common.Duty;
import jetagent.engine.MemberInternals;

/**
 * The task that a restore submits to put events back into one partition of an event journal, which the client protocol can
 * only read. src/engine/protocol/messages/event-journals.ts writes its class name and its fields.
 */
public final class RestoreJournal implements Callable<Long>, DataSerializable, HazelcastInstanceAware {
    private static final long NO_JOURNAL = 0;
    private static final long WRITTEN = 1;

    String service;
    String name;
    int partition;
    /** Whether the events replace the partition's content. Otherwise they continue it. */
    boolean replaces;

    long firstSequence;
    byte[] events;

    private HazelcastInstance member;

    @Override
    public Long call() throws Exception {
        if (!Duty.JOURNALS.isEnabledOrThrow()) {
            throw new UnsupportedOperationException("jetoperator.journals is false");
        }
        if (service.equals(MapService.SERVICE_NAME)) {
            MapConfig map = member.getConfig().findMapConfig(name);
            return map.getEventJournalConfig().isEnabled() ? write(map.getTotalBackupCount()) : NO_JOURNAL;
        }
        CacheSimpleConfig cache = member.getConfig().findCacheConfigOrNull(name.replaceFirst("^/hz/", ""));
        if (cache == null || !cache.getEventJournalConfig().isEnabled()) {
            return NO_JOURNAL;
        }
        // A cache has no journal until it is created.
        member.getDistributedObject(service, name);
        return write(cache.getBackupCount() + cache.getAsyncBackupCount());
    }

    private long write(int backups) throws Exception {
        NodeEngine engine = MemberInternals.engineOf(member);
        engine.getOperationService()
                .invokeOnPartition(service, new WriteJournalOperation(this, backups), partition)
                .get();
        return WRITTEN;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        this.member = member;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeString(service);
        out.writeString(name);
        out.writeInt(partition);
        out.writeBoolean(replaces);
        out.writeLong(firstSequence);
        out.writeByteArray(events);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        service = in.readString();
        name = in.readString();
        partition = in.readInt();
        replaces = in.readBoolean();
        firstSequence = in.readLong();
        events = in.readByteArray();
    }
}
