package jetlauncher.program;

import com.hazelcast.function.ComparatorEx;
import com.hazelcast.jet.aggregate.AggregateOperation;
import java.lang.invoke.SerializedLambda;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the methods of {@code AggregateOperations} that a stage uses. The state's class does not tell them apart: a
 * count and a sum are both a {@code LongAccumulator}. The name of a lambda does, because it contains that of its method.
 */
final class BuiltInAggregates {
    /** Stands for an aggregate that the program defines, or that is not recognized. */
    static final String OTHER = "other";

    private static final Pattern ENGINE_LAMBDA = Pattern.compile("com/hazelcast/.*/(\\w+)\\.lambda\\$(\\w+)\\$.*");

    private BuiltInAggregates() {}

    /** Lists the aggregates in an operation or a stateful function, in the order of their parts of the state. */
    static List<String> of(Object source) throws ReflectiveOperationException {
        List<String> names = new ArrayList<>();
        if (source instanceof List) {
            for (Object part : (List<?>) source) names.addAll(of(part));
        } else if (source instanceof AggregateOperation) {
            AggregateOperation<?, ?> operation = (AggregateOperation<?, ?>) source;
            for (int input = 0; input < operation.arity(); input++) names.addAll(of(operation.accumulateFn(input)));
        } else {
            addFunction(names, source);
        }
        return names;
    }

    private static void addFunction(List<String> names, Object function) throws ReflectiveOperationException {
        String origin = origin(function);
        String method = origin.substring(origin.indexOf('.') + 1);
        if (method.matches("adaptAccumulateFn|adaptStatefulMapFn|attachGlobalMapStateful")) {
            names.addAll(of(captured(function, Object.class)));
        } else if (method.matches("rollingAggregate|mapping|filtering|flatMapping")) {
            names.addAll(of(captured(function, BiConsumer.class)));
        } else if (origin.equals("AllOfAggregationBuilder.build")) {
            names.addAll(of(captured(function, List.class)));
        } else if (!origin.startsWith("AggregateOperations.")) {
            names.add(OTHER);
        } else if (method.matches("maxBy|topN")
                && isReversed(captured(function, ComparatorEx.class).get(0))) {
            names.add(method.equals("maxBy") ? "minBy" : "bottomN");
        } else {
            if (!method.matches("allOf|aggregateOperation\\d")) names.add(method);
            names.addAll(of(captured(function, AggregateOperation.class)));
        }
    }

    /** The engine implements a minimum as the maximum in the reverse order. */
    private static boolean isReversed(Object comparator) throws ReflectiveOperationException {
        if (!origin(comparator).equals("ComparatorEx.reversed")) return comparator == ComparatorEx.reverseOrder();
        return !isReversed(captured(comparator, ComparatorEx.class).get(0));
    }

    /** Returns {@code Class.method} for a lambda of the engine, and an empty string for any other function. */
    private static String origin(Object function) throws ReflectiveOperationException {
        if (!function.getClass().isSynthetic()) return "";
        SerializedLambda lambda = StateShape.serialized(function);
        Matcher name = ENGINE_LAMBDA.matcher(lambda.getImplClass() + "." + lambda.getImplMethodName());
        return name.matches() ? name.group(1) + "." + name.group(2) : "";
    }

    private static List<Object> captured(Object function, Class<?> type) throws ReflectiveOperationException {
        SerializedLambda lambda = StateShape.serialized(function);
        List<Object> values = new ArrayList<>();
        for (int index = 0; index < lambda.getCapturedArgCount(); index++) values.add(lambda.getCapturedArg(index));
        values.removeIf(value -> !type.isInstance(value));
        return values;
    }
}
