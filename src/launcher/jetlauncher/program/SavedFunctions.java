package jetlauncher.program;

import com.hazelcast.jet.aggregate.AggregateOperation;
import java.io.IOException;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Names the program's lambdas, method references and anonymous classes that a stage saves with its state, such as the
 * comparator of {@code topN}. A snapshot has only their names, and the compiler numbers them by position. After an edit,
 * a saved name can therefore stand for other code, which the restored state then runs without an error.
 */
final class SavedFunctions {
    /** The engine's serializers for these classes write each field. */
    private static final String ENGINE_HOLDER =
            "com\\.hazelcast\\.jet\\.(datamodel\\.Tuple\\d|accumulator\\.MutableReference)";
    /** No edit of the program changes these names. */
    private static final String NOT_THE_PROGRAM = "(java|com\\.hazelcast)\\..*";

    private SavedFunctions() {}

    /** A function that enters the state only with an item is not found, unless it belongs to a nested aggregate. */
    static Set<String> of(Object stage, Object newState, ClassFields classes)
            throws IOException, ReflectiveOperationException {
        List<Object> states = new ArrayList<>();
        states.add(newState);
        // An aggregate such as groupingBy creates the states of its nested aggregate later.
        for (Object part : CompactClasses.reachable(StateShape.field(stage, "aggrOp", "statefulMapFn"), any -> true)) {
            if (part instanceof AggregateOperation)
                states.add(((AggregateOperation<?, ?>) part).createFn().get());
        }
        Set<String> names = new TreeSet<>();
        for (Object state : states) addNames(names, state, classes);
        return names;
    }

    private static void addNames(Set<String> names, Object state, ClassFields classes)
            throws IOException, IllegalAccessException {
        List<Object> holders = new ArrayList<>();
        List<Object> saved = CompactClasses.reachable(state, part -> {
            if (part.getClass().getName().matches(ENGINE_HOLDER)) holders.add(part);
            return part instanceof Serializable && !classes.hasOwnSerializer(part.getClass());
        });
        saved.stream()
                .map(SavedFunctions::nameOf)
                .filter(name -> name != null && !name.matches(NOT_THE_PROGRAM))
                .forEach(names::add);
        for (Object holder : holders) {
            for (Field field : holder.getClass().getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) continue;
                field.setAccessible(true);
                addNames(names, field.get(holder), classes);
            }
        }
    }

    /** The name begins with the class that restores the function. It is null for any other object. */
    private static String nameOf(Object part) {
        if (!(part instanceof SerializedLambda)) {
            boolean isNumbered = part.getClass().isAnonymousClass() && !(part instanceof Enum);
            return isNumbered ? part.getClass().getName() : null;
        }
        SerializedLambda lambda = (SerializedLambda) part;
        String owner = lambda.getCapturingClass();
        String target = owner.equals(lambda.getImplClass()) ? "" : "(" + lambda.getImplClass() + ")";
        return (owner + target + "::" + lambda.getImplMethodName()).replace('/', '.');
    }
}
