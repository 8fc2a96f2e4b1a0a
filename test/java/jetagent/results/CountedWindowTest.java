package jetagent.results;

import static com.hazelcast.jet.aggregate.AggregateOperations.allOf;
import static com.hazelcast.jet.aggregate.AggregateOperations.averagingLong;
import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.aggregate.AggregateOperations.filtering;
import static com.hazelcast.jet.aggregate.AggregateOperations.summingLong;
import static java.util.Arrays.asList;
import static java.util.Collections.singletonList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.hazelcast.function.FunctionEx;
import com.hazelcast.function.ToLongFunctionEx;
import com.hazelcast.jet.aggregate.AggregateOperation;
import com.hazelcast.jet.aggregate.AggregateOperation1;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.core.SlidingWindowPolicy;
import com.hazelcast.jet.core.TimestampKind;
import com.hazelcast.jet.core.Watermark;
import com.hazelcast.jet.core.processor.Processors;
import com.hazelcast.jet.core.test.TestInbox;
import com.hazelcast.jet.core.test.TestOutbox;
import com.hazelcast.jet.core.test.TestProcessorContext;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each event is a time and a value. A window has two frames, and its result is written as "END=VALUE". */
class CountedWindowTest {
    private final AggregateOperation1<long[], ?, Double> averageOfPositive =
            filtering(event -> event[1] > 0, averagingLong((long[] event) -> event[1]));

    @Test
    void emitsASumOfZero() throws Exception {
        assertEquals(
                asList("1=5", "2=0", "3=-5", "11=0", "12=0"),
                results(summingLong((long[] event) -> event[1]), event(0, 5), event(1, -5), event(10, 0)));
    }

    @Test
    void asksForNoAverageOfNothing() throws Exception {
        assertEquals(asList("1=5.0", "2=5.0"), results(averageOfPositive, event(0, 5), event(10, -1)));
        assertEquals(
                asList("1=5.0", "2=5.0"),
                results(averageOfPositive.andThen(BigDecimal::valueOf), event(0, 5), event(10, -1)));
    }

    @Test
    void inventsNoAverageInsideAnotherResult() throws Exception {
        AggregateOperation1<long[], ?, ?> pair =
                filtering(event -> event[1] > 0, allOf(counting(), averagingLong((long[] event) -> event[1])));
        long[][] events = {event(0, -1), event(4, 5), event(10, -1)};
        assertEquals(asList("5=5", "6=5"), results(averageOfPositive.andThen(mean -> Math.round(mean)), events));
        assertEquals(asList("5=(1, 5.0)", "6=(1, 5.0)"), results(pair, events));
    }

    @Test
    void emitsAFilteredCountOfZero() throws Exception {
        assertEquals(
                asList("1=1", "2=1", "11=0", "12=0"),
                results(filtering((long[] event) -> event[1] > 0, counting()), event(0, 5), event(10, -1)));
    }

    @Test
    void emitsSeveralSumsWhoseFramesCancelOut() throws Exception {
        AggregateOperation1<long[], ?, Long> sum = summingLong(event -> event[1]);
        assertEquals(asList("1=(5, 5)", "2=(0, 0)", "3=(-5, -5)"), results(allOf(sum, sum), event(0, 5), event(1, -5)));
    }

    @Test
    void dividesByNoSumOfZero() throws Exception {
        assertEquals(
                asList("1=20.0", "3=-20.0"),
                results(
                        summingLong((long[] event) -> event[1]).andThen(sum -> 100.0 / sum),
                        event(0, 5),
                        event(1, -5)));
    }

    @Test
    void omitsAResultThatFailsForZero() throws Exception {
        AggregateOperation1<long[], ?, Long> share = summingLong((long[] event) -> event[1])
                .andThen(sum -> {
                    if (sum == 0) {
                        throw new Exception("The sum is zero.");
                    }
                    return 100 / sum;
                });
        assertEquals(asList("1=20", "3=-20"), results(share, event(0, 5), event(1, -5)));
    }

    private static long[] event(long time, long value) {
        return new long[] {time, value};
    }

    private static <A, R> List<Object> results(AggregateOperation<A, R> aggregate, long[]... events) throws Exception {
        Processor window = Processors.aggregateToSlidingWindowP(
                        singletonList((FunctionEx<long[], Integer>) event -> 0),
                        singletonList((ToLongFunctionEx<long[]>) event -> event[0]),
                        TimestampKind.EVENT,
                        SlidingWindowPolicy.slidingWinPolicy(2, 1),
                        0,
                        aggregate,
                        (start, end, key, result, isEarly) -> end + "=" + result)
                .get();
        CountedWindow.installIfDeducting(window);
        TestOutbox outbox = new TestOutbox(100);
        window.init(outbox, new TestProcessorContext());
        window.process(0, new TestInbox(asList(events)));
        window.tryProcessWatermark(new Watermark(20));
        List<Object> results = new ArrayList<>(outbox.queue(0));
        results.removeIf(Watermark.class::isInstance);
        return results;
    }
}
