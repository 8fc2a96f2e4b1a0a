package matrix;

import java.util.function.Function;
import java.util.function.LongFunction;

/** A way in which users write a class. Its objects hold one digit, because an enum can hold no more. */
record Kind<T>(Class<T> type, LongFunction<T> create, Function<T, Long> read) {

    static final int BASE = 7;

    static Object wrap(String kind, long number) throws ReflectiveOperationException {
        return named(kind).create.apply(number % BASE);
    }

    /** Fails for an object of another job or execution. */
    static long unwrap(String kind, Object object) throws ReflectiveOperationException {
        return named(kind).digitOf(object);
    }

    private long digitOf(Object object) {
        return read.apply(type.cast(object));
    }

    /** Only the JARs of own-class-jars.ts have the classes, so that the other rows need neither Kotlin nor Avro. */
    private static Kind<?> named(String kind) throws ReflectiveOperationException {
        return (Kind<?>) Class.forName("matrix.OwnClasses").getDeclaredField(kind).get(null);
    }
}
