package matrix;

import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.StreamSource;

/**
 * The source of the streaming jobs: consecutive numbers, each of which is its own timestamp. The first number derives from the clock,
 * so every result shows which run it belongs to. A job that keeps its state stays in one run.
 */
final class Numbers {

    private static final long RUN_LENGTH = 1_000_000;
    private static final long INTERVAL_MILLIS = 500;

    private long next = System.currentTimeMillis() / 1_000 * RUN_LENGTH;
    private long dueAt;

    static StreamSource<Long> source() {
        return SourceBuilder.timestampedStream("numbers", context -> new Numbers())
                .<Long>fillBufferFn(Numbers::fill)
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

    private void fill(SourceBuilder.TimestampedSourceBuffer<Long> buffer) {
        if (System.currentTimeMillis() >= dueAt) {
            dueAt = System.currentTimeMillis() + INTERVAL_MILLIS;
            buffer.add(next, next);
            next++;
        }
    }
}
