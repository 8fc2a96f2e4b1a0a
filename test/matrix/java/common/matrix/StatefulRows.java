package matrix;

import com.hazelcast.function.ComparatorEx;
import com.hazelcast.jet.Traversers;
import com.hazelcast.jet.accumulator.LongAccumulator;
import com.hazelcast.jet.aggregate.AggregateOperation1;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.StreamStageWithKey;

import java.util.List;
import java.util.Map.Entry;
import java.util.function.Function;
import java.util.function.LongFunction;

import static com.hazelcast.jet.Util.entry;
import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.pipeline.WindowDefinition.session;
import static com.hazelcast.jet.pipeline.WindowDefinition.sliding;
import static com.hazelcast.jet.pipeline.WindowDefinition.tumbling;
import static matrix.StreamRow.ONE;

/** The stateful stages of streams. They count their input, so a lost or repeated item changes their results. */
final class StatefulRows {

    /** Both the number of keys and the length of a window. */
    private static final long SIZE = 4;

    private StatefulRows() {
    }

    static List<Row> rolling() {
        LongFunction<Long> total = index -> index + 1;
        LongFunction<Long> perKey = index -> index / SIZE + 1;
        return List.of(
                row("SourceBuilder.timestampedStream", ONE, in -> in.map(n -> n)),
                row("GeneralStage.mapStateful", total, in -> in.mapStateful(LongAccumulator::new, StatefulRows::count)),
                row("GeneralStage.filterStateful", ONE, in -> in.filterStateful(LongAccumulator::new, (seen, n) -> seen.add(1).get() == Numbers.index(n) + 1)),
                row("GeneralStage.flatMapStateful", total, in -> in.flatMapStateful(LongAccumulator::new, (seen, n) -> Traversers.singleton(count(seen, n)))),
                row("GeneralStage.rollingAggregate", total, in -> in.rollingAggregate(tally())),
                row("GeneralStageWithKey.mapStateful", perKey, in -> keyed(in).mapStateful(LongAccumulator::new, (seen, key, n) -> count(seen, n))),
                row("GeneralStageWithKey.mapStateful/expiring", index -> index % SIZE + 1,
                        in -> byWindow(in).mapStateful(SIZE, LongAccumulator::new, (seen, key, n) -> count(seen, n), (seen, key, time) -> null)),
                row("GeneralStageWithKey.filterStateful", ONE,
                        in -> keyed(in).filterStateful(LongAccumulator::new, (seen, n) -> seen.add(1).get() == Numbers.index(n) / SIZE + 1)),
                row("GeneralStageWithKey.flatMapStateful", perKey,
                        in -> keyed(in).flatMapStateful(LongAccumulator::new, (seen, key, n) -> Traversers.singleton(count(seen, n)))),
                row("GeneralStageWithKey.rollingAggregate", perKey, in -> keyed(in).rollingAggregate(tally())));
    }

    static List<Row> windows() {
        LongFunction<Long> first = index -> index % SIZE == 0 ? Long.valueOf(1) : null;
        return List.of(
                row("WindowDefinition.tumbling", atEnd(1), in -> byWindow(in).window(tumbling(SIZE)).aggregate(tally())),
                row("WindowDefinition.sliding", index -> Math.min(index + 1, SIZE), in -> in.window(sliding(SIZE, 1)).aggregate(tally())),
                row("WindowDefinition.session", atEnd(1), in -> byWindow(in).window(session(2)).aggregate(tally())),
                row("StageWithWindow.distinct", first, in -> in.map(n -> n - n % SIZE).window(tumbling(SIZE)).distinct()),
                row("StageWithWindow.aggregate", atEnd(1), in -> in.window(tumbling(SIZE)).aggregate(tally())),
                row("StageWithWindow.aggregate2", atEnd(2), in -> in.window(tumbling(SIZE)).aggregate2(tally(), copy(in), counting())),
                row("StageWithWindow.aggregate3", atEnd(3), in -> in.window(tumbling(SIZE)).aggregate3(tally(), copy(in), counting(), copy(in), counting())),
                row("StageWithKeyAndWindow.distinct", first, in -> byWindow(in.map(n -> n - n % SIZE)).window(tumbling(SIZE)).distinct()),
                row("StageWithKeyAndWindow.aggregate", ONE, in -> keyed(in).window(tumbling(SIZE)).aggregate(tally())),
                row("StageWithKeyAndWindow.aggregate2", atEnd(2),
                        in -> byWindow(in).window(tumbling(SIZE)).aggregate2(tally(), byWindow(copy(in)), counting())),
                row("StageWithKeyAndWindow.aggregate3", atEnd(3),
                        in -> byWindow(in).window(tumbling(SIZE)).aggregate3(tally(), byWindow(copy(in)), counting(), byWindow(copy(in)), counting())));
    }

    private static Row row(String name, LongFunction<Long> expected, Function<StreamStage<Long>, StreamStage<?>> stage) {
        return StreamRow.stage(name, "stateful", expected, stage);
    }

    private static LongFunction<Long> atEnd(int inputs) {
        return index -> index % SIZE == SIZE - 1 ? Long.valueOf(inputs * SIZE) : null;
    }

    private static Entry<Long, Long> count(LongAccumulator seen, Long number) {
        return entry(number, seen.add(1).get());
    }

    /** Gives the highest number and the count. */
    static AggregateOperation1<Long, ?, Entry<Long, Long>> tally() {
        return AggregateOperations.allOf(AggregateOperations.maxBy(ComparatorEx.<Long>naturalOrder()), counting(), (last, count) -> entry(last, count));
    }

    private static StreamStageWithKey<Long, Long> keyed(StreamStage<Long> numbers) {
        return numbers.groupingKey(n -> n % SIZE);
    }

    private static StreamStageWithKey<Long, Long> byWindow(StreamStage<Long> numbers) {
        return numbers.groupingKey(n -> n / SIZE);
    }

    private static StreamStage<Long> copy(StreamStage<Long> numbers) {
        return numbers.map(n -> n).setLocalParallelism(1);
    }
}
