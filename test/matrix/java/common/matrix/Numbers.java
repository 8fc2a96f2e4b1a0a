package matrix;

import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.StreamSource;

/**
 * The source of the streaming jobs: consecutive numbers, each of which is its own timestamp. The first number derives from the clock,
 * so every result shows which run it belongs to. A job that keeps its state stays in one run.
 */
final class Numbers {

    private static final long RUN_LENGTH = 1_000_000;
    /** A pause of the job is caught up with only for this long. */
    private static final long BACKLOG_MILLIS = 300;

    private long next = System.currentTimeMillis() / 1_000 * RUN_LENGTH;
    private long dueAt;

    static StreamSource<Long> source(long intervalMillis) {
        return SourceBuilder.timestampedStream("numbers", context -> new Numbers())
                .<Long>fillBufferFn((numbers, buffer) -> numbers.fill(buffer, intervalMillis))
                .createSnapshotFn(numbers -> numbers.next)
                .restoreSnapshotFn((numbers, saved) -> numbers.next = saved.get(0))
                .build();
    }

    /** The position of a number in its run. */
    static long index(long number) {
        return number % RUN_LENGTH;
    }

    /** The first number of the run. */
    static long run(long number) {
        return number - index(number);
    }

    private void fill(SourceBuilder.TimestampedSourceBuffer<Long> buffer, long intervalMillis) {
        long now = System.currentTimeMillis();
        for (dueAt = Math.max(dueAt, now - BACKLOG_MILLIS); dueAt <= now; dueAt += intervalMillis) {
            buffer.add(next, next);
            next++;
        }
    }
}
