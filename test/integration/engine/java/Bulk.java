import com.hazelcast.core.DistributedObject;
import com.hazelcast.core.HazelcastInstance;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Fills a data structure with a large part of the heap. Each value is a byte array that begins with its number. */
final class Bulk {

    private Bulk() {
    }

    static String fill(HazelcastInstance instance, String kind, String name, int count, int valueBytes) {
        List<byte[]> values = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            values.add(ByteBuffer.allocate(valueBytes).putInt(number).array());
            if (values.size() * valueBytes >= 10_000 || number == count - 1) {
                addAll(instance, kind, name, values);
                values.clear();
            }
        }
        return "filled";
    }

    static String destroy(HazelcastInstance instance, String name) {
        instance.getDistributedObjects().stream().filter(each -> each.getName().equals(name)).forEach(DistributedObject::destroy);
        return "destroyed";
    }

    private static void addAll(HazelcastInstance instance, String kind, String name, List<byte[]> values) {
        switch (kind) {
            case "queue":
                instance.getQueue(name).addAll(values);
                break;
            case "list":
                instance.getList(name).addAll(values);
                break;
            case "set":
                instance.getSet(name).addAll(values);
                break;
            case "ringbuffer":
                values.forEach(instance.getRingbuffer(name)::add);
                break;
            case "map":
                values.forEach(value -> instance.getMap(name).set(number(value), value));
                break;
            case "multimap":
                values.forEach(value -> instance.getMultiMap(name).put(number(value) / 3, value));
                break;
            case "multimapWithOneKey":
                values.forEach(value -> instance.getMultiMap(name).put(0, value));
                break;
            case "replicatedMap":
                values.forEach(value -> instance.getReplicatedMap(name).put(number(value), value));
                break;
            case "replicatedMapWithArrayKeys":
                values.forEach(value -> instance.getReplicatedMap(name).put(value, value));
                break;
            default:
                throw new IllegalArgumentException(kind);
        }
    }

    private static int number(byte[] value) {
        return ByteBuffer.wrap(value).getInt();
    }
}
