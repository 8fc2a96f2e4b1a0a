package jetagent.engine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.iteration.IterationPointer;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.iterator.MapEntriesWithCursor;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.map.impl.recordstore.expiry.ExpiryMetadata;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Packs entries as the blocks of an archive hold them. The result has the next pointers, the number of expired entries,
 * the size of the permanent entries, these, and then the expiring ones. It only reads, and must run on the partition's thread.
 */
public final class ExpiryBatch {
    /** The engine copies the result twice more, whereas its own responses only refer to the values. */
    private static final int MAX_BYTES = 8 * 1024 * 1024;

    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int LIFETIME_BYTES = 2 * Long.BYTES;
    private static final long MAX_MILLIS = 1L << 48;
    private static final long ENGINE_ROUNDING_MILLIS = 1_000;

    private final RecordStore<?> store;
    private final long now;
    private final boolean expiresByDefault;
    /** Jet 4, against which the agent is compiled, has neither method. */
    private final Method metadataOf;

    private final Method lastUpdateTime;

    public ExpiryBatch(HazelcastInstance member, String map, int partition, long since, boolean expiresByDefault)
            throws ReflectiveOperationException {
        MapService maps = MemberInternals.engineOf(member).getService(MapService.SERVICE_NAME);
        store = maps.getMapServiceContext().getExistingRecordStore(partition, map);
        now = since > 0 ? since : System.currentTimeMillis();
        this.expiresByDefault = expiresByDefault;
        Object expiry = store.getExpirySystem();
        metadataOf = expiry.getClass().getMethod("getExpiryMetadata", Data.class);
        lastUpdateTime = ExpiryMetadata.class.getMethod("getLastUpdateTime");
    }

    /** Returns null if the entries are too large. */
    @SuppressWarnings("ReferenceEquality")
    public byte[] read(byte[] pointers, int count) throws ReflectiveOperationException {
        MapEntriesWithCursor batch = store.fetchEntries(parsePointers(pointers), count);
        List<Map.Entry<Data, Data>> permanent = new ArrayList<>();
        List<Map.Entry<Data, Data>> expiring = new ArrayList<>();
        List<ExpiryMetadata> lifetimes = new ArrayList<>();
        boolean isExpirable = store.isExpirable();
        for (Map.Entry<Data, Data> entry : batch.getBatch()) {
            ExpiryMetadata expiry = isExpirable
                    ? (ExpiryMetadata) metadataOf.invoke(store.getExpirySystem(), entry.getKey())
                    : ExpiryMetadata.NULL;
            if (expiry == ExpiryMetadata.NULL && !expiresByDefault) {
                permanent.add(entry);
            } else if (expiry.getExpirationTime() > now) {
                expiring.add(entry);
                lifetimes.add(expiry);
            }
        }
        IterationPointer[] next = batch.getIterationPointers();
        long permanentBytes = sizeOf(permanent, HEAD_BYTES);
        long bytes = permanentBytes + sizeOf(expiring, HEAD_BYTES + LIFETIME_BYTES);
        if (bytes > MAX_BYTES) {
            return null;
        }
        ByteBuffer out = ByteBuffer.allocate((3 + 2 * next.length) * Integer.BYTES + (int) bytes);
        out.order(LITTLE_ENDIAN).putInt(next.length);
        for (IterationPointer pointer : next) {
            out.putInt(pointer.getIndex()).putInt(pointer.getSize());
        }
        out.putInt(batch.getBatch().size() - permanent.size() - expiring.size()).putInt((int) permanentBytes);
        for (Map.Entry<Data, Data> entry : permanent) {
            putKey(out, entry, 0).put(entry.getValue().toByteArray());
        }
        for (int index = 0; index < expiring.size(); index++) {
            ExpiryMetadata expiry = lifetimes.get(index);
            putKey(out, expiring.get(index), LIFETIME_BYTES)
                    .putLong(remainingMillis(expiry))
                    .putLong(zeroIfUnlimited(expiry.getMaxIdle()))
                    .put(expiring.get(index).getValue().toByteArray());
        }
        return out.array();
    }

    private static ByteBuffer putKey(ByteBuffer out, Map.Entry<Data, Data> entry, int prefixBytes) {
        return out.putInt(entry.getKey().totalSize())
                .putInt(prefixBytes + entry.getValue().totalSize())
                .put(entry.getKey().toByteArray());
    }

    private long remainingMillis(ExpiryMetadata expiry) throws ReflectiveOperationException {
        long ttl = zeroIfUnlimited(expiry.getTtl());
        if (ttl == 0) {
            return 0;
        }
        long endsAt = zeroIfUnlimited(expiry.getMaxIdle()) == 0
                ? expiry.getExpirationTime()
                : endOfIdlingEntry(ttl, (Long) lastUpdateTime.invoke(expiry), expiry.getExpirationTime());
        return Math.max(1, Math.min(ttl, endsAt - now));
    }

    /**
     * An idle timeout may have set the expiration time, so the last update counts. A merge after a split can erase that,
     * and then the time to live starts again, because keeping an entry too long is better than losing it.
     */
    static long endOfIdlingEntry(long ttl, long updatedAt, long expiresAt) {
        boolean isUpdateKnown = updatedAt + ttl + ENGINE_ROUNDING_MILLIS >= expiresAt;
        return isUpdateKnown ? updatedAt + ttl : Long.MAX_VALUE;
    }

    private static long zeroIfUnlimited(long millis) {
        return millis == Long.MAX_VALUE ? 0 : Math.max(0, Math.min(millis, MAX_MILLIS));
    }

    private static long sizeOf(List<Map.Entry<Data, Data>> entries, int overhead) {
        long bytes = 0;
        for (Map.Entry<Data, Data> entry : entries) {
            bytes += (long) overhead
                    + entry.getKey().totalSize()
                    + entry.getValue().totalSize();
        }
        return bytes;
    }

    private static IterationPointer[] parsePointers(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
        IterationPointer[] pointers = new IterationPointer[bytes.length / HEAD_BYTES];
        for (int index = 0; index < pointers.length; index++) {
            pointers[index] = new IterationPointer(in.getInt(), in.getInt());
        }
        return pointers;
    }
}
