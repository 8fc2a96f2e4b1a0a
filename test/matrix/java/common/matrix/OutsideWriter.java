package matrix;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * An application that writes to a map throughout every operation, over a connection of its own. It inserts each positive key once,
 * for a job to count. It inserts negative keys too, and later updates or deletes them.
 */
final class OutsideWriter extends Thread {

    private static final Map<String, OutsideWriter> BY_MAP = new ConcurrentHashMap<>();
    /** The rounds between the insert of a negative key and its change. It is odd, because inserts and changes alternate. */
    private static final int CHANGE_DELAY = 21;

    final AtomicInteger acknowledgedRounds = new AtomicInteger();
    final AccountedMap map;

    private OutsideWriter(String name) {
        ClientConfig config = Main.newClientConfig();
        config.getConnectionStrategyConfig().getConnectionRetryConfig().setClusterConnectTimeoutMillis(Long.MAX_VALUE);
        map = new AccountedMap(HazelcastClient.newHazelcastClient(config).getMap(name));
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
                map.write(number, number);
                writeNegativeKey(number);
                acknowledgedRounds.incrementAndGet();
            } catch (RuntimeException rejected) {
                // The cluster is stopping or stopped, and has promised nothing for this write.
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    private void writeNegativeKey(long number) {
        if (number % 2 == 0) {
            map.write(-number, number);
        } else if (number % 4 == 1) {
            map.write(CHANGE_DELAY - number, number);
        } else {
            map.write(CHANGE_DELAY - number, null);
        }
    }
}
