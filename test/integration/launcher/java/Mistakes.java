package mistakes;

import static com.hazelcast.jet.aggregate.AggregateOperations.topN;

import com.hazelcast.jet.Jet;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.*;
import java.io.Serializable;
import java.time.Instant;
import java.util.List;

/** Jobs that fail because of one of their classes. The test edits this text to follow the operator's advice. */
public final class Mistakes {
    public static void main(String[] args) {
        Pipeline pipeline = Pipeline.create().setPreserveOrder(true);
        StreamStage<Long> numbers = pipeline.readFrom(SourceBuilder.stream("numbers", context -> new long[1])
                        .<Long>fillBufferFn((next, buffer) -> {
                            buffer.add(next[0]++);
                            Thread.sleep(20);
                        })
                        .createSnapshotFn(next -> next[0])
                        .restoreSnapshotFn((next, saved) -> next[0] = saved.get(0))
                        .build())
                .withoutTimestamps();
        if (args[0].equals("merging")) {
            numbers.map(number -> Util.entry(number % 20, 1L)).writeTo(Sinks.mapWithMerging(args[0], Long::sum));
        } else {
            results(args[0], numbers).setName("work").map(result -> Util.entry("last", result)).writeTo(Sinks.map(args[0]));
        }
        JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE);
        Jet.bootstrappedInstance().newJob(pipeline, config.setSnapshotIntervalMillis(300));
    }

    private static StreamStage<?> results(String mistake, StreamStage<Long> numbers) {
        StreamStage<List<Long>> largest;
        switch (mistake) {
            case "lookup":
                Jet.bootstrappedInstance().getMap("rates").set(mistake, new Rate());
                return numbers.mapUsingIMap("rates", number -> mistake, (Long number, Rate rate) -> rate.value);
            case "compact-lookup":
                Jet.bootstrappedInstance().getMap("rates").set(mistake, new PlainRate());
                return numbers.mapUsingIMap("rates", number -> mistake, (Long number, PlainRate rate) -> rate.value);
            case "library":
                return numbers.map(number -> Library.newMethod());
            case "key":
                return numbers.groupingKey(number -> new Visit()).mapStateful(Count::new, (count, key, number) -> number);
            case "state":
                return numbers.mapStateful(Visit::new, (visit, number) -> number);
            case "field":
                return numbers.mapStateful(Session::new, (session, number) -> number);
            case "item":
                return numbers.map(number -> new Visit());
            case "top":
            case "edited-top":
                // ABOVE
                largest = numbers.rollingAggregate(topN(3, (Long a, Long b) -> Long.compare(a, b)));
                // BELOW
                return largest.setName("largest").map(top -> top.size() < 3 || top.get(0) - top.get(2) == 2 ? "exact" : "wrong");
            case "plain":
            case "edited":
                return numbers.groupingKey(number -> new Shop(7))
                        .mapStateful(Tally::new, (tally, shop, number) -> tally.seen++ == number.longValue() ? "exact" : "wrong");
            default:
                return numbers.mapStateful(Count::new, (count, number) -> count.total++ == number ? "exact" : "wrong");
        }
    }

    public static class Rate implements Serializable {
        public int value = 7;
    }

    public static class PlainRate {
        public int value = 7;
    }

    public static class Library {
        public static int newMethod() {
            return 7;
        }
    }

    /** Compact serialization, which is the default, does not support this field. */
    static class Visit {
        Instant at = Instant.EPOCH;
    }

    static class Session implements Serializable {
        Visit first = new Visit();
    }

    static class Tally {
        int seen;
        String unused;
    }

    static class Shop {
        int zone;

        Shop(int zone) {
            this.zone = zone;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Shop && ((Shop) other).zone == zone;
        }

        @Override
        public int hashCode() {
            return zone;
        }
    }

    static class Count implements Serializable {
        long total;
    }
}
