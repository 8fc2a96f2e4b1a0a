package sample;

import com.hazelcast.jet.accumulator.LongAccumulator;
import com.hazelcast.jet.datamodel.Tuple2;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.ServiceFactories;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.StreamSource;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.test.TestSources;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static com.hazelcast.jet.Util.entry;

/**
 * The program of the JetJob tests. It counts like {@link SampleJob}, but writes each result under a new key, so that a
 * repeated result stays visible. A value has the form {@code n:count:ok|BAD:origin:version:writtenAt}.
 * It accepts the arguments of {@link Arguments}, and also {@code version}, {@code stage}, {@code behavior},
 * {@code lookupMillis} and {@code idleKeys}.
 */
public final class VersionedJob {

    private enum Behavior {
        Count, FailAtStart, FailOnRequest, UnreliableSink, ListSink, Batch, MainThrows, MainHangs, NoJob, TwoJobs
    }

    private static final long NO_LOOKUP = -1;

    private VersionedJob() {
    }

    public static void main(String[] args) throws InterruptedException {
        List<String> remaining = new ArrayList<>(Arrays.asList(args));
        String version = take(remaining, "version", "v1") + System.getenv().getOrDefault("VERSION_SUFFIX", "");
        String stage = take(remaining, "stage", "count");
        Behavior behavior = Behavior.valueOf(take(remaining, "behavior", "Count"));
        long lookupMillis = Long.parseLong(take(remaining, "lookupMillis", String.valueOf(NO_LOOKUP)));
        long idleKeys = Long.parseLong(take(remaining, "idleKeys", "0"));
        Arguments arguments = Arguments.parse(remaining.toArray(new String[0]));
        switch (behavior) {
            case MainThrows:
                throw new IllegalStateException("main of " + version + " fails on purpose");
            case MainHangs:
                Thread.sleep(Long.MAX_VALUE);
                break;
            case NoJob:
                break;
            case Batch:
                SampleJob.submit(batch(arguments, version), arguments);
                break;
            case TwoJobs:
                Engine.submit(stream(arguments, version, stage, behavior, lookupMillis), SampleJob.config(arguments));
                Engine.submit(batch(arguments, version), SampleJob.config(arguments).setName("second"));
                break;
            default:
                Pipeline pipeline = stream(arguments, version, stage, behavior, lookupMillis);
                if (idleKeys > 0) {
                    addIdleKeys(pipeline, idleKeys);
                }
                SampleJob.submit(pipeline, arguments);
        }
    }

    /** Returns the pipeline with the stage {@code lookup}, for tests that submit it from inside a member. */
    public static Pipeline withLookup(String[] args, long lookupMillis) {
        return stream(Arguments.parse(args), "v1", "count", Behavior.Count, lookupMillis);
    }

    /** Removes the argument {@code name=value} from the list and returns its value. */
    private static String take(List<String> arguments, String name, String otherwise) {
        for (int index = 0; index < arguments.size(); index++) {
            if (arguments.get(index).startsWith(name + "=")) {
                return arguments.remove(index).substring(name.length() + 1);
            }
        }
        return otherwise;
    }

    private static Pipeline stream(Arguments arguments, String version, String stage, Behavior behavior, long lookupMillis) {
        int keys = arguments.keys;
        int stateBytes = arguments.stateBytes;
        Pipeline pipeline = Pipeline.create();
        StreamStage<Tuple2<Long, Long>> numbers = lookupMillis == NO_LOOKUP
                ? pipeline.readFrom(numbers(arguments.rate, version, behavior)).withoutTimestamps()
                : lookUp(pipeline.readFrom(timedNumbers(arguments.rate)).withNativeTimestamps(0), lookupMillis);
        if (behavior == Behavior.FailOnRequest) {
            numbers = failOnRequest(numbers, arguments.map);
        }
        if (behavior == Behavior.ListSink) {
            numbers.writeTo(Sinks.list("numbers"));
        }
        numbers.groupingKey(number -> number.f0() % keys)
                .mapStateful(
                        () -> new KeyState(stateBytes),
                        (state, key, number) -> result(state.update(key, number.f0(), keys) + ":" + number.f1(), version))
                .setName(stage)
                .writeTo(behavior == Behavior.UnreliableSink
                        ? UnreliableSink.of(arguments.map, version)
                        : Sinks.<String, String>map(arguments.map));
        return pipeline;
    }

