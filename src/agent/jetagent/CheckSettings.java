package jetagent;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializable;
import java.io.IOException;
import java.util.concurrent.Callable;
import jetagent.settings.SettingsCheck;

/**
 * The task with which the operator asks whether this member could apply edited settings in place. It changes nothing.
 * src/engine/member-settings.ts writes its class name and its field.
 */
public final class CheckSettings implements Callable<String>, DataSerializable, HazelcastInstanceAware {
    private String file;
    private HazelcastInstance member;

    @Override
    public String call() throws InterruptedException {
        return SettingsCheck.answer(member, file);
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        this.member = member;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeString(file);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        file = in.readString();
    }
}
