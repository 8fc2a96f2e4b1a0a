package jetagent.results;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.jet.impl.execution.SnapshotContext;
import com.hazelcast.jet.impl.util.AsyncSnapshotWriter;
import com.hazelcast.spi.impl.NodeEngine;
import java.util.ArrayDeque;
import java.util.Map.Entry;
import java.util.Queue;

/**
 * Keeps the snapshot entries that Hazelcast's writer refuses. Hazelcast offers a batch of entries, and retries only the last
 * refused one. It reads no further batch until that one is accepted, so the queue holds at most one batch.
 */
public final class QueueingSnapshotWriter implements AsyncSnapshotWriter {
    private final AsyncSnapshotWriter writer;
    private final Queue<Entry<? extends Data, ? extends Data>> refused = new ArrayDeque<>();
    private Entry<? extends Data, ? extends Data> lastRefused;

    /** Hazelcast 5 calls this constructor. */
    public QueueingSnapshotWriter(
            NodeEngine node,
            SnapshotContext context,
            String vertex,
            int memberIndex,
            int memberCount,
            InternalSerializationService serialization)
            throws ReflectiveOperationException {
        this(node, context, vertex, memberIndex, memberCount, (SerializationService) serialization);
    }

    /** Jet 4 calls this constructor. */
    public QueueingSnapshotWriter(
            NodeEngine node,
            SnapshotContext context,
            String vertex,
            int memberIndex,
            int memberCount,
            SerializationService serialization)
            throws ReflectiveOperationException {
        this((AsyncSnapshotWriter) SnapshotWriterPatch.originalConstructor()
                .newInstance(node, context, vertex, memberIndex, memberCount, serialization));
    }

    QueueingSnapshotWriter(AsyncSnapshotWriter writer) {
        this.writer = writer;
    }

    @Override
    public boolean offer(Entry<? extends Data, ? extends Data> entry) {
        // Only identity shows a retry, because processors may emit equal entries.
        if (entry == lastRefused) {
            if (!writeRefused()) {
                return false;
            }
            lastRefused = null;
            return true;
        }
        if (refused.isEmpty() && writer.offer(entry)) {
            return true;
        }
        refused.add(entry);
        lastRefused = entry;
        return false;
    }

    /** Jet 4 can flush before its retry. {@code lastRefused} stays set, so that the entry does not also enter the next snapshot. */
    @Override
    public boolean flushAndResetMap() {
        return writeRefused() && writer.flushAndResetMap();
    }

    private boolean writeRefused() {
        while (!refused.isEmpty() && writer.offer(refused.peek())) {
            refused.remove();
        }
        return refused.isEmpty();
    }

    @Override
    public boolean isEmpty() {
        return refused.isEmpty() && writer.isEmpty();
    }

    @Override
    public void resetStats() {
        writer.resetStats();
    }

    @Override
    public boolean hasPendingAsyncOps() {
        return writer.hasPendingAsyncOps();
    }

    @Override
    public Throwable getError() {
        return writer.getError();
    }

    @Override
    public long getTotalPayloadBytes() {
        return writer.getTotalPayloadBytes();
    }

    @Override
    public long getTotalKeys() {
        return writer.getTotalKeys();
    }

    @Override
    public long getTotalChunks() {
        return writer.getTotalChunks();
    }
}
