package matrix;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.map.IMap;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** An application that writes consecutive numbers to a map throughout every operation, over a connection of its own. */
final class OutsideWriter extends Thread {

    private static final Map<String, OutsideWriter> BY_MAP = new ConcurrentHashMap<>();

    final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final IMap<Long, Long> map;

    private OutsideWriter(String name) {
        ClientConfig config = Main.newClientConfig();
        config.getConnectionStrategyConfig().getConnectionRetryConfig().setClusterConnectTimeoutMillis(Long.MAX_VALUE);
        map = HazelcastClient.newHazelcastClient(config).getMap(name);
        start();
    }

    /** The first call starts the writer, which ends with this JVM. */
    static OutsideWriter of(String map) {
        return BY_MAP.computeIfAbsent(map, OutsideWriter::new);
    }

    @Override
    public void run() {
        for (long number = System.currentTimeMillis(); ; number++) {
            try {
                map.set(number, number);
                acknowledged.add(number);
                // Updates of negative keys give the journal more events than the map has entries.
                map.set(-1 - number % 50, number);
            } catch (RuntimeException rejected) {
                // The cluster is stopping or stopped, and has promised nothing for this write.
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }
}
