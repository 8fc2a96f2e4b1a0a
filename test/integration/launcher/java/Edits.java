import static com.hazelcast.jet.aggregate.AggregateOperations.*;
import static com.hazelcast.jet.pipeline.WindowDefinition.*;

import com.hazelcast.config.Config;
import com.hazelcast.core.*;
import com.hazelcast.function.*;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.*;
import com.hazelcast.jet.accumulator.LongAccumulator;
import com.hazelcast.jet.aggregate.*;
import com.hazelcast.jet.config.*;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.impl.*;
import com.hazelcast.jet.impl.pipeline.PipelineImpl;
import com.hazelcast.jet.kafka.KafkaSources;
import com.hazelcast.jet.pipeline.*;
import java.io.Serializable;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import jetlauncher.program.ClassFields;
import jetlauncher.program.StateShape;

/**
 * Forces edits of a pipeline through on a real member, and prints the shapes and the outcome of each. An edit is harmless
 * if the new job then computes what it would have computed had it run from the start.
 */
public class Edits {
    interface Stages {
        StreamStage<Map.Entry<String, String>> after(StreamStage<Long> numbers);
    }

    static class Total implements Serializable {
        long value;
    }

    static class Sum implements Serializable {
        long value;
    }

    static class Remainder implements FunctionEx<Long, Long> {
        public Long applyEx(Long number) {
            return number % 4;
        }
    }

    static final Map<String, String> RESULTS = new ConcurrentHashMap<>();
    static volatile long limit;
    static volatile boolean isRead;
    static HazelcastInstance member;

    public static void main(String[] unused) throws Exception {
        Config config = new Config().setProperty("hazelcast.partition.count", "7");
        config.setProperty("hazelcast.phone.home.enabled", "false").setProperty("hazelcast.logging.type", "none");
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        config.getJetConfig().setEnabled(true);
        member = Hazelcast.newHazelcastInstance(config);
        try {
            editWindows();
            editStatefulStages();
            editAggregates();
            swapStages();
            print("an added topic", reading("a:9092", "orders"), reading("a:9092", "orders", "refunds"), "not run");
            print("another broker", reading("a:9092", "orders"), reading("b:9092", "orders"), "not run");
            print("another topic", reading("a:9092", "orders"), reading("a:9092", "refunds"), "not run");
        } finally {
            member.getLifecycleService().terminate();
        }
    }

    static void editWindows() throws Exception {
        FunctionEx<Long, Long> key = number -> number % 4;
        Stages old = windows(key, tumbling(60), counting());
        force("no change", old, old);
        force("an added filter", old, numbers -> old.after(numbers.filter(number -> number >= 0)));
        force("an added rebalance", old, numbers -> old.after(numbers.rebalance().map(number -> number)));
        force("a rewritten key function", old, windows(number -> number & 3, tumbling(60), counting()));
        force("a key function as a class", old, windows(new Remainder(), tumbling(60), counting()));
        force("a key that is declared as Number", old, Edits.<Number>windows(number -> number % 4, tumbling(60), counting()));
        force("the same window as a sliding one", old, windows(key, sliding(60, 60), counting()));
        force("a count as a sum of ones", old, windows(key, tumbling(60), summingLong(number -> 1)));
        force("another output format", old, windows(key, tumbling(60), counting().andThen(count -> count + " items")));
        force("a shorter window", old, windows(key, tumbling(25), counting()));
        force("a longer window", old, windows(key, tumbling(200), counting()));
        force("another slide", windows(key, sliding(60, 30), counting()), windows(key, sliding(60, 20), counting()));
        force("a session window", old, windows(key, session(2), counting()));
        force("another key type in a window", old, windows(number -> (int) (number % 4), tumbling(60), counting()));
        force("another accumulator", old, windows(key, tumbling(60), averagingLong(number -> number)));
        force("another meaning of the key", old, windows(number -> number % 2, tumbling(60), counting()));
        Stages sum = windows(key, tumbling(60), summingLong(number -> number));
        force("a sum instead of a count", old, sum);
        force("a sum of another value", sum, windows(key, tumbling(60), summingLong(number -> 2 * number)));
    }

