import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.internal.serialization.impl.compact.Schema;
import com.hazelcast.internal.serialization.impl.compact.SchemaService;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Prints the nanoseconds of one read for each class. Run from source, its classes have a loader of their own, as a job's do. */
public class CompactReads {
    private static final int READS = 2_000;
    private static final long NANOS = 6_000_000_000L;
    private static volatile Object last;

    record Key(String account) {}

    record Payment(String account, String currency, long amount, long time, boolean settled) {}

    static class Total {
        long count;
        long sum;
    }

    public static void main(String[] args) {
        Thread.currentThread().setContextClassLoader(CompactReads.class.getClassLoader());
        SerializationService service = new DefaultSerializationServiceBuilder().setSchemaService(new Schemas()).build();
        Object[] samples = {new Key("a-1042"), new Payment("a-1042", "EUR", 25, 1, true), new Total()};
        long[] fastest = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
        // The fastest batch excludes both the warm-up and the work of other processes.
        for (long start = System.nanoTime(); System.nanoTime() - start < NANOS; ) {
            for (int index = 0; index < samples.length; index++) {
                fastest[index] = Math.min(fastest[index], time(service, service.toData(samples[index])));
                samples[index].getClass().cast(last);
            }
        }
        for (int index = 0; index < samples.length; index++) {
            System.out.println(samples[index].getClass().getSimpleName() + "=" + fastest[index] / (double) READS);
        }
    }

    private static long time(SerializationService service, Data data) {
        Object read = null;
        long start = System.nanoTime();
        for (int count = 0; count < READS; count++) {
            read = service.toObject(data);
        }
        last = read;
        return System.nanoTime() - start;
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
