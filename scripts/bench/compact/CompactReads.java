import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.internal.serialization.impl.compact.Schema;
import com.hazelcast.internal.serialization.impl.compact.SchemaService;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/** Returns the nanoseconds of one read of the named class, as the average of a batch. */
public class CompactReads implements ToDoubleFunction<String> {
    private static final int READS = 2_000;

    record Key(String account) {}

    record Payment(String account, String currency, long amount, long time, boolean settled) {}

    static class Total {
        long count;
        long sum;
    }

    private final SerializationService service = new DefaultSerializationServiceBuilder().setSchemaService(new Schemas()).build();
    private final Map<String, Object> samples = Map.of("Key", new Key("a-1042"), "Payment", new Payment("a-1042", "EUR", 25, 1, true), "Total", new Total());

    @Override
    public double applyAsDouble(String name) {
        Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
        Data data = service.toData(samples.get(name));
        Class<?> expected = samples.get(name).getClass();
        long start = System.nanoTime();
        for (int count = 0; count < READS; count++) {
            expected.cast(service.toObject(data));
        }
        return (System.nanoTime() - start) / (double) READS;
    }

    private static final class Schemas implements SchemaService {
        private final Map<Long, Schema> byId = new ConcurrentHashMap<>();

        public Schema get(long id) {
            return byId.get(id);
        }

        public void put(Schema schema) {
            byId.put(schema.getSchemaId(), schema);
        }

        public void putLocal(Schema schema) {
            put(schema);
        }
    }
}
