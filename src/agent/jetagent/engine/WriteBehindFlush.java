package jetagent.engine;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.impl.mapstore.writebehind.WriteBehindStore;
import com.hazelcast.map.impl.mapstore.writebehind.WriteBehindStore.Sequence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ends the write delay of the queues in this member's own partitions, without waiting for the stores. Unlike {@code
 * IMap.flush}, it leaves the queues of partition backups alone, which a flush discards even if the store is down.
 */
public final class WriteBehindFlush {
    private final HazelcastInstance member;
    private final Map<WriteBehindStore, Request> requests = new HashMap<>();

    public WriteBehindFlush(HazelcastInstance member) {
        this.member = member;
    }

    /**
     * Returns the length of all queues by map. It skips a queue whose previous request is unfinished, because requests would
     * pile up while the store is down.
     */
    public Map<String, Integer> request() {
        forgetFinished();
        new MapInternals(member).ownedWriteBehindQueues().forEach((store, map) -> {
            if (requests.containsKey(store) || store.softFlush() == 0) {
                return;
            }
            List<Sequence> sequences = new ArrayList<>(store.getFlushSequences());
            if (!sequences.isEmpty()) {
                requests.put(store, new Request(map, sequences.get(sequences.size() - 1)));
            }
        });
        return requestedQueues();
    }

    /** Returns the length of the queues whose requests are unfinished, by map. */
    public Map<String, Integer> remaining() {
        forgetFinished();
        return requestedQueues();
    }

    private Map<String, Integer> requestedQueues() {
        Map<String, Integer> queued = new HashMap<>();
        // After a failed write, the engine empties the queue for a moment before it puts the entries back.
        requests.forEach((store, request) ->
                queued.merge(request.map, Math.max(1, store.notFinishedOperationsCount()), Integer::sum));
        return queued;
    }

    /** A request would otherwise be copied to the partition's next backup, which would discard its queue. */
    public void withdraw() {
        requests.forEach((store, request) -> store.getFlushSequences().remove(request.sequence));
        requests.clear();
    }

    private void forgetFinished() {
        requests.entrySet().removeIf(each -> !each.getKey().getFlushSequences().contains(each.getValue().sequence));
    }

    private static final class Request {
        final String map;
        final Sequence sequence;

        Request(String map, Sequence sequence) {
            this.map = map;
            this.sequence = sequence;
        }
    }
}
