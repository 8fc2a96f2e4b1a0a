package matrix;

import com.hazelcast.jet.accumulator.LongAccumulator;
import com.hazelcast.jet.aggregate.AggregateOperation1;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.pipeline.BatchSource;
import com.hazelcast.jet.pipeline.BatchStage;
import com.hazelcast.jet.pipeline.BatchStageWithKey;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.test.TestSources;

import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A branch of the batch job. It reads the numbers from 1 to a count, and its output must have the same sum. */
final class BatchRow extends Row {

    static final String INPUT = "batch-input";
    static final int COUNT = 2_000;
    /** This exceeds the queues behind the source, so the map is still being read while partitions migrate. */
    static final int MAP_COUNT = 15_000;

    final int count;
    final Supplier<BatchSource<?>> source;
    final UnaryOperator<BatchStage<Long>> stage;

    private BatchRow(String name, String job, int count, Supplier<BatchSource<?>> source, UnaryOperator<BatchStage<Long>> stage) {
        super(name, job);
        this.count = count;
        this.source = source;
        this.stage = stage;
    }

    static List<Row> all() {
        return List.of(
                new BatchRow("Sources.map", "batch", MAP_COUNT, () -> Sources.map(INPUT), in -> in),
                source("Sources.cache", () -> Sources.cache(INPUT)),
                source("Sources.list", () -> Sources.list(INPUT)),
                source("TestSources.items", () -> TestSources.items(numbers(COUNT))),
                source("TestSources.itemsDistributed", () -> TestSources.itemsDistributed(numbers(COUNT))),
                source("SourceBuilder.batch", BatchRow::built),
                stage("BatchStage.sort", in -> in.sort().filterStateful(LongAccumulator::new, (seen, n) -> seen.add(1).get() == n)),
                stage("BatchStage.distinct", in -> in.merge(copy(in)).distinct()),
                stage("BatchStage.aggregate", in -> in.aggregate(sum())),
                stage("BatchStage.aggregate2", in -> in.aggregate2(sum(), copy(in), sum()).map(sums -> 2 * sums.f0() - sums.f1())),
                stage("BatchStage.aggregate3", in -> in.aggregate3(sum(), copy(in), sum(), copy(in), sum()).map(sums -> sums.f0() + sums.f1() - sums.f2())),
                stage("BatchStageWithKey.distinct", in -> in.merge(copy(in)).groupingKey(n -> n).distinct()),
                stage("BatchStageWithKey.aggregate", in -> keyed(in).aggregate(sum()).map(e -> e.getValue())),
                stage("BatchStageWithKey.aggregate2",
                        in -> keyed(in).aggregate2(sum(), keyed(copy(in)), sum()).map(e -> 2 * e.getValue().f0() - e.getValue().f1())),
                stage("BatchStageWithKey.aggregate3", in -> keyed(in).aggregate3(sum(), keyed(copy(in)), sum(), keyed(copy(in)), sum())
                        .map(e -> e.getValue().f0() + e.getValue().f1() - e.getValue().f2())));
    }

    static List<Long> numbers(int count) {
        return LongStream.rangeClosed(1, count).boxed().collect(Collectors.toList());
    }

    static AggregateOperation1<Long, ?, Long> sum() {
        return AggregateOperations.summingLong(n -> n);
    }

    static Row ofOwnClasses(String name, UnaryOperator<BatchStage<Long>> stage) {
        return new BatchRow(name, OWN_CLASSES + "-batch", COUNT / 4, () -> TestSources.items(numbers(COUNT / 4)), stage);
    }

    private static Row source(String name, Supplier<BatchSource<?>> source) {
        return new BatchRow(name, "batch", COUNT, source, in -> in);
    }

    private static Row stage(String name, UnaryOperator<BatchStage<Long>> stage) {
        return new BatchRow(name, "batch", COUNT, BatchRow::built, stage);
    }

    private static BatchSource<Long> built() {
        return SourceBuilder.batch("numbers", context -> numbers(COUNT)).<Long>fillBufferFn((numbers, buffer) -> {
            numbers.forEach(buffer::add);
            buffer.close();
        }).build();
    }

    private static BatchStageWithKey<Long, Long> keyed(BatchStage<Long> numbers) {
        return numbers.groupingKey(n -> n % 10);
    }

    private static BatchStage<Long> copy(BatchStage<Long> numbers) {
        return numbers.map(n -> n).setLocalParallelism(1);
    }
}
