package jetagent.engine;

import static jetagent.common.Fields.field;

import com.hazelcast.config.MapStoreConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.mapstore.MapStoreContext;
import com.hazelcast.map.impl.mapstore.writebehind.WriteBehindManager;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import jetagent.common.Duty;
import jetagent.common.Fields;

/**
 * Keeps the write-behind queue of a partition backup for one more write delay. Each member counts that delay from its own
 * start, and assumes that the owner has written everything older. A new member therefore discards the queues that it gets,
 * even that of a partition which it is about to own.
 *
 * <p>Maps without write coalescing are left alone, because longer queues could reach their capacity and fail writes.
 */
public final class BackupQueueDelay {
    private static final String PROPERTY = "hazelcast.map.replica.scheduled.task.delay.seconds";
    private static final long ENGINE_DEFAULT_SECONDS = 5;
    private static final long POLL_MILLIS = 1_000;

    private static volatile boolean isInstalled;

    private BackupQueueDelay() {}

    /** Partitions can arrive before the agent has found the member, so each map starts with a delay that discards nothing. */
    public static void install() {
        if (Duty.KEEP_WRITE_QUEUES.isEnabled() && System.getProperty(PROPERTY) == null) {
            System.setProperty(PROPERTY, String.valueOf(Integer.MAX_VALUE));
            isInstalled = true;
        }
    }

    /** The member's configuration takes precedence over the system property, and is the user's choice. */
    public static void register(HazelcastInstance member) {
        if (!isInstalled || member.getConfig().getProperties().containsKey(PROPERTY)) {
            return;
        }
        Thread thread = new Thread(() -> watch(member), "jet-operator-write-queues");
        thread.setDaemon(true);
        thread.start();
    }

    private static void watch(HazelcastInstance member) {
        try {
            MapService maps = MemberInternals.engineOf(member).getService(MapService.SERVICE_NAME);
            while (true) {
                Map<String, ?> containers = maps.getMapServiceContext().getMapContainers();
                for (Object container : containers.values()) {
                    setDelay((MapStoreContext) field(container, "mapStoreContext"));
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException | ReflectiveOperationException | RuntimeException | LinkageError failure) {
            System.clearProperty(PROPERTY);
            System.out.println("Write-behind queues can lose entries when a member joins, because of " + failure);
        }
    }

    private static void setDelay(MapStoreContext store) throws ReflectiveOperationException {
        if (!(store.getMapStoreManager() instanceof WriteBehindManager)) {
            return;
        }
        MapStoreConfig config = store.getMapStoreConfig();
        long seconds = ENGINE_DEFAULT_SECONDS + (config.isWriteCoalescing() ? config.getWriteDelaySeconds() : 0);
        Object worker = field(store.getMapStoreManager(), "storeWorker");
        Fields.find(worker, "backupDelayMillis").setLong(worker, TimeUnit.SECONDS.toMillis(seconds));
    }
}
