package matrix;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.ringbuffer.Ringbuffer;
import com.hazelcast.spi.impl.SerializationServiceSupport;
import com.hazelcast.topic.impl.reliable.ReliableTopicMessage;

import java.util.ArrayList;
import java.util.List;

/** Reads ringbuffers, including those behind reliable topics and observables. Unlike a listener, a read has a definite end. */
final class Ringbuffers {

    private Ringbuffers() {
    }

    static Ringbuffer<Object> ofTopic(HazelcastInstance client, String name) {
        return client.getRingbuffer("_hz_rb_" + name);
    }

    static List<Object> readAll(Ringbuffer<?> ring) {
        return read(ring, ring.headSequence(), ring.tailSequence() + 1);
    }

    static List<Object> read(Ringbuffer<?> ring, long from, long to) {
        List<Object> items = new ArrayList<>();
        while (from + items.size() < to) {
            int count = (int) Math.min(1_000, to - from - items.size());
            ring.readManyAsync(from + items.size(), count, count, null).toCompletableFuture().join().forEach(item -> items.add(payload(item)));
        }
        return items;
    }

    private static Object payload(Object item) {
        if (item instanceof ReliableTopicMessage) {
            return ((SerializationServiceSupport) Main.client()).getSerializationService().toObject(((ReliableTopicMessage) item).getPayload());
        }
        return item;
    }
}
