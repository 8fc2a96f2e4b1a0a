package matrix;

import com.hazelcast.jet.datamodel.Tuple2;
import com.hazelcast.jet.datamodel.Tuple3;
import com.hazelcast.jet.datamodel.WindowResult;
import com.hazelcast.jet.pipeline.Sink;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.StreamSource;
import com.hazelcast.jet.pipeline.StreamStage;

import java.util.HashMap;
import java.util.Map;
import java.util.Map.Entry;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

import static com.hazelcast.jet.Util.entry;

/** A branch of a streaming job. It turns the {@link Numbers} into results, which it writes to an output of its own. */
final class StreamRow extends Row {

    static final LongFunction<Long> ONE = index -> 1L;

    /** The result for a position in the run, or null if there must be none. */
    final LongFunction<Long> expected;
    private final BiConsumer<StreamStage<Long>, String> attach;
    private Function<String, Iterable<?>> read = output -> Main.client().getMap(output).entrySet();
    private UnaryOperator<String> lostItem = output -> "map/" + output;

    private StreamRow(String name, String job, LongFunction<Long> expected, BiConsumer<StreamStage<Long>, String> attach) {
        super(name, job);
        this.expected = expected;
        this.attach = attach;
    }

    static StreamRow stage(String name, String job, LongFunction<Long> expected, Function<StreamStage<Long>, StreamStage<?>> stage) {
        return new StreamRow(name, job, expected, (numbers, output) -> write(stage.apply(numbers).setName(name).setLocalParallelism(1), output));
    }

    /** These sinks deliver at least once, so a repeated result is correct. */
    static StreamRow sink(String name, String kind, Function<String, Sink<? super Entry<Long, Long>>> sink, Function<String, Iterable<?>> read) {
        StreamRow row = new StreamRow(name, "sinks", ONE, (numbers, output) -> spread(numbers).writeTo(sink.apply(output)));
        row.read = read;
        row.lostItem = output -> kind + "/" + output;
        return row;
    }

    static StreamRow mapSink(String name, Function<String, Sink<? super Entry<Long, Long>>> sink) {
        return sink(name, "map", sink, output -> Main.client().getMap(output).entrySet());
    }

    static StreamRow mapJournal(String name, Function<String, StreamSource<?>> source) {
        return journal(name, "map-journal", Sinks::map, source);
    }

    static StreamRow cacheJournal(String name, Function<String, StreamSource<?>> source) {
        StreamRow row = journal(name, "cache-journal", Sinks::cache, source);
        row.lostItem = output -> "cache/journal." + output;
        return row;
    }

    /** The job itself writes to the structure whose journal it reads, so events arrive throughout every operation. */
    private static StreamRow journal(String name, String job, Function<String, Sink<Entry<Long, Long>>> sink, Function<String, StreamSource<?>> source) {
        return new StreamRow(name, job, ONE, (numbers, output) -> {
            spread(numbers).writeTo(sink.apply("journal." + output));
            write(numbers.getPipeline().readFrom(source.apply("journal." + output)).withoutTimestamps().setName(name), output);
        });
    }

    void attach(StreamStage<Long> numbers, String jobName) {
        attach.accept(numbers, output(jobName));
    }

    Map<Long, Long> results(String jobName) {
        Map<Long, Long> results = new HashMap<>();
        for (Object item : read.apply(output(jobName))) {
            results.put(result(item).getKey(), result(item).getValue());
        }
        return results;
    }

    /** The entry of {@code status.notKept} that would explain missing results. */
    String lostItem(String jobName) {
        return lostItem.apply(output(jobName));
    }

    private String output(String jobName) {
        return jobName + "." + name.replace('/', '-');
    }

    private static StreamStage<Entry<Long, Long>> spread(StreamStage<Long> numbers) {
        return numbers.rebalance().map(number -> entry(number, 1L)).setLocalParallelism(1);
    }

    private static void write(StreamStage<?> stage, String output) {
        stage.writeTo(Sinks.<Object, Long, Long>map(output, item -> result(item).getKey(), item -> result(item).getValue())).setLocalParallelism(1);
    }

    /** Unwraps the output of any stage to a number and its result. The results of a co-aggregation are added up. */
    private static Entry<Long, Long> result(Object item) {
        if (item instanceof Long) {
            return entry((Long) item, 1L);
        }
        if (item instanceof WindowResult) {
            return result(((WindowResult<?>) item).result());
        }
        if (item instanceof Tuple3) {
            Tuple3<?, ?, ?> parts = (Tuple3<?, ?, ?>) item;
            return result(Tuple2.tuple2(parts.f0(), (Long) parts.f1() + (Long) parts.f2()));
        }
        Entry<?, ?> pair = (Entry<?, ?>) item;
        if (pair.getKey() instanceof Entry) {
            return entry(result(pair.getKey()).getKey(), result(pair.getKey()).getValue() + (Long) pair.getValue());
        }
        return pair.getValue() instanceof Entry ? result(pair.getValue()) : entry((Long) pair.getKey(), (Long) pair.getValue());
    }
}
