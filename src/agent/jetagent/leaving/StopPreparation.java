package jetagent.leaving;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.hazelcast.client.Client;
import com.hazelcast.client.ClientListener;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.HazelcastInstance;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import jetagent.common.Duty;
import jetagent.engine.MapInternals;
import jetagent.engine.MemberInternals;
import jetagent.engine.WriteBehindFlush;

/**
 * Flushes write-behind queues for a save, and reports what would end with the member. It flushes once when a save connects
 * with a label that asks for it, and repeatedly while the cluster is PASSIVE. The reports are system properties, because a
 * metric would predate the last write. flush-through-agents.ts and read-stop-report.ts in src/engine/maps read them.
 */
public final class StopPreparation implements ClientListener {
    private static final String STOP_REPORT = "jetoperator.stopReport";
    private static final String FLUSH_REPORT = "jetoperator.flushReport";
    private static final String FLUSH_LABEL = "jet-operator.io/flush/\\w{1,32}";
    private static final String PENDING = "null";
    private static final long POLL_MILLIS = 100;
    private static final long REFRESH_MILLIS = 500;
    /** The operator reads all system properties at once, and limits their size. */
    private static final int MAX_NAMES = 100;

    private final HazelcastInstance member;
    private final WriteBehindFlush flush;
    /** The label of the newest connection that asks for a flush, as long as it is open. */
    private final AtomicReference<String> request = new AtomicReference<>();

    private String flushedRequest;

    private StopPreparation(HazelcastInstance member) {
        this.member = member;
        flush = new WriteBehindFlush(member);
    }

    public static void register(HazelcastInstance member) {
        if (!Duty.PREPARE_STOP.isEnabled()) {
            return;
        }
        StopPreparation preparation = new StopPreparation(member);
        member.getClientService().addClientListener(preparation);
        Thread thread = new Thread(preparation::watch, "jet-operator-stop");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void clientConnected(Client client) {
        client.getLabels().stream().filter(label -> label.matches(FLUSH_LABEL)).forEach(request::set);
    }

    @Override
    public void clientDisconnected(Client client) {
        request.updateAndGet(label -> label != null && client.getLabels().contains(label) ? null : label);
    }

    private void watch() {
        try {
            while (true) {
                if (member.getCluster().getClusterState() == ClusterState.PASSIVE) {
                    publishReport();
                    Thread.sleep(REFRESH_MILLIS);
                } else {
                    System.setProperty(FLUSH_REPORT, flushOnRequest());
                    System.setProperty(STOP_REPORT, PENDING);
                    Thread.sleep(POLL_MILLIS);
                }
            }
        } catch (InterruptedException | ReflectiveOperationException | RuntimeException | LinkageError failure) {
            if (member.getLifecycleService().isRunning()) {
                System.out.println("The agent no longer prepares stops, because of " + failure);
            }
        } finally {
            System.clearProperty(STOP_REPORT);
            System.clearProperty(FLUSH_REPORT);
        }
    }

    private String flushOnRequest() throws InterruptedException {
        String label = request.get();
        if (label == null || !label.equals(flushedRequest)) {
            flush.withdraw();
        }
        if (label == null) {
            return PENDING;
        }
        if (!label.equals(flushedRequest)) {
            flushQueues();
            flushedRequest = label;
        }
        return String.format("{\"request\":\"%s\",\"queued\":%s}", label, queues(flush.remaining()));
    }

    /** The first request misses a queue that the engine has emptied for a moment after a failed write. */
    private Map<String, Integer> flushQueues() throws InterruptedException {
        flush.request();
        Thread.sleep(POLL_MILLIS);
        return flush.request();
    }

    /** The engine's threads change what this reads, so the next attempt may succeed. Until then, there is no report. */
    private void publishReport() throws InterruptedException, ReflectiveOperationException {
        try {
            System.setProperty(STOP_REPORT, flushAndReport());
        } catch (RuntimeException failure) {
            if (System.clearProperty(STOP_REPORT) != null) {
                System.out.println("The agent could not prepare the stop and will try again, because of " + failure);
            }
        }
    }

    private String flushAndReport() throws InterruptedException, ReflectiveOperationException {
        Map<String, Integer> queued = flushQueues();
        MapInternals maps = new MapInternals(member);
        return String.format(
                "{\"queued\":%s,\"locked\":%s,\"intercepted\":%s,\"executing\":%s}",
                queues(queued),
                array(maps.withLockedKeys().stream().map(StopPreparation::encode)),
                array(maps.withInterceptors().stream().map(StopPreparation::encode)),
                array(new MemberInternals(member).busyExecutors().stream().map(StopPreparation::encode)));
    }

    private static String queues(Map<String, Integer> queued) {
        return array(queued.keySet().stream().map(map -> "[" + encode(map) + "," + queued.get(map) + "]"));
    }

    private static String array(Stream<String> items) {
        return items.sorted().limit(MAX_NAMES).collect(joining(",", "[", "]"));
    }

    /** A name can contain any character. */
    private static String encode(String name) {
        return '"' + Base64.getEncoder().encodeToString(name.getBytes(UTF_8)) + '"';
    }
}
