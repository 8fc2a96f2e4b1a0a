package jetagent.results;

import com.hazelcast.internal.journal.EventJournalInitialSubscriberState;
import com.hazelcast.ringbuffer.ReadResultSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The watermark of one partition of a journal. It follows the partition's own events. It also advances to the watermark of
 * another partition, once everything that this one held at that moment has been emitted.
 *
 * <p>There are two ways to know that. A quiet partition returns nothing to a read that does not wait. A busy one is never
 * empty, but the source passes the sequence that was its newest. That alone would not do, because the source does not
 * learn of filtered or expired events at the end of a partition.
 */
final class JournalPartition {
    private final LongFunction<CompletionStage<ReadResultSet<Object>>> readWithoutWaiting;
    private final Supplier<CompletionStage<EventJournalInitialSubscriberState>> readBounds;
    private long watermark = Long.MIN_VALUE;

    private CompletableFuture<ReadResultSet<Object>> unread;
    private long watermarkIfEmpty;
    /** Saves the next probe from scanning the events that the filter has rejected. */
    private long filteredUntil;

    private boolean isBusy;
    private CompletableFuture<EventJournalInitialSubscriberState> bounds;
    private long watermarkAfterBounds;

    JournalPartition(
            LongFunction<CompletionStage<ReadResultSet<Object>>> readWithoutWaiting,
            Supplier<CompletionStage<EventJournalInitialSubscriberState>> readBounds) {
        this.readWithoutWaiting = readWithoutWaiting;
        this.readBounds = readBounds;
    }

    long watermark() {
        return watermark;
    }

    void onEvent(long ownWatermark) {
        watermark = Math.max(watermark, ownWatermark);
        filteredUntil = 0;
    }

    /** Whether the last probe has found an unread event. */
    boolean isBusy() {
        return isBusy;
    }

    boolean isProbing() {
        return unread != null;
    }

    /** The offset is that of the next event to emit. */
    void probe(long offset, long highest) {
        try {
            if (unread == null) {
                watermarkIfEmpty = highest;
                unread = readWithoutWaiting
                        .apply(Math.max(filteredUntil, offset))
                        .toCompletableFuture();
            }
            if (isBusy && bounds == null) {
                watermarkAfterBounds = highest;
                bounds = readBounds.get().toCompletableFuture();
            }
        } catch (RuntimeException unavailable) {
            isBusy = false;
            // The probe is repeated. Only the engine's own reads decide whether the job fails.
        }
    }

    void collectProbes(long offset) {
        if (unread != null && unread.isDone()) {
            boolean hasAnswer = !unread.isCompletedExceptionally();
            isBusy = hasAnswer && unread.join().size() > 0;
            if (hasAnswer && !isBusy) {
                watermark = Math.max(watermark, watermarkIfEmpty);
                filteredUntil = Math.max(filteredUntil, unread.join().getNextSequenceToReadFrom());
            }
            unread = null;
        }
        if (bounds == null || !bounds.isDone()) {
            return;
        }
        if (bounds.isCompletedExceptionally() || !isBusy) {
            bounds = null;
        } else if (offset > bounds.join().getNewestSequence()) {
            watermark = Math.max(watermark, watermarkAfterBounds);
            bounds = null;
        }
    }
}
