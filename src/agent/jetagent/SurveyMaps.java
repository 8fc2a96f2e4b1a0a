package jetagent;

import com.hazelcast.aggregation.Aggregator;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializable;
import java.io.IOException;
import jetagent.common.Duty;
import jetagent.engine.MapSurvey;

/**
 * Tells a save or a restore about this member's part of many maps at once. It has the form of an aggregation, because a
 * PASSIVE cluster runs no tasks, and the member that receives an aggregation finishes it even if there are no entries.
 * src/engine/protocol/messages/survey-maps.ts writes its class name and its fields.
 */
@SuppressWarnings("serial")
public final class SurveyMaps implements Aggregator<Object, byte[]>, DataSerializable, HazelcastInstanceAware {
    private String[] maps;
    private transient HazelcastInstance member;

    @Override
    public void accumulate(Object entry) {}

    @Override
    @SuppressWarnings("rawtypes")
    public void combine(Aggregator other) {}

    /** Returns null if the engine must be asked instead. */
    @Override
    public byte[] aggregate() {
        try {
            return Duty.SURVEY_MAPS.isEnabled() ? new MapSurvey(member).describe(maps) : null;
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError unsupported) {
            return null;
        }
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        this.member = member;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeStringArray(maps);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        maps = in.readStringArray();
    }
}
