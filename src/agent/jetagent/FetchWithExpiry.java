package jetagent;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializable;
import com.hazelcast.projection.Projection;
import com.hazelcast.query.Predicate;
import java.io.IOException;
import java.util.Map;
import jetagent.common.Duty;
import jetagent.engine.ExpiryBatch;

/**
 * Gives a save a batch of one partition's entries with their remaining lifetimes, for which the engine needs a request
 * for each entry. It has the form of a query for any one entry, because a PASSIVE cluster runs no tasks.
 * src/engine/protocol/messages/map-entry-expiry.ts writes its class name and its fields.
 */
@SuppressWarnings("serial")
public final class FetchWithExpiry
        implements Projection<Object, byte[]>, Predicate<Object, Object>, DataSerializable, HazelcastInstanceAware {
    private String map;
    private int partition;
    private byte[] pointers;
    private int count;
    /** The time from which lifetimes count, or 0 for now. */
    private long since;

    private boolean expiresByDefault;
    private transient HazelcastInstance member;
    private transient boolean hasMatched;

    /** The engine may look at several entries, and each match would read the batch again. */
    @Override
    public boolean apply(Map.Entry<Object, Object> entry) {
        boolean isFirst = !hasMatched;
        hasMatched = true;
        return isFirst;
    }

    /** Returns null if the save must read this batch in another way. */
    @Override
    public byte[] transform(Object entry) {
        try {
            return Duty.FETCH_WITH_EXPIRY.isEnabled()
                    ? new ExpiryBatch(member, map, partition, since, expiresByDefault).read(pointers, count)
                    : null;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unsupported) {
            return null;
        }
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        this.member = member;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeString(map);
        out.writeInt(partition);
        out.writeByteArray(pointers);
        out.writeInt(count);
        out.writeLong(since);
        out.writeBoolean(expiresByDefault);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        map = in.readString();
        partition = in.readInt();
        pointers = in.readByteArray();
        count = in.readInt();
        since = in.readLong();
        expiresByDefault = in.readBoolean();
    }
}
