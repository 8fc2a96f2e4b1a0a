package jetagent.metrics;

import com.hazelcast.core.HazelcastInstance;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import jetagent.common.Duty;
import jetagent.engine.MemberInternals;
import jetagent.engine.MemberMetrics;
import jetagent.engine.MemberMetrics.Unit;
import jetagent.engine.PartitionSizer;

/** Publishes what the memory check needs and the engine's own metrics lack. */
public final class HeapMetrics {
    /** A member takes part in this many migrations at once by default. */
    private static final int MAX_UNITS = 10;
    /** The engine drops a metric with a tag of more than 255 characters. */
    private static final int MAX_NAME_LENGTH = 200;

    private static volatile long uncountedBytes;

    private final List<PartitionSizer> sizers = new ArrayList<>();
    private final HazelcastInstance member;
    private int errors;
    private long lastErrorNanos;

    private HeapMetrics(HazelcastInstance member) {
        this.member = member;
        int partitions = member.getPartitionService().getPartitions().size();
        for (int id = 0; id < partitions; id++) {
            sizers.add(new PartitionSizer(member, id));
        }
    }

    static void register(HazelcastInstance member) {
        if (!Duty.HEAP_METRICS.isEnabled()) {
            return;
        }
        MemberMetrics.register(member, new HeapMetrics(member)::provide);
    }

    /** The newest size of this member's partitions and their backups, without what the statistics of maps count. */
    public static long uncountedBytes() {
        return uncountedBytes;
    }

    private synchronized void provide(MemberMetrics root) {
        MemberMetrics own = root.withPrefix(AgentMetrics.PREFIX);
        own.publish("pauseTime", Unit.MS, pauseMillis());
        provideErrors(own);
        provideSizes(own);
    }

    /** The engine's own sum includes the concurrent cycles of ZGC and Shenandoah, which pause nothing. */
    private static long pauseMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().matches("ZGC|.* Cycles"))
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    private void provideErrors(MemberMetrics own) {
        int count = MemberInternals.countOutOfMemoryErrors();
        if (count != errors) {
            errors = count;
            lastErrorNanos = System.nanoTime();
        }
        if (errors > 0) {
            long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastErrorNanos);
            own.publish("outOfMemoryErrorAge", Unit.MS, age);
        }
    }

    /** Publishes nothing unless every partition has been measured, so that the operator uses its own estimate. */
    private void provideSizes(MemberMetrics own) {
        Map<Integer, List<PartitionSizer.NamedCollection>> collections = PartitionSizer.collectionsByPartition(member);
        List<PartitionSizer.Sizes> all = new ArrayList<>();
        for (PartitionSizer sizer : sizers) {
            all.add(sizer.newest());
            sizer.refresh(collections);
        }
        if (all.contains(null)) {
            return;
        }
        long replicated = all.stream().mapToLong(sizes -> sizes.replicatedBytes).sum();
        own.publish("replicatedBytes", Unit.BYTES, replicated);
        long uncounted = all.stream().mapToLong(sizes -> sizes.uncountedBytes).sum();
        uncountedBytes = uncounted;
        own.publish("uncountedBytes", Unit.BYTES, uncounted);
        all.removeIf(sizes -> sizes.unitBytes < Runtime.getRuntime().maxMemory() / 100);
        all.sort((a, b) -> Long.compare(b.unitBytes, a.unitBytes));
        for (int rank = 0; rank < Math.min(MAX_UNITS, all.size()); rank++) {
            PartitionSizer.Sizes sizes = all.get(rank);
            MemberMetrics unit = own.withDiscriminator("rank", String.valueOf(rank))
                    .withTag("kind", sizes.kind)
                    .withTag("name", sizes.name.substring(0, Math.min(MAX_NAME_LENGTH, sizes.name.length())));
            unit.publish("migrationUnitBytes", Unit.BYTES, sizes.unitBytes);
        }
    }
}
