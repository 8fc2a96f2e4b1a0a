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
import jetagent.engine.MapInternals;

/**
 * Tells a save which entries of one partition expire. It has the form of a query for any one entry, because a PASSIVE
 * cluster runs no tasks. src/engine/protocol/messages/map-entry-expiry.ts writes its class name and its fields.
 */
@SuppressWarnings("serial")
public final class FindExpiringKeys
        implements Projection<Object, byte[]>, Predicate<Object, Object>, DataSerializable, HazelcastInstanceAware {
    private String map;
    private int partition;
    private transient HazelcastInstance member;

    @Override
    public boolean apply(Map.Entry<Object, Object> entry) {
        return true;
    }

    /** Returns null if the keys are unknown. */
    @Override
    public byte[] transform(Object entry) {
        try {
            return Duty.FIND_EXPIRING.isEnabled() ? new MapInternals(member).expiringKeys(map, partition) : null;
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
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        map = in.readString();
        partition = in.readInt();
    }
}
