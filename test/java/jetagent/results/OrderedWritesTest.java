package jetagent.results;

import static java.util.Arrays.asList;
import static java.util.Collections.singletonMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OrderedWritesTest {
    private final List<String> sent = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<CompletableFuture<Void>> batches = new ArrayList<>();
    private CompletableFuture<Void> inFlight;

    private OrderedWrites write(OrderedWrites.Join join, Object... keys) {
        OrderedWrites writes = new OrderedWrites(
                entries -> {
                    if (entries.containsKey("invalid")) throw new IllegalArgumentException();
                    sent.add(entries.toString());
                    inFlight = new CompletableFuture<>();
                    return inFlight;
                },
                join,
                failures::add);
        for (Object key : keys) {
            batches.add(writes.add(singletonMap(key, batches.size())).toCompletableFuture());
        }
        return writes;
    }

    @Test
    void joinsTheWaitingBatchesWithEveryValue() {
        OrderedWrites writes = write(OrderedWrites.Join.ANY_KEYS, "a", "a", "b", "a");
        assertEquals(asList("{a=0}"), sent);
        inFlight.complete(null);
        writes.sendIfIdle();
        assertEquals(asList("{a=0}", "{a=1, b=2, a=3}"), sent);
        assertTrue(batches.get(0).isDone());
        assertFalse(batches.get(1).isDone());
    }

    @Test
    void givesAStoreEachValueInAWriteOfItsOwn() {
        write(OrderedWrites.Join.DISTINCT_KEYS, "a", "a", "b", "a").sendAll();
        assertEquals(asList("{a=0}", "{a=1, b=2}", "{a=3}"), sent);
    }

    @Test
    void givesAStoreEachValueOfKeysWithoutEquality() {
        write(OrderedWrites.Join.DISTINCT_KEYS, new byte[1], new byte[1], new byte[1])
                .sendAll();
        assertEquals(3, sent.size());
    }

    @Test
    void givesAStoreEachValueOfFullBatches() {
        Map<Object, Object> window = new HashMap<>();
        for (int key = 0; key < 1_024; key++) {
            window.put(key, 0);
        }
        OrderedWrites writes = write(OrderedWrites.Join.DISTINCT_KEYS, "a");
        batches.add(writes.add(window).toCompletableFuture());
        batches.add(writes.add(window).toCompletableFuture());
        writes.sendAll();
        assertEquals(3, sent.size());
    }

    @Test
    void writesTheBatchesBeforeAnInvalidOne() {
        write(OrderedWrites.Join.ANY_KEYS, "a", "b", "invalid", "c").sendAll();
        assertEquals(asList("{a=0}", "{b=1}"), sent);
        assertEquals(1, failures.size());
    }

    @Test
    void reportsAFailureAndLetsNoSnapshotSucceed() {
        OrderedWrites writes = write(OrderedWrites.Join.ANY_KEYS, "a", "a");
        Exception failure = new IllegalStateException();
        inFlight.completeExceptionally(failure);
        writes.sendIfIdle();
        assertEquals(asList(failure), failures);
        assertEquals(1, sent.size());
        assertFalse(batches.get(0).isDone());
    }
}
