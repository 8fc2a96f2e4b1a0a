import com.hazelcast.core.HazelcastInstance;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/** Fills the heap, with data or with garbage. */
final class LargeStructures {
    private static final int ITEM_BYTES = 20_000;

    private LargeStructures() {
    }

    /** Maps and multimaps get all their entries in one partition. */
    static String fill(HazelcastInstance member, String kind, String name, int megabytes) {
        BiConsumer<Integer, byte[]> add = adder(member, kind, name);
        boolean isHot = kind.equals("map") || kind.equals("cache");
        for (int key = 0, left = megabytes * 1_000_000 / ITEM_BYTES; left > 0; key++) {
            if (!isHot || member.getPartitionService().getPartition(key).getPartitionId() == 0) {
                add.accept(key, ByteBuffer.allocate(ITEM_BYTES).putInt(key).array());
                left--;
            }
        }
        return "filled";
    }

    private static BiConsumer<Integer, byte[]> adder(HazelcastInstance member, String kind, String name) {
        switch (kind) {
            case "queue":
                return (key, item) -> member.getQueue(name).add(item);
            case "list":
                return (key, item) -> member.getList(name).add(item);
            case "set":
                return (key, item) -> member.getSet(name).add(item);
            case "ringbuffer":
                return (key, item) -> member.getRingbuffer(name).add(item);
            case "multimap":
                return (key, item) -> member.getMultiMap(name).put("hot", item);
            case "map":
                return (key, item) -> member.getMap(name).set(key, item);
            case "replicatedMap":
                return (key, item) -> member.getReplicatedMap(name).put(key, item);
            case "cache":
                return (key, item) -> putInCache(member.getCacheManager(), name, key, item);
            default:
                throw new IllegalArgumentException(kind);
        }
    }

    /** The JCache API is not on the compiler's class path. */
    private static void putInCache(Object caches, String name, Object key, Object item) {
        try {
            Object cache = caches.getClass().getMethod("getCache", String.class).invoke(caches, name);
            Class.forName("javax.cache.Cache").getMethod("put", Object.class, Object.class).invoke(cache, key, item);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /** Returns how many items remain. */
    static String drain(HazelcastInstance member, String queue, int items) {
        for (int left = items; left > 0; left -= 500) {
            member.getQueue(queue).drainTo(new ArrayList<>(), Math.min(500, left));
        }
        return String.valueOf(member.getQueue(queue).size());
    }

    /** Produces up to 200 MB of garbage per second until the member ends. */
    static String churn() {
        byte[][] recent = new byte[100][];
        Thread thread = new Thread(() -> {
            while (true) {
                Arrays.setAll(recent, index -> new byte[2_000]);
                LockSupport.parkNanos(1_000_000);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return "churning";
    }
}
