package restarts;

import static com.hazelcast.jet.Util.entry;
import static com.hazelcast.jet.aggregate.AggregateOperations.allOf;
import static com.hazelcast.jet.aggregate.AggregateOperations.averagingLong;
import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.aggregate.AggregateOperations.filtering;
import static com.hazelcast.jet.aggregate.AggregateOperations.mapping;
import static com.hazelcast.jet.aggregate.AggregateOperations.maxBy;
import static com.hazelcast.jet.aggregate.AggregateOperations.summingDouble;
import static com.hazelcast.jet.aggregate.AggregateOperations.summingLong;
import static com.hazelcast.jet.aggregate.AggregateOperations.toSet;
import static com.hazelcast.jet.aggregate.AggregateOperations.topN;

import com.hazelcast.function.ComparatorEx;
import com.hazelcast.function.FunctionEx;
import com.hazelcast.function.PredicateEx;
import com.hazelcast.function.SupplierEx;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.aggregate.AggregateOperation1;
import com.hazelcast.jet.datamodel.WindowResult;
import com.hazelcast.jet.pipeline.StageWithWindow;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.WindowDefinition;

/** Builds the stage of a generated pipeline that has state. */
final class StatefulStages {
    private final JsonObject stage;
    private final int parallelism;
    private final boolean hasKey;
    private final FunctionEx<Event, ?> key;

    StatefulStages(JsonObject stage, int parallelism) {
        this.stage = stage;
        this.parallelism = parallelism;
        hasKey = !stage.getString("key", "none").equals("none");
        key = Classes.key(stage.getString("key", "none"));
    }

    StreamStage<?> apply(StreamStage<Event> events) {
        SupplierEx<? extends Classes.State> newState = Classes.state(stage.getString("state", ""));
        switch (stage.get("kind").asString()) {
            case "rolling":
                return named(
                        hasKey
                                ? events.groupingKey(key).rollingAggregate(aggregate())
                                : events.rollingAggregate(aggregate().andThen(result -> entry(0, result))));
            case "checksum":
                return named(events.groupingKey(key).mapStateful(newState, (state, same, event) -> {
                    state.cell()[0] = (state.cell()[0] * 31 + event.value) % 1_000_003;
                    return entry(same, state.cell()[0]);
                }));
            case "timeout":
                long period = number("period");
                // The events that end the input never expire, and would hold back the keys of a slower partition.
                StreamStage<Event> expiring =
                        period == number("timeout") ? events.filter(event -> event.key >= 0) : events;
                return named(expiring.groupingKey(event -> event.key + "@" + event.time / period)
                        .mapStateful(
                                number("timeout"),
                                newState,
                                (state, same, event) -> {
                                    state.cell()[0] += event.value;
                                    return null;
                                },
                                (state, same, watermark) -> entry(same, state.cell()[0])));
            case "sliding":
                return window(events, WindowDefinition.sliding(number("step") * number("frames"), number("step")));
            case "session":
                return window(events, WindowDefinition.session(number("gap")));
            default:
                return events;
        }
    }

    private StreamStage<?> window(StreamStage<Event> events, WindowDefinition definition) {
        String variant = stage.get("variant").asString();
        StageWithWindow<Event> windowed =
                events.window(definition.setEarlyResultsPeriod(variant.equals("early") ? 50 : 0));
        StreamStage<? extends WindowResult<Long>> results =
                hasKey ? windowed.groupingKey(key).aggregate(aggregate()) : windowed.aggregate(aggregate());
        named(results);
        if (variant.equals("cascade")) {
            return results.window(WindowDefinition.tumbling(10))
                    .aggregate(summingLong(result -> result.result()))
                    .setName("cascade");
        }
        return variant.equals("early") ? results.filter(result -> !result.isEarly()) : results;
    }

    private StreamStage<?> named(StreamStage<?> stateful) {
        return (hasKey ? stateful.setLocalParallelism(parallelism) : stateful).setName("stateful");
    }

    private long number(String name) {
        return stage.get(name).asLong();
    }

    private AggregateOperation1<Event, ?, Long> aggregate() {
        FunctionEx<Event, Long> value = event -> event.value;
        PredicateEx<Event> isLarge = event -> event.value > 2;
        AggregateOperation1<Event, ?, Double> average = averagingLong(event -> event.value);
        switch (stage.get("aggregate").asString()) {
            case "count":
                return counting();
            case "sum":
                return summingLong(event -> event.value);
            case "sumOfTenths":
                return summingDouble((Event event) -> event.value / 10.0).andThen(sum -> Math.round(sum * 10));
            case "max":
                return mapping(value, maxBy(ComparatorEx.<Long>naturalOrder()));
            case "distinct":
                return mapping(value, toSet()).andThen(values -> (long) values.size());
            case "topTwo":
                return mapping(value, topN(2, ComparatorEx.<Long>naturalOrder()))
                        .andThen(top -> top.stream().mapToLong(each -> each).sum());
            case "filteredCount":
                return filtering(isLarge, counting());
            case "filteredAverage":
                return filtering(isLarge, average).andThen(mean -> Math.round(mean));
            case "filteredCountAndAverage":
                return filtering(isLarge, allOf(counting(), average))
                        .andThen(both -> 100 * both.f0() + Math.round(both.f1()));
            default:
                return allOf(counting(), summingLong((Event event) -> event.value), (count, sum) -> count * sum);
        }
    }
}
