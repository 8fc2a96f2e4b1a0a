package jetagent.engine;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.ObjectDataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.function.ToLongFunction;

/** Estimates the serialized size of stored values. It is a stream that only counts, so a large value needs no buffer. */
final class SerializedSize extends OutputStream {
    /** The ID, length and type that a migration writes with each item. */
    private static final int ITEM_OVERHEAD = 28;

    private static final int MAX_SERIALIZED_BYTES = 16 * 1024;
    private static final int MAX_SERIALIZED_OBJECTS = 16;

    private final InternalSerializationService serialization;
    private long bytes;
    private long objects;
    private String needsBuffer;

    SerializedSize(InternalSerializationService serialization) {
        this.serialization = serialization;
    }

    /** Extrapolates from the first items. It reads fewer than the limit if they have to be serialized. */
    <T> long ofAll(Iterator<T> items, long count, int limit, ToLongFunction<T> size) {
        long maxBytes = bytes + MAX_SERIALIZED_BYTES;
        long maxObjects = objects + MAX_SERIALIZED_OBJECTS;
        long total = 0;
        int read = 0;
        while (read < limit && bytes < maxBytes && objects < maxObjects && items.hasNext()) {
            total += ITEM_OVERHEAD + size.applyAsLong(items.next());
            read++;
        }
        return read == 0 ? 0 : total / read * count;
    }

    long of(Object value) {
        if (value == null) {
            return 0;
        }
        if (value instanceof Data) {
            return ((Data) value).totalSize();
        }
        objects++;
        long before = bytes;
        if (value.getClass().getName().equals(needsBuffer) || !stream(value)) {
            Data data = serialization.toData(value);
            bytes = before + data.totalSize();
        }
        return bytes - before;
    }

    /** The Portable and Compact formats cannot be written to a stream. */
    private boolean stream(Object value) {
        try (ObjectDataOutputStream out = new ObjectDataOutputStream(this, serialization)) {
            out.writeObject(value);
            return true;
        } catch (IOException | RuntimeException unsupported) {
            needsBuffer = value.getClass().getName();
            return false;
        }
    }

    long serializedBytes() {
        return bytes;
    }

    @Override
    public void write(int value) {
        bytes++;
    }

    @Override
    public void write(byte[] values, int offset, int length) {
        bytes += length;
    }
}
