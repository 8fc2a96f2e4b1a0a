package jetagent.engine;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.metrics.DynamicMetricsProvider;
import com.hazelcast.internal.metrics.MetricDescriptor;
import com.hazelcast.internal.metrics.MetricsCollectionContext;
import com.hazelcast.internal.metrics.ProbeLevel;
import com.hazelcast.internal.metrics.ProbeUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Adds values to one round of the engine's metrics. Each instance stands for one set of tags. */
public final class MemberMetrics {
    /** The registry holds its providers weakly. */
    private static final List<DynamicMetricsProvider> PROVIDERS = new CopyOnWriteArrayList<>();

    /** The engine's units of the same names. */
    public enum Unit {
        BOOLEAN,
        BYTES,
        COUNT,
        ENUM,
        MS
    }

    private final MetricDescriptor descriptor;
    private final MetricsCollectionContext context;

    private MemberMetrics(MetricDescriptor descriptor, MetricsCollectionContext context) {
        this.descriptor = descriptor;
        this.context = context;
    }

    /** The source is called in each round, and must not keep its argument. */
    public static void register(HazelcastInstance member, Consumer<MemberMetrics> source) {
        DynamicMetricsProvider provider = (root, context) -> source.accept(new MemberMetrics(root, context));
        PROVIDERS.add(provider);
        MemberInternals.engineOf(member).getMetricsRegistry().registerDynamicMetricsProvider(provider);
    }

    public MemberMetrics withPrefix(String prefix) {
        return new MemberMetrics(descriptor.copy().withPrefix(prefix), context);
    }

    public MemberMetrics withDiscriminator(String tag, String value) {
        return new MemberMetrics(descriptor.copy().withDiscriminator(tag, value), context);
    }

    public MemberMetrics withTag(String tag, String value) {
        return new MemberMetrics(descriptor.copy().withTag(tag, value), context);
    }

    public void publish(String name, Unit unit, long value) {
        context.collect(descriptor.copy(), name, ProbeLevel.MANDATORY, ProbeUnit.valueOf(unit.name()), value);
    }
}
