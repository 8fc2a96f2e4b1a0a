package jetlauncher.program;

import static com.hazelcast.jet.aggregate.AggregateOperations.allOf;
import static com.hazelcast.jet.aggregate.AggregateOperations.bottomN;
import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.aggregate.AggregateOperations.filtering;
import static com.hazelcast.jet.aggregate.AggregateOperations.groupingBy;
import static com.hazelcast.jet.aggregate.AggregateOperations.maxBy;
import static com.hazelcast.jet.aggregate.AggregateOperations.sorting;
import static com.hazelcast.jet.aggregate.AggregateOperations.topN;
import static java.util.Collections.emptyList;
import static java.util.Collections.singletonList;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.hazelcast.function.ComparatorEx;
import com.hazelcast.function.SupplierEx;
import com.hazelcast.internal.json.JsonValue;
import com.hazelcast.jet.aggregate.AggregateOperation1;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.datamodel.Tuple2;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.WindowDefinition;
import com.hazelcast.jet.pipeline.test.TestSources;
import java.io.Serializable;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@SuppressWarnings("UnusedVariable")
class SavedFunctionsTest {
    private static final ComparatorEx<Long> ORDER = (a, b) -> Long.compare(a % 7, b % 7);

    static final class NamedOrder implements ComparatorEx<Long> {
        private static final long serialVersionUID = 1;

        @Override
        public int compareEx(Long a, Long b) {
            return Long.compare(a, b);
        }
    }

    static final class Ranking implements Serializable {
        private static final long serialVersionUID = 1;
        final TreeSet<Long> saved = new TreeSet<>(ORDER);
        final transient ComparatorEx<Long> unsaved = (a, b) -> 0;
    }

    /** Compact serialization saves only the elements of this set. */
    static final class PlainRanking {
        final TreeSet<Long> numbers = new TreeSet<>(ORDER);
    }

    static Stream<AggregateOperation1<Long, ?, ?>> savingTheOrder() {
        return Stream.of(
                topN(3, ORDER),
                bottomN(3, ORDER),
                filtering(number -> number > 0, topN(3, ORDER)),
                allOf(counting(), topN(3, ORDER)),
                groupingBy(number -> number % 2, topN(3, ORDER)),
                allOf(counting(), groupingBy(number -> number % 2, topN(3, ORDER))));
    }

    static Stream<AggregateOperation1<Long, ?, ?>> savingNoLambdaOfTheProgram() {
        return Stream.of(
                counting(),
                maxBy(ORDER),
                sorting(ORDER),
                topN(3, new NamedOrder()),
                bottomN(3, new NamedOrder()),
                topN(3, ComparatorEx.<Long>naturalOrder()));
    }

    @ParameterizedTest
    @MethodSource("savingTheOrder")
    void findsOnlyTheComparatorInAnAggregate(AggregateOperation1<Long, ?, ?> operation) throws Exception {
        assertEquals(order(), rolling(operation));
        assertEquals(
                order(),
                functions(
                        numbers -> numbers.window(WindowDefinition.tumbling(10)).aggregate(operation)));
    }

    @ParameterizedTest
    @MethodSource("savingNoLambdaOfTheProgram")
    void leavesOutWhatAnEditCannotRenumber(AggregateOperation1<Long, ?, ?> operation) {
        assertEquals(emptyList(), rolling(operation));
    }

    @Test
    void findsWhatTheStateOfAStatefulStageSaves() throws Exception {
        assertEquals(order(), stateful(Ranking::new));
        assertEquals(order(), stateful(() -> Tuple2.tuple2(0L, new TreeSet<>(ORDER))));
        assertEquals(emptyList(), stateful(PlainRanking::new));
    }

    @Test
    void twoLambdasInOneMethodHaveDifferentNames() {
        assertNotEquals(rolling(topN(3, (Long a, Long b) -> 1)), rolling(topN(3, (Long a, Long b) -> -1)));
    }

    @Test
    void namesMethodReferencesAndAnonymousClasses() {
        String owner = getClass().getName();
        assertEquals(singletonList(owner + "(java.lang.Long)::compare"), rolling(topN(3, Long::compare)));
        assertEquals(singletonList(owner + "$1"), rolling(topN(3, anonymousOrder())));
    }

    private static ComparatorEx<Long> anonymousOrder() {
        return new ComparatorEx<Long>() {
            private static final long serialVersionUID = 1;

            @Override
            public int compareEx(Long a, Long b) {
                return Long.compare(a, b);
            }
        };
    }

    private static List<String> order() throws ReflectiveOperationException {
        return singletonList(SavedFunctionsTest.class.getName() + "::"
                + StateShape.serialized(ORDER).getImplMethodName());
    }

    private static List<String> rolling(AggregateOperation1<Long, ?, ?> operation) {
        return functions(numbers -> numbers.groupingKey(number -> number % 3).rollingAggregate(operation));
    }

    private static List<String> stateful(SupplierEx<?> create) {
        return functions(numbers -> numbers.mapStateful(create, (state, number) -> number));
    }

    private static List<String> functions(Function<StreamStage<Long>, StreamStage<?>> stage) {
        Pipeline pipeline = Pipeline.create();
        stage.apply(pipeline.readFrom(TestSources.itemStream(1, (time, number) -> number))
                        .withIngestionTimestamps())
                .setName("state");
        ClassFields classes = new ClassFields(new JobConfig(), SavedFunctionsTest.class.getClassLoader());
        JsonValue names =
                StateShape.of(pipeline, classes).get("state").asObject().get("functions");
        return names.asArray().values().stream().map(JsonValue::asString).collect(toList());
    }
}
