package jetagent.metrics;

import com.hazelcast.instance.impl.OutOfMemoryErrorDispatcher;
import com.hazelcast.internal.metrics.DynamicMetricsProvider;
import com.hazelcast.internal.metrics.MetricDescriptor;
import com.hazelcast.internal.metrics.MetricsCollectionContext;
import com.hazelcast.internal.metrics.ProbeLevel;
import com.hazelcast.internal.metrics.ProbeUnit;
import com.hazelcast.spi.impl.NodeEngineImpl;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import jetagent.common.Duty;

/** Publishes what the memory check needs and the engine's own metrics lack. */
public final class HeapMetrics implements DynamicMetricsProvider {
    /** A member takes part in this many migrations at once by default. */
    private static final int MAX_UNITS = 10;
    /** The engine drops a metric with a tag of more than 255 characters. */
    private static final int MAX_NAME_LENGTH = 200;

    /** The registry holds its providers weakly. */
    private static HeapMetrics instance;

    private static volatile long uncountedBytes;

    private final List<PartitionSizer> sizers = new ArrayList<>();
    private final NodeEngineImpl engine;
    private int errors;
    private long lastErrorNanos;

    private HeapMetrics(NodeEngineImpl engine) {
        this.engine = engine;
        for (int id = 0; id < engine.getPartitionService().getPartitionCount(); id++) {
            sizers.add(new PartitionSizer(engine, id));
        }
    }

    static void register(NodeEngineImpl engine) {
        if (!Duty.HEAP_METRICS.isEnabled()) {
            return;
        }
        instance = new HeapMetrics(engine);
        engine.getMetricsRegistry().registerDynamicMetricsProvider(instance);
    }

    /** The newest size of this member's partitions and their backups, without what the statistics of maps count. */
    public static long uncountedBytes() {
        return uncountedBytes;
    }

    @Override
    public synchronized void provideDynamicMetrics(MetricDescriptor root, MetricsCollectionContext context) {
        MetricDescriptor own = root.withPrefix(AgentMetrics.PREFIX);
        context.collect(own.copy(), "pauseTime", ProbeLevel.MANDATORY, ProbeUnit.MS, pauseMillis());
        provideErrors(own, context);
        provideSizes(own, context);
    }

    /** The engine's own sum includes the concurrent cycles of ZGC and Shenandoah, which pause nothing. */
    private static long pauseMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().matches("ZGC|.* Cycles"))
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    private void provideErrors(MetricDescriptor own, MetricsCollectionContext context) {
        int count = OutOfMemoryErrorDispatcher.getOutOfMemoryErrorCount();
        if (count != errors) {
            errors = count;
            lastErrorNanos = System.nanoTime();
        }
        if (errors > 0) {
            long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastErrorNanos);
            context.collect(own.copy(), "outOfMemoryErrorAge", ProbeLevel.MANDATORY, ProbeUnit.MS, age);
        }
    }

    /** Publishes nothing unless every partition has been measured, so that the operator uses its own estimate. */
    private void provideSizes(MetricDescriptor own, MetricsCollectionContext context) {
        Map<Integer, List<PartitionSizer.NamedCollection>> collections = PartitionSizer.collectionsByPartition(engine);
        List<PartitionSizer.Sizes> all = new ArrayList<>();
        for (PartitionSizer sizer : sizers) {
            all.add(sizer.newest());
            sizer.refresh(collections);
        }
        if (all.contains(null)) {
            return;
        }
        long replicated = all.stream().mapToLong(sizes -> sizes.replicatedBytes).sum();
        context.collect(own.copy(), "replicatedBytes", ProbeLevel.MANDATORY, ProbeUnit.BYTES, replicated);
        long uncounted = all.stream().mapToLong(sizes -> sizes.uncountedBytes).sum();
        uncountedBytes = uncounted;
        context.collect(own.copy(), "uncountedBytes", ProbeLevel.MANDATORY, ProbeUnit.BYTES, uncounted);
        all.removeIf(sizes -> sizes.unitBytes < Runtime.getRuntime().maxMemory() / 100);
        all.sort((a, b) -> Long.compare(b.unitBytes, a.unitBytes));
        for (int rank = 0; rank < Math.min(MAX_UNITS, all.size()); rank++) {
            PartitionSizer.Sizes sizes = all.get(rank);
            MetricDescriptor unit = own.copy()
                    .withDiscriminator("rank", String.valueOf(rank))
                    .withTag("kind", sizes.kind)
                    .withTag("name", sizes.name.substring(0, Math.min(MAX_NAME_LENGTH, sizes.name.length())));
            context.collect(unit, "migrationUnitBytes", ProbeLevel.MANDATORY, ProbeUnit.BYTES, sizes.unitBytes);
        }
    }
}
