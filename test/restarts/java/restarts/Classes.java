package restarts;

import com.hazelcast.function.FunctionEx;
import com.hazelcast.function.SupplierEx;
import com.hazelcast.partition.PartitionAware;
import java.io.Serializable;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;

/** The classes of keys and state. Every key prints as its number. Hazelcast 5 saves the plain ones with Compact serialization. */
final class Classes {
    private Classes() {}

    static FunctionEx<Event, ?> key(String kind) {
        switch (kind) {
            case "string":
                return (FunctionEx<Event, String>) event -> String.valueOf(event.key);
            case "plain":
                return (FunctionEx<Event, PlainKey>) event -> new PlainKey(event.key);
            case "serializable":
                return (FunctionEx<Event, SerializableKey>) event -> new SerializableKey(event.key);
            case "withSet":
                return (FunctionEx<Event, KeyWithSet>) event -> new KeyWithSet(event.key);
            case "partitionAware":
                return (FunctionEx<Event, PartitionAwareKey>) event -> new PartitionAwareKey(event.key);
            default:
                return (FunctionEx<Event, Integer>) event -> event.key;
        }
    }

    static SupplierEx<? extends State> state(String kind) {
        return kind.equals("plain")
                ? (SupplierEx<PlainState>) PlainState::new
                : (SupplierEx<SerializableState>) SerializableState::new;
    }

    interface State {
        long[] cell();
    }

    static final class PlainState implements State {
        private final long[] cell = {0};

        @Override
        public long[] cell() {
            return cell;
        }
    }

    static final class SerializableState implements State, Serializable {
        private static final long serialVersionUID = 1;
        private final long[] cell = {0};

        @Override
        public long[] cell() {
            return cell;
        }
    }

    abstract static class Key {
        @Override
        public abstract String toString();

        @Override
        public final boolean equals(Object other) {
            return other instanceof Key && toString().equals(other.toString());
        }

        @Override
        public final int hashCode() {
            return toString().hashCode();
        }
    }

    static class PlainKey extends Key {
        private final int number;

        PlainKey(int number) {
            this.number = number;
        }

        @Override
        public String toString() {
            return String.valueOf(number);
        }
    }

    static final class KeyWithSet extends PlainKey {
        final Set<String> tags = new LinkedHashSet<>(Arrays.asList("c", "a", "b"));

        KeyWithSet(int number) {
            super(number);
        }
    }

    static class SerializableKey extends Key implements Serializable {
        private static final long serialVersionUID = 1;
        final int number;

        SerializableKey(int number) {
            this.number = number;
        }

        @Override
        public String toString() {
            return String.valueOf(number);
        }
    }

    static final class PartitionAwareKey extends SerializableKey implements PartitionAware<Integer> {
        private static final long serialVersionUID = 1;

        PartitionAwareKey(int number) {
            super(number);
        }

        @Override
        public Integer getPartitionKey() {
            return number / 2;
        }
    }
}
