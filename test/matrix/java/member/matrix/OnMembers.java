package matrix;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.function.BiFunctionEx;
import com.hazelcast.function.BinaryOperatorEx;
import com.hazelcast.map.EntryProcessor;

import java.io.Serializable;
import java.util.Map.Entry;
import java.util.concurrent.Callable;

/** The classes that the engine loads outside a job. Only these are on the members' class path, so jobs depend on their uploaded JARs. */
public final class OnMembers {

    private OnMembers() {
    }

    public static final class SetToOne implements EntryProcessor<Long, Long, Void> {
        private static final long serialVersionUID = 1;

        @Override
        public Void process(Entry<Long, Long> entry) {
            entry.setValue(1L);
            return null;
        }
    }

    public static final class UpdateToOne implements BiFunctionEx<Long, Entry<Long, Long>, Long> {
        private static final long serialVersionUID = 1;

        @Override
        public Long applyEx(Long old, Entry<Long, Long> item) {
            return item.getValue();
        }
    }

    public static final class KeepLarger implements BinaryOperatorEx<Long> {
        private static final long serialVersionUID = 1;

        @Override
        public Long applyEx(Long one, Long other) {
            return Math.max(one, other);
        }
    }

    /** A task that never finishes, and shows in a map that it is running. */
    public static final class Heartbeat implements Callable<Void>, HazelcastInstanceAware, Serializable {
        public static final String MAP = "heartbeats";
        private static final long serialVersionUID = 1;

        private transient HazelcastInstance member;

        @Override
        public void setHazelcastInstance(HazelcastInstance instance) {
            member = instance;
        }

        @Override
        public Void call() throws InterruptedException {
            while (true) {
                try {
                    member.getMap(MAP).setAsync(MAP, true);
                } catch (HazelcastInstanceNotActiveException leaving) {
                    // The engine would store this exception as the task's result. See docs/reference/data-loss.md.
                }
                Thread.sleep(1_000);
            }
        }
    }
}
