package jetagent;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.metrics.DynamicMetricsProvider;
import com.hazelcast.internal.metrics.MetricDescriptor;
import com.hazelcast.internal.metrics.MetricsCollectionContext;
import com.hazelcast.internal.metrics.ProbeLevel;
import com.hazelcast.internal.metrics.ProbeUnit;
import java.util.Set;

/** Tells the operator about the agent through the engine's own metrics, which need no further port. */
final class AgentMetrics implements DynamicMetricsProvider {
    static final String PREFIX = "jetOperator";
    /** The agent of operator 0.3.0 counts as version 1, and publishes no metrics. */
    private static final long VERSION = 2;

    private static final AgentMetrics INSTANCE = new AgentMetrics();

    private AgentMetrics() {}

    /** The agent runs before the member exists, and Hazelcast has no event for a new member. */
    static void publishAfterStart() {
        Thread thread = new Thread(AgentMetrics::register, "jet-operator-metrics");
        thread.setDaemon(true);
        thread.start();
    }

    private static void register() {
        try {
            Node node = ((HazelcastInstanceProxy) awaitMember()).getOriginal().node;
            // The registry holds its providers weakly.
            node.nodeEngine.getMetricsRegistry().registerDynamicMetricsProvider(INSTANCE);
            HeapMetrics.register(node.nodeEngine);
        } catch (InterruptedException | RuntimeException | LinkageError failure) {
            System.out.println("The agent publishes no metrics, because of " + failure);
        }
    }

    private static HazelcastInstance awaitMember() throws InterruptedException {
        // An earlier lookup would initialize Hazelcast's classes before the main method has configured them.
        while (Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("hz."))) {
            Thread.sleep(500);
        }
        // The lookup blocks while the member is starting.
        Set<HazelcastInstance> members = Hazelcast.getAllHazelcastInstances();
        return members.iterator().next();
    }

    @Override
    public void provideDynamicMetrics(MetricDescriptor root, MetricsCollectionContext context) {
        MetricDescriptor own = root.withPrefix(PREFIX);
        context.collect(own.copy(), "agentVersion", ProbeLevel.MANDATORY, ProbeUnit.ENUM, VERSION);
        long patched = SnapshotWriterPatch.isInstalled() ? 1 : 0;
        context.collect(own.copy(), "snapshotsPatched", ProbeLevel.MANDATORY, ProbeUnit.BOOLEAN, patched);
    }
}
