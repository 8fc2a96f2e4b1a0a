package jetagent.leaving;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.HazelcastInstance;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import jetagent.common.Duty;
import jetagent.engine.MapInternals;
import jetagent.engine.MemberInternals;

/**
 * Flushes write-behind queues while the cluster is PASSIVE, when no client may, and reports what would end with the member.
 * The report is a system property, because a metric would predate the last write. src/engine/maps/read-stop-report.ts reads it.
 */
public final class StopPreparation {
    private static final String PROPERTY = "jetoperator.stopReport";
    private static final String PENDING = "null";
    private static final long POLL_MILLIS = 100;
    private static final long REFRESH_MILLIS = 500;
    /** The operator reads all system properties at once, and limits their size. */
    private static final int MAX_NAMES = 100;

    private final HazelcastInstance member;

    private StopPreparation(HazelcastInstance member) {
        this.member = member;
    }

    public static void register(HazelcastInstance member) {
        if (!Duty.PREPARE_STOP.isEnabled()) {
            return;
        }
        Thread thread = new Thread(new StopPreparation(member)::watch, "jet-operator-stop");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch() {
        try {
            while (true) {
                boolean isPassive = member.getCluster().getClusterState() == ClusterState.PASSIVE;
                if (isPassive) {
                    publishReport();
                } else {
                    System.setProperty(PROPERTY, PENDING);
                }
                Thread.sleep(isPassive ? REFRESH_MILLIS : POLL_MILLIS);
            }
        } catch (InterruptedException | ReflectiveOperationException | RuntimeException | LinkageError failure) {
            if (member.getLifecycleService().isRunning()) {
                System.out.println("The agent no longer prepares stops, because of " + failure);
            }
        } finally {
            System.clearProperty(PROPERTY);
        }
    }

    /** The engine's threads change what this reads, so the next attempt may succeed. Until then, there is no report. */
    private void publishReport() throws InterruptedException, ReflectiveOperationException {
        try {
            System.setProperty(PROPERTY, flushAndReport());
        } catch (RuntimeException failure) {
            if (System.clearProperty(PROPERTY) != null) {
                System.out.println("The agent could not prepare the stop and will try again, because of " + failure);
            }
        }
    }

    private String flushAndReport() throws InterruptedException, ReflectiveOperationException {
        MapInternals maps = new MapInternals(member);
        Map<String, Integer> queued = new HashMap<>(maps.flushOwnedQueues());
        // After a failed write, the engine empties the queue for a moment before it puts the entries back.
        Thread.sleep(POLL_MILLIS);
        maps.flushOwnedQueues().forEach((map, count) -> queued.merge(map, count, Math::max));
        return String.format(
                "{\"queued\":%s,\"locked\":%s,\"intercepted\":%s,\"executing\":%s}",
                array(queued.keySet().stream().map(map -> "[" + encode(map) + "," + queued.get(map) + "]")),
                array(maps.withLockedKeys().stream().map(StopPreparation::encode)),
                array(maps.withInterceptors().stream().map(StopPreparation::encode)),
                array(new MemberInternals(member).busyExecutors().stream().map(StopPreparation::encode)));
    }

    private static String array(Stream<String> items) {
        return items.sorted().limit(MAX_NAMES).collect(joining(",", "[", "]"));
    }

    /** A name can contain any character. */
    private static String encode(String name) {
        return '"' + Base64.getEncoder().encodeToString(name.getBytes(UTF_8)) + '"';
    }
}
