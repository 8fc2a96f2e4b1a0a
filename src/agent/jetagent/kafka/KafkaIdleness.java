package jetagent.kafka;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static jetagent.common.Fields.field;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import jetagent.common.PrivateField;
import jetagent.common.Reflection;

/**
 * Decides when a Kafka partition is idle, so that windows stop waiting for it. The engine asks only for a time without events,
 * which also passes during a slow restore, in a backlog and behind an open transaction. Here the source must also have read
 * all that the partition held after that time (docs/design/kafka.md#idle-partitions).
 *
 * <p>It need not reach the current end, because a busy partition whose records are all filtered out must become idle too.
 */
final class KafkaIdleness {
    /** Replaces the engine's timeout. The engine adds it to the time of each event, from which this class learns that time. */
    private static final long NEVER = Long.MAX_VALUE / 4;

    private static final long IDLE = Long.MIN_VALUE;
    private static final long PAUSE_NANOS = MILLISECONDS.toNanos(500);
    private static final long SLOW_ANSWER_NANOS = SECONDS.toNanos(10);

    private final KafkaSource source;
    private final KafkaOffsets offsets;
    private final IdleProcessor processor;
    private final PrivateField<long[]> idleAt;
    private final long timeoutNanos;
    /** An older end says too little about what the partition holds now. */
    private final long maxAgeNanos;

    private final Map<Object, End> ends = new HashMap<>();
    private Future<Map<Object, Long>> answer;
    private long askedAt = System.nanoTime() - PAUSE_NANOS;
    private boolean hasTimedOut;

    /** Must precede the assignment of partitions. */
    KafkaIdleness(KafkaSource source, KafkaOffsets offsets, IdleProcessor processor)
            throws ReflectiveOperationException {
        this.source = source;
        this.offsets = offsets;
        this.processor = processor;
        idleAt = new PrivateField<>(source.eventTimes(), "markIdleAt");
        PrivateField<Long> timeout = new PrivateField<>(source.eventTimes(), "idleTimeoutNanos");
        timeoutNanos = timeout.get();
        maxAgeNanos = Math.max(timeoutNanos, SECONDS.toNanos(2));
        timeout.set(NEVER);
    }

    /** Whether the source emits watermarks, and has an idle timeout that can pass. */
    static boolean appliesTo(KafkaSource source) throws ReflectiveOperationException {
        long timeout = (Long) field(source.eventTimes(), "idleTimeoutNanos");
        return timeout > 0 && timeout < NEVER && field(source.eventTimes(), "watermarkThrottlingFrame") != null;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    /** Requires that the engine has emitted all records of the last poll, because the positions are past them. */
    void update(Map<Object, KafkaFetchState> states, long now) {
        collectAnswer(states);
        processor.update(now, timeoutNanos);
        List<Object> unknown = new ArrayList<>();
        states.forEach((partition, state) -> {
            if (isIdle(partition) && state.awaitsTransaction()) {
                // Its records will come all at once, when the other partitions may be far ahead.
                idleAt.get()[source.indexOf(partition)] = now - timeoutNanos + NEVER;
                ends.put(partition, new End(state.highWatermark, now));
                processor.wake();
            } else if (isOverdue(partition, now) && !followEnd(partition, state, now)) {
                unknown.add(partition);
            }
        });
        if (answer == null && !unknown.isEmpty() && now - askedAt >= PAUSE_NANOS) {
            askedAt = now;
            answer = offsets.requestEnds(unknown);
        }
    }

    /** Makes the partition idle once the source has passed its end. Returns false if no recent end is known. */
    private boolean followEnd(Object partition, KafkaFetchState state, long now) {
        End end = ends.get(partition);
        if (end == null || now - end.seenAt > maxAgeNanos || !isOverdue(partition, end.seenAt)) {
            return false;
        }
        if (state.position >= end.offset && !processor.isStarting()) {
            idleAt.get()[source.indexOf(partition)] = IDLE;
        }
        return true;
    }

    private void collectAnswer(Map<Object, KafkaFetchState> states) {
        if (answer == null || !answer.isDone()) {
            return;
        }
        hasTimedOut = false;
        try {
            answer.get().forEach((partition, offset) -> ends.put(partition, new End(offset, askedAt)));
        } catch (ExecutionException failure) {
            hasTimedOut = Reflection.isCausedBy(failure, "TimeoutException");
            if (!hasTimedOut) {
                // A second consumer that cannot work must not hold the windows open for good.
                states.forEach((partition, state) -> ends.put(partition, new End(state.highWatermark, askedAt)));
            }
        } catch (InterruptedException impossible) {
            Thread.currentThread().interrupt();
        }
        answer = null;
    }

    boolean lacksAnswer(long now) {
        return hasTimedOut || (answer != null && now - askedAt > SLOW_ANSWER_NANOS);
    }

    private boolean isIdle(Object partition) {
        return idleAt.get()[source.indexOf(partition)] == IDLE;
    }

    /** Whether windows still wait for a partition that, at this time, had given no event for the whole timeout. */
    boolean isOverdue(Object partition, long time) {
        return !isIdle(partition) && time - (idleAt.get()[source.indexOf(partition)] - NEVER) >= timeoutNanos;
    }

    private static final class End {
        final long offset;
        final long seenAt;

        End(long offset, long seenAt) {
            this.offset = offset;
            this.seenAt = seenAt;
        }
    }
}