    /** Adds a branch that creates this many small keys at full speed, and then only carries them from snapshot to snapshot. */
    private static void addIdleKeys(Pipeline pipeline, long count) {
        StreamSource<Long> keys = SourceBuilder.stream("new-keys", context -> new LongAccumulator())
                .<Long>fillBufferFn((next, buffer) -> {
                    for (long end = Math.min(count, next.get() + 1_024); next.get() < end; next.add(1)) {
                        buffer.add(next.get());
                    }
                })
                .createSnapshotFn(LongAccumulator::get)
                .restoreSnapshotFn((next, saved) -> next.set(saved.get(0)))
                .build();
        pipeline.readFrom(keys)
                .withoutTimestamps()
                .groupingKey(key -> key)
                .mapStateful(LongAccumulator::new, (state, key, item) -> state.add(1).get())
                .setName("idle-keys")
                .writeTo(Sinks.noop());
    }

    /** With FailAtStart, the source fails while it is created, so that no snapshot can complete first. */
    private static StreamSource<Tuple2<Long, Long>> numbers(long rate, String version, Behavior behavior) {
        return SourceBuilder
                .stream("numbers", context -> {
                    if (behavior == Behavior.FailAtStart) {
                        throw new IllegalStateException("version " + version + " fails on purpose");
                    }
                    return new Numbers(rate, 0);
                })
                .<Tuple2<Long, Long>>fillBufferFn(Numbers::fill)
                .createSnapshotFn(Numbers::save)
                .restoreSnapshotFn((numbers, saved) -> numbers.restore(saved.get(0)))
                .build();
    }

    private static StreamSource<Tuple2<Long, Long>> timedNumbers(long rate) {
        return SourceBuilder.timestampedStream("numbers", context -> new Numbers(rate, 0))
                .<Tuple2<Long, Long>>fillBufferFn(Numbers::fillWithEventTime)
                .createSnapshotFn(Numbers::save)
                .restoreSnapshotFn((numbers, saved) -> numbers.restore(saved.get(0)))
                .build();
    }

    /** Waits for each item, as a blocking call to another service does. One processor keeps the numbers in order. */
    private static <T> StreamStage<T> lookUp(StreamStage<T> items, long millis) {
        StreamStage<T> delayed = items.mapUsingService(
                ServiceFactories.sharedService(context -> millis).toNonCooperative(),
                (delay, item) -> {
                    Thread.sleep(delay);
                    return item;
                });
        return delayed.setName("lookup").setLocalParallelism(1);
    }

    /** Fails for as long as the map {@code failures} has the value {@code fail} under this key. */
    private static <T> StreamStage<T> failOnRequest(StreamStage<T> items, String key) {
        StreamStage<T> checked = items.<String, String, T>mapUsingIMap("failures", item -> key, (item, request) -> {
            if ("fail".equals(request)) {
                throw new IllegalStateException("the test requested a failure");
            }
            return item;
        });
        // Parallel lookups would reorder the numbers.
        return checked.setLocalParallelism(1);
    }

    /** Writes one result for each of the numbers 0, 1 and 2, and completes. */
    private static Pipeline batch(Arguments arguments, String version) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.items(0, 1, 2))
                .map(number -> result(number + ":1:ok:0", version))
                .writeTo(Sinks.map(arguments.map));
        return pipeline;
    }

    private static Map.Entry<String, String> result(String counted, String version) {
        return entry(UUID.randomUUID().toString(), counted + ":" + version + ":" + System.currentTimeMillis());
    }
}
