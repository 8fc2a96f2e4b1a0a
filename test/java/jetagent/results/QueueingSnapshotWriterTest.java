package jetagent.results;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.impl.HeapData;
import com.hazelcast.jet.impl.util.AsyncSnapshotWriter;
import java.lang.reflect.Proxy;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map.Entry;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueingSnapshotWriterTest {
    private static final int MAX_BATCH = 20;

    private final Random random = new Random(82);
    private final List<Object> emitted = new ArrayList<>();
    private final List<Object> stored = new ArrayList<>();
    private final AsyncSnapshotWriter writer = new QueueingSnapshotWriter(refusingWriter());
    private Entry<Data, Data> pending;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storesEachEntryOnceInItsOwnSnapshotAndHoldsAtMostOneBatch(boolean flushesBeforeRetry) {
        for (int snapshot = 0; snapshot < 1_000; snapshot++) {
            for (int batch = random.nextInt(4); batch > 0; batch--) {
                retryPending();
                offerBatch();
                assertTrue(emitted.size() - stored.size() <= MAX_BATCH);
            }
            if (!flushesBeforeRetry) retryPending();
            for (int attempt = 0; !writer.flushAndResetMap(); attempt++) assertTrue(attempt < 1_000);
            assertEquals(emitted, stored);
            emitted.clear();
            stored.clear();
        }
    }

    /** Like Hazelcast, this remembers only the last refused entry. Many of the entries are equal. */
    private void offerBatch() {
        for (int left = random.nextInt(MAX_BATCH); left > 0; left--) {
            Data data = new HeapData(new byte[8 + random.nextInt(3)]);
            Entry<Data, Data> entry = new SimpleEntry<>(data, data);
            emitted.add(entry);
            if (!writer.offer(entry)) pending = entry;
        }
    }

    private void retryPending() {
        while (pending != null) {
            if (writer.offer(pending)) pending = null;
        }
    }

    private AsyncSnapshotWriter refusingWriter() {
        return (AsyncSnapshotWriter) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {AsyncSnapshotWriter.class}, (self, method, arguments) -> {
                    boolean accepts = random.nextInt(4) > 0;
                    if (accepts && method.getName().equals("offer")) stored.add(arguments[0]);
                    return accepts;
                });
    }
}
