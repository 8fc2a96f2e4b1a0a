package sample;

import com.hazelcast.jet.datamodel.Tuple2;
import com.hazelcast.jet.pipeline.SourceBuilder.SourceBuffer;
import com.hazelcast.jet.pipeline.SourceBuilder.TimestampedSourceBuffer;

import static com.hazelcast.jet.datamodel.Tuple2.tuple2;

/**
 * The job's source: 0, 1, 2 … at a steady rate, each with the time of number 0. Where that is wanted it blocks at one of them, as a call
 * does that is never answered; not any more once it has gone on from a snapshot.
 */
final class Numbers {

    private static final int MOST_AT_ONCE = 1_024;

    private final long rate;
    private long blockAt;
    private long next;
    private long origin = System.currentTimeMillis();
    /** The pace counts from here, so that a pause of the job is not caught up with. */
    private long paceFrom;
    private long pacedSince = System.nanoTime();

    /** @param blockAt 0: never. */
    Numbers(long rate, long blockAt) {
        this.rate = rate;
        this.blockAt = blockAt;
    }

    void fill(SourceBuffer<Tuple2<Long, Long>> buffer) {
        if (blockAt > 0 && next >= blockAt) {
            block();
        }
        long until = endOfBatch();
        while (next < until) {
            buffer.add(tuple2(next++, origin));
        }
    }

    /** The event time of a number is when it was due, so the watermark lag grows while the job cannot keep up. */
    void fillWithEventTime(TimestampedSourceBuffer<Tuple2<Long, Long>> buffer) {
        long pacedSinceMillis = System.currentTimeMillis() - (System.nanoTime() - pacedSince) / 1_000_000;
        for (long until = endOfBatch(); next < until; next++) {
            buffer.add(tuple2(next, origin), pacedSinceMillis + (next - paceFrom) * 1_000 / rate);
        }
    }

    private long endOfBatch() {
        long due = paceFrom + (System.nanoTime() - pacedSince) * rate / 1_000_000_000L;
        return Math.min(due, next + MOST_AT_ONCE);
    }

    private static void block() {
        while (true) {
            try {
                Thread.sleep(1_000);
            } catch (InterruptedException e) {
                // What waits for an answer from a socket does not hear of it either.
            }
        }
    }

    Tuple2<Long, Long> save() {
        return tuple2(next, origin);
    }

    void restore(Tuple2<Long, Long> saved) {
        next = saved.f0();
        blockAt = 0;
        origin = saved.f1();
        paceFrom = next;
        pacedSince = System.nanoTime();
    }
}
