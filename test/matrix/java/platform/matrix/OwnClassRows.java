package matrix;

import com.hazelcast.jet.accumulator.MutableReference;
import com.hazelcast.jet.datamodel.Tuple2;
import com.hazelcast.jet.pipeline.GeneralStage;
import com.hazelcast.jet.pipeline.BatchStage;
import com.hazelcast.jet.pipeline.ServiceFactories;
import com.hazelcast.jet.pipeline.StreamStage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map.Entry;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;

import static com.hazelcast.jet.Util.entry;
import static com.hazelcast.jet.datamodel.Tuple2.tuple2;
import static matrix.Kind.BASE;
import static matrix.Kind.unwrap;
import static matrix.Kind.wrap;

/** Classes from the job's JAR as keys, state, items and map values. */
final class OwnClassRows {

    private OwnClassRows() {
    }

    static List<Row> all() {
        return Stream.of("RECORD", "PLAIN", "SERIALIZABLE", "DATA_SERIALIZABLE", "REGISTERED", "ENUM", "KOTLIN", "AVRO")
                .flatMap(OwnClassRows::rowsOf).toList();
    }

    private static Stream<Row> rowsOf(String kind) {
        LongFunction<Long> perKey = index -> index / BASE + 1;
        return Stream.of(
                row("GeneralStageWithKey.rollingAggregate/key-" + kind, perKey,
                        in -> in.groupingKey(n -> wrap(kind, n)).rollingAggregate(StatefulRows.tally())),
                row("GeneralStage.mapStateful/state-" + kind, index -> (index + 1) % BASE,
                        in -> in.mapStateful(() -> new MutableReference<>(wrap(kind, 0)), (state, n) -> {
                            state.set(wrap(kind, unwrap(kind, state.get()) + 1));
                            return entry(n, unwrap(kind, state.get()));
                        })),
                row("GeneralStageWithKey.mapStateful/nested-" + kind, perKey,
                        in -> in.groupingKey(n -> nested(kind, n)).mapStateful(() -> nested(kind, 0), (state, key, n) -> countInList(kind, state, n))),
                row("GeneralStage.mapUsingIMap/item-and-value-" + kind, StreamRow.ONE, in -> (StreamStage<Long>) throughMap(kind, in)),
                BatchRow.ofOwnClasses("BatchStageWithKey.aggregate/all-" + kind, in -> ((BatchStage<Long>) throughMap(kind, in))
                        .groupingKey(n -> wrap(kind, n)).aggregate(BatchRow.sum()).map(Entry::getValue)));
    }

    private static Row row(String name, LongFunction<Long> expected, Function<StreamStage<Long>, StreamStage<?>> stage) {
        return StreamRow.stage(name, Row.OWN_CLASSES, expected, stage);
    }

    private static Tuple2<String, List<Object>> nested(String kind, long number) throws ReflectiveOperationException {
        return tuple2(kind, new ArrayList<>(List.of(wrap(kind, number))));
    }

    /** The count is the sum of the list's digits. */
    private static Entry<Long, Long> countInList(String kind, Tuple2<String, List<Object>> state, long number) throws ReflectiveOperationException {
        List<Object> digits = state.f1();
        long last = unwrap(kind, digits.remove(digits.size() - 1)) + 1;
        long count = (BASE - 1L) * digits.size() + last;
        digits.add(wrap(kind, last));
        if (last == BASE - 1) {
            digits.add(wrap(kind, 0));
        }
        return entry(number, count);
    }

    /** Sends each number's object to another member, stores it in a map and looks it up. The number passes if its object is unchanged. */
    private static GeneralStage<Long> throughMap(String kind, GeneralStage<Long> numbers) {
        return numbers.map(n -> tuple2(n, wrap(kind, n))).setLocalParallelism(1)
                .rebalance()
                .mapUsingService(ServiceFactories.sharedService(context -> context).toNonCooperative(), (context, item) -> {
                    String key = context.jobConfig().getName() + kind + unwrap(kind, item.f1());
                    context.hazelcastInstance().getMap(Row.OWN_CLASSES).set(key, item.f1());
                    return tuple2(item.f0(), key);
                }).setLocalParallelism(1)
                .mapUsingIMap(Row.OWN_CLASSES, Tuple2::f1, (item, value) -> unwrap(kind, value) == item.f0() % BASE ? item.f0() : null);
    }
}
