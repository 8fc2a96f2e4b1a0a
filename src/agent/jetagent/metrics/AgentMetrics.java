package jetagent.metrics;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.metrics.DynamicMetricsProvider;
import com.hazelcast.internal.metrics.MetricDescriptor;
import com.hazelcast.internal.metrics.MetricsCollectionContext;
import com.hazelcast.internal.metrics.ProbeLevel;
import com.hazelcast.internal.metrics.ProbeUnit;
import jetagent.common.Duty;
import jetagent.results.JobClassesPatch;
import jetagent.results.SnapshotWriterPatch;

/** Tells the operator about the agent through the engine's own metrics, which need no further port. */
public final class AgentMetrics implements DynamicMetricsProvider {
    static final String PREFIX = "jetOperator";
    /** The agent of operator 0.3.0 counts as version 1, and publishes no metrics. Version 3 collects garbage on request. */
    private static final long VERSION = 4;

    private static final AgentMetrics INSTANCE = new AgentMetrics();

    private AgentMetrics() {}

    /** The report has no version check, because it tells the operator what an untested engine lacks. */
    public static void register(Node node) {
        if (!Duty.REPORT.isEnabled()) {
            return;
        }
        CollectionRequests.register(node.nodeEngine);
        // The registry holds its providers weakly.
        node.nodeEngine.getMetricsRegistry().registerDynamicMetricsProvider(INSTANCE);
        HeapMetrics.register(node.nodeEngine);
        KafkaLagMetrics.register(node.nodeEngine);
    }

    @Override
    public void provideDynamicMetrics(MetricDescriptor root, MetricsCollectionContext context) {
        MetricDescriptor own = root.withPrefix(PREFIX);
        context.collect(own.copy(), "agentVersion", ProbeLevel.MANDATORY, ProbeUnit.ENUM, VERSION);
        long patched = SnapshotWriterPatch.isInstalled() ? 1 : 0;
        context.collect(own.copy(), "snapshotsPatched", ProbeLevel.MANDATORY, ProbeUnit.BOOLEAN, patched);
        long separated = JobClassesPatch.isInstalled() ? 1 : 0;
        context.collect(own.copy(), "jobClassesPatched", ProbeLevel.MANDATORY, ProbeUnit.BOOLEAN, separated);
    }
}