    static void editStatefulStages() throws Exception {
        FunctionEx<Long, Long> key = number -> number % 4;
        Stages old = stateful(key, Total::new, total -> ++total.value);
        FunctionEx<Map<String, Long>, Long> count = counts -> counts.merge("all", 1L, Long::sum);
        force("rewritten logic", old, stateful(key, () -> new Total(), total -> total.value += 1));
        force("another class of Map", stateful(key, HashMap::new, count), stateful(key, TreeMap::new, count));
        force("another key type", old, stateful(number -> "" + number % 4, Total::new, total -> ++total.value));
        force("another state class", old, stateful(key, Sum::new, sum -> ++sum.value));
        force(
                "another type within a key",
                stateful(number -> Util.entry(number % 4, "a"), Total::new, total -> ++total.value),
                stateful(number -> Util.entry((int) (number % 4), "a"), Total::new, total -> ++total.value));
    }

    static void editAggregates() throws Exception {
        AggregateOperation1<Long, ?, Long> count = counting();
        AggregateOperation1<Long, ?, Long> sum = summingLong(number -> number);
        AggregateOperation1<Long, ?, Long> own = AggregateOperation.withCreate(LongAccumulator::new)
                .<Long>andAccumulate((total, number) -> total.add(1))
                .andExportFinish(LongAccumulator::get);
        ComparatorEx<Long> order = ComparatorEx.comparingLong(number -> number);
        force("a filter within a count", rolling(count), rolling(filtering(number -> number >= 0, count)));
        force("a count of the program's own", rolling(count), rolling(own));
        force("a part of the program's own", rolling(allOf(count, sum)), rolling(allOf(own, sum)));
        force("a minimum as a reversed maximum", rolling(minBy(order)), rolling(maxBy(ComparatorEx.<Long>reverseOrder())));
        force("a rolling sum instead of a count", rolling(count), rolling(sum));
        force("a sum instead of a count without a key", unkeyed(count), unkeyed(sum));
        force("a minimum instead of a maximum", rolling(maxBy(order)), rolling(minBy(order)));
        force("a second part", rolling(own), rolling(allOf(own, sum)));
        force("a third part", rolling(allOf(count, sum)), rolling(allOf(count, sum, maxBy(order))));
        force("exchanged parts", rolling(allOf(count, sum)), rolling(allOf(sum, count)));
        force("another part in a builder", rolling(built(List.of(own, sum))), rolling(built(List.of(own, sum, count))));
        force("a sum within groups", rolling(groupingBy(number -> 0, count)), rolling(groupingBy(number -> 0, sum)));
    }

    static void swapStages() throws Exception {
        Stages old = numbers -> multiples(numbers, 1).merge(multiples(numbers, 7));
        force("swapped unnamed stages", old, numbers -> multiples(numbers, 7).merge(multiples(numbers, 1)));
        force("swapped stages with their generated names", old, numbers -> multiples(numbers, 7)
                .setName("map-stateful-keyed-2")
                .merge(multiples(numbers, 1).setName("map-stateful-keyed")));
    }

    static StreamStage<Map.Entry<String, String>> multiples(StreamStage<Long> numbers, int factor) {
        return numbers.groupingKey(number -> number % 4)
                .mapStateful(Total::new, (total, key, number) -> Util.entry(factor + " at " + number, "" + (total.value += factor)));
    }

    static AggregateOperation1<Long, ?, ?> built(List<AggregateOperation1<Long, ?, Long>> parts) {
        AllOfAggregationBuilder<Long> builder = allOfBuilder();
        parts.forEach(builder::add);
        return builder.build();
    }

    static Stages rolling(AggregateOperation1<Long, ?, ?> operation) {
        return numbers -> numbered(numbers.groupingKey(number -> 0).rollingAggregate(operation));
    }

    static Stages unkeyed(AggregateOperation1<Long, ?, ?> operation) {
        return numbers -> numbered(numbers.rollingAggregate(operation));
    }

    /** A rolling result does not say which number it belongs to, so a second stage counts the results. */
    static StreamStage<Map.Entry<String, String>> numbered(StreamStage<?> results) {
        return results.setName("count")
                .mapStateful(Total::new, (position, result) -> Util.entry("" + position.value++, "" + result));
    }

