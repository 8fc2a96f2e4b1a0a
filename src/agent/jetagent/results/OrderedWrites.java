package jetagent.results;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends one write at a time. Batches that arrive meanwhile are joined into the next write, so that a slow network makes the
 * writes larger instead of rarer. The caller limits the number of unfinished batches, and calls from one thread.
 */
final class OrderedWrites {
    /** Keeps the packets of large values, and the time that one write takes from other jobs, within bounds. */
    private static final int FULL_WRITE = 8_192;

    /** A sink with such batches cannot keep up. */
    private static final int FULL_BATCH = 1_024;

    private static final Object UNCOMPARABLE_KEY = new Object();

    enum Join {
        ANY_KEYS,
        DISTINCT_KEYS
    }

    private final Function<Map<Object, Object>, CompletionStage<Void>> send;
    private final Join join;
    private final Consumer<Throwable> onFailure;
    private final Deque<Write> waiting = new ArrayDeque<>();
    /** Stays set after a failure, because later values must not be written without the earlier ones. */
    private volatile boolean isSending;

    OrderedWrites(Function<Map<Object, Object>, CompletionStage<Void>> send, Join join, Consumer<Throwable> onFailure) {
        this.send = send;
        this.join = join;
        this.onFailure = onFailure;
    }

    /** Copies the batch, which Jet 4 reuses. The result completes when the batch is written, and never after a failure. */
    CompletionStage<Void> add(Map<Object, Object> batch) {
        Set<Object> keys = join == Join.DISTINCT_KEYS ? keysToKeepApart(batch) : Collections.emptySet();
        Write write = waiting.peekLast();
        if (write == null || write.entries.size() >= FULL_WRITE || keys.stream().anyMatch(write.keys::contains)) {
            write = new Write();
            waiting.add(write);
        }
        write.batchStarts.push(write.entries.size());
        write.entries.addAll(batch.entrySet());
        write.keys.addAll(keys);
        sendIfIdle();
        return write.done;
    }

    private static Set<Object> keysToKeepApart(Map<Object, Object> batch) {
        Set<Object> keys = new HashSet<>(batch.keySet());
        if (batch.size() >= FULL_BATCH) {
            // If the engine repeats keys within a write itself, keeping it apart would only slow the sink down.
            return keys.size() < batch.size() ? Collections.emptySet() : keys;
        }
        // The map compares serialized keys, so any two keys without their own equality may be the same.
        if (keys.stream()
                .anyMatch(key -> Objects.hashCode(key) == System.identityHashCode(key) && !(key instanceof Enum))) {
            keys.add(UNCOMPARABLE_KEY);
        }
        return keys;
    }

    void sendIfIdle() {
        if (!isSending && !waiting.isEmpty()) {
            sendNext();
        }
    }

    /** Gives up the order. */
    void sendAll() {
        while (!waiting.isEmpty()) {
            sendNext();
        }
    }

    private void sendNext() {
        Write write = waiting.remove();
        isSending = true;
        CompletableFuture<Void> done = write.done;
        try {
            send.apply(write).whenComplete((result, failure) -> finish(done, failure));
        } catch (RuntimeException failure) {
            sendEarlierBatches(write);
            finish(done, failure);
        }
    }

    /** One invalid entry makes the map refuse the whole write, but the engine would have written the batches before it. */
    private void sendEarlierBatches(Write write) {
        while (write.batchStarts.size() > 1) {
            write.entries.subList(write.batchStarts.pop(), write.entries.size()).clear();
            try {
                send.apply(write).exceptionally(alreadyFailing -> null);
                return;
            } catch (RuntimeException refused) {
                // The invalid entry is in an earlier batch.
            }
        }
    }

    private void finish(CompletableFuture<Void> done, Throwable failure) {
        if (failure != null) {
            onFailure.accept(failure);
            return;
        }
        isSending = false;
        done.complete(null);
    }

    /** Keeps every value of a repeated key, because the map's journal and listeners must see each one. */
    private static final class Write extends AbstractMap<Object, Object> {
        final List<Entry<Object, Object>> entries = new ArrayList<>();
        final Deque<Integer> batchStarts = new ArrayDeque<>();
        final Set<Object> keys = new HashSet<>();
        final CompletableFuture<Void> done = new CompletableFuture<>();

        @Override
        public Set<Entry<Object, Object>> entrySet() {
            return new AbstractSet<Entry<Object, Object>>() {
                @Override
                public Iterator<Entry<Object, Object>> iterator() {
                    return entries.iterator();
                }

                @Override
                public int size() {
                    return entries.size();
                }
            };
        }
    }
}
