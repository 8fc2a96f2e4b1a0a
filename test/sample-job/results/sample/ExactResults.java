package sample;

import static com.hazelcast.jet.Util.entry;
import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.aggregate.AggregateOperations.toSet;
import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.Traversers;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.StreamSource;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.WindowDefinition;
import com.hazelcast.map.IMap;
import java.util.stream.IntStream;

/** Has four branches that the plain engine gets wrong. All follow the keys "0", "1" and so on of the map "input". */
public final class ExactResults {
    private ExactResults() {}

    public static void main(String[] arguments) {
        Pipeline pipeline = Pipeline.create();
        StreamStage<Long> times = pipeline.readFrom(times()).withNativeTimestamps(2);
        times.flatMap(time -> Traversers.traverseStream(IntStream.range(0, 300).boxed()))
                .groupingKey(copy -> copy % 100)
                .rollingAggregate(counting())
                .setName("totals")
                .writeTo(Sinks.map("totals", total -> "" + total.getKey(), total -> "" + total.getValue()));
        times.groupingKey(time -> time)
                .mapStateful(90, () -> "1", (state, key, time) -> null, (state, key, now) -> entry("" + key, state))
                .setName("timeouts")
                .writeTo(Sinks.map("timeouts"));
        times.window(WindowDefinition.sliding(3, 1))
                .aggregate(counting())
                .setName("windows")
                .writeTo(Sinks.map("windows", window -> "" + window.start(), window -> "" + window.result()));
        // The set ignores a write that the client has repeated.
        pipeline.readFrom(Sources.<String, String>mapJournal("input", START_FROM_OLDEST))
                .withTimestamps(event -> Long.parseLong(event.getKey()), 10)
                .map(event -> event.getKey())
                .window(WindowDefinition.tumbling(3))
                .aggregate(toSet())
                .setName("journal")
                .writeTo(Sinks.map("journal", window -> "" + window.start() / 3, window -> "" + window.result().size()));
        JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE);
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline, config);
    }

    /** Emits 2, 1, 0, 5, 4, 3 and so on, so that most restarts lower the watermark. */
    private static StreamSource<Long> times() {
        return SourceBuilder.timestampedStream(
                        "times", context -> new Position(context.hazelcastInstance().getMap("input")))
                .<Long>fillBufferFn((position, buffer) -> {
                    if (!position.input.containsKey("" + position.next)) {
                        Thread.sleep(50);
                        return;
                    }
                    long time = position.next + 2 - 2 * (position.next % 3);
                    position.next++;
                    buffer.add(time, time);
                })
                .createSnapshotFn(position -> position.next)
                .restoreSnapshotFn((position, saved) -> position.next = saved.get(0))
                .build();
    }

    private static final class Position {
        final IMap<String, String> input;
        long next;

        Position(IMap<String, String> input) {
            this.input = input;
        }
    }
}