    static <K> Stages windows(FunctionEx<Long, K> key, WindowDefinition window, AggregateOperation1<? super Long, ?, ?> operation) {
        return numbers -> numbers.groupingKey(key)
                .window(window)
                .aggregate(operation)
                .setName("count")
                .map(result -> Util.entry(result.key() + " until " + result.end(), "" + result.result()));
    }

    static <K, S> Stages stateful(FunctionEx<Long, K> key, SupplierEx<S> create, FunctionEx<S, Long> count) {
        return numbers -> numbers.groupingKey(key)
                .mapStateful(create, (state, ignored, number) -> Util.entry("" + number, "" + count.apply(state)))
                .setName("count");
    }

    static Pipeline pipeline(Stages stages) {
        StreamSource<Long> source = SourceBuilder.timestampedStream("numbers", context -> new long[1])
                .<Long>fillBufferFn((next, buffer) -> {
                    isRead = next[0] == limit;
                    for (; next[0] < limit; next[0]++) buffer.add(next[0], next[0]);
                })
                .createSnapshotFn(next -> next[0])
                .restoreSnapshotFn((next, saved) -> next[0] = saved.get(0))
                .build();
        Pipeline pipeline = Pipeline.create();
        stages.after(pipeline.readFrom(source).withNativeTimestamps(0))
                .writeTo(SinkBuilder.sinkBuilder("results", context -> RESULTS)
                        .<Map.Entry<String, String>>receiveFn((all, each) -> all.merge(each.getKey(), each.getValue(), String::concat))
                        .build());
        return pipeline;
    }

    static Pipeline reading(String broker, String... topics) {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", broker);
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(KafkaSources.kafka(properties, topics)).withoutTimestamps().setName("input").writeTo(Sinks.noop());
        return pipeline;
    }

    static void force(String edit, Stages before, Stages after) throws Exception {
        Map<String, String> expected = run(after, 1_000, null, null);
        run(before, 170, null, edit);
        Map<String, String> actual = run(after, 500, edit, null);
        String outcome = actual == null ? "fails" : !actual.isEmpty() && expected.entrySet().containsAll(actual.entrySet()) ? "harmless" : "wrong";
        print(edit, pipeline(before), pipeline(after), outcome);
    }

    /** Returns the results up to this number, or null if the job has failed. */
    static Map<String, String> run(Stages stages, long until, String startFrom, String exportTo) throws Exception {
        RESULTS.clear();
        limit = until;
        isRead = false;
        JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE).setInitialSnapshotName(startFrom);
        Job job = member.getJet().newJob(pipeline(stages), config.setSuspendOnFailure(true));
        boolean isRequested = false;
        for (; job.getStatus() != JobStatus.SUSPENDED; Thread.sleep(20)) {
            if (!isRead || isRequested) continue;
            // A failure during the suspension would count as the suspension.
            Thread.sleep(300);
            try {
                job.suspend();
                isRequested = true;
            } catch (IllegalStateException notRunning) {
                // The job is failing.
            }
        }
        // The engine records the cause just after the status.
        while (new JobRepository(member).getJobExecutionRecord(job.getId()).getSuspensionCause() == null) Thread.sleep(20);
        boolean hasFailed = job.getSuspensionCause().dueToError();
        if (exportTo != null) {
            int index = new JobRepository(member).getJobExecutionRecord(job.getId()).dataMapIndex();
            String snapshot = JobRepository.snapshotDataMapName(job.getId(), index);
            member.getMap(JobRepository.exportedSnapshotMapName(exportTo)).putAll(new HashMap<>(member.getMap(snapshot)));
        }
        return hasFailed ? null : new HashMap<>(RESULTS);
    }

    static void print(String edit, Pipeline before, Pipeline after, String outcome) {
        ((PipelineImpl) before).toDag();
        ((PipelineImpl) after).toDag();
        ClassFields classes = new ClassFields(new JobConfig(), Edits.class.getClassLoader());
        JsonObject shapes = new JsonObject().add("before", StateShape.of(before, classes)).add("after", StateShape.of(after, classes));
        System.out.println(shapes.add("edit", edit).add("outcome", outcome));
    }
}
