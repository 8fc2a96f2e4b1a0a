package jetagent.metrics;

import com.hazelcast.client.Client;
import com.hazelcast.client.ClientListener;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.logging.ILogger;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import jetagent.engine.MemberMetrics;
import jetagent.engine.MemberMetrics.Unit;

/**
 * Collects garbage when the operator connects with a label that asks for it, and publishes the remaining heap under that
 * label until the connection ends. The last collection runs while the engine gathers its metrics, so that the heap and
 * the map statistics describe the same moment.
 */
final class CollectionRequests implements ClientListener {
    private static final String LABEL_PREFIX = "jet-operator.io/collect/";
    private static final long PREPARING = -2;
    private static final long DUE = -1;
    private static final long UNSUPPORTED = 0;

    /** The used heap or one of the states above, by label. */
    private final Map<String, Long> requests = new ConcurrentHashMap<>();

    private final ILogger logger;

    private CollectionRequests(ILogger logger) {
        this.logger = logger;
    }

    static void register(HazelcastInstance member) {
        CollectionRequests instance =
                new CollectionRequests(member.getLoggingService().getLogger(CollectionRequests.class));
        member.getClientService().addClientListener(instance);
        MemberMetrics.register(member, instance::provide);
    }

    @Override
    public void clientConnected(Client client) {
        for (String label : client.getLabels()) {
            if (label.matches(LABEL_PREFIX + "(young|full)/\\w{1,32}")) {
                requests.put(label, DUE);
            } else if (label.matches(LABEL_PREFIX + "concurrent/\\w{1,32}")) {
                requests.put(label, PREPARING);
                Thread cycle = new Thread(() -> runCycle(label), "jet-operator-collection");
                cycle.setDaemon(true);
                cycle.start();
            }
        }
    }

    @Override
    public void clientDisconnected(Client client) {
        requests.keySet().removeAll(client.getLabels());
    }

    /** Cycles take turns, because each changes an option of the JVM and restores it. */
    private synchronized void runCycle(String label) {
        try {
            requests.replace(label, requests.containsKey(label) && GarbageCollection.concurrent() ? DUE : UNSUPPORTED);
        } catch (InterruptedException | RuntimeException | OutOfMemoryError failure) {
            requests.replace(label, UNSUPPORTED);
        }
    }

    private void provide(MemberMetrics root) {
        requests.forEach((label, state) -> {
            if (state == PREPARING) {
                return;
            }
            long used = state == DUE ? collect(label.split("/")[2]) : state;
            requests.replace(label, used);
            MemberMetrics own = root.withPrefix(AgentMetrics.PREFIX).withDiscriminator("request", label);
            own.publish("collectedHeap", Unit.BYTES, used);
        });
    }

    private long collect(String kind) {
        try {
            if (!(kind.equals("full") ? GarbageCollection.full() : GarbageCollection.young())) {
                return UNSUPPORTED;
            }
        } catch (OutOfMemoryError full) {
            // An error would end the engine's metrics for good.
            return Runtime.getRuntime().maxMemory();
        }
        long used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        logger.info("The operator requested a " + kind + " garbage collection, which left " + (used >> 20) + " MiB.");
        return used;
    }
}
