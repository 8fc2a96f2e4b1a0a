package jetagent;

import com.hazelcast.internal.journal.EventJournal;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.impl.HeapData;
import com.hazelcast.internal.services.DistributedObjectNamespace;
import com.hazelcast.internal.services.ObjectNamespace;
import com.hazelcast.internal.services.ServiceNamespaceAware;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.journal.InternalEventJournalMapEvent;
import com.hazelcast.map.impl.record.Record;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.ringbuffer.impl.RingbufferContainer;
import com.hazelcast.ringbuffer.impl.RingbufferService;
import com.hazelcast.spi.impl.operationservice.BackupAwareOperation;
import com.hazelcast.spi.impl.operationservice.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Applies a {@link RestoreJournal} on the partition's thread, first in its owner and then in each of its backups. */
public final class WriteJournalOperation extends Operation implements BackupAwareOperation, ServiceNamespaceAware {
    private final RestoreJournal part;
    private int backups;

    public WriteJournalOperation() {
        this(new RestoreJournal(), 0);
    }

    WriteJournalOperation(RestoreJournal part, int backups) {
        this.part = part;
        this.backups = backups;
    }

    @Override
    public void run() throws ReflectiveOperationException {
        RingbufferContainer<Object, Object> journal = findOrCreateJournal();
        if (part.replaces) {
            journal.clear();
            journal.setHeadSequence(part.firstSequence);
            journal.setTailSequence(part.firstSequence - 1);
        }
        if (journal.tailSequence() + 1 != part.firstSequence) {
            throw new IllegalStateException("the journal of " + part.name + " has changed during its restore");
        }
        if (part.events.length > 0) {
            append(journal);
        }
    }

    private RingbufferContainer<Object, Object> findOrCreateJournal() throws ReflectiveOperationException {
        Object service = getNodeEngine().getService(part.service);
        // The cache service's class can be loaded only if the JCache API is on the class path.
        EventJournal<?> journals = service instanceof MapService
                ? ((MapService) service).getMapServiceContext().getEventJournal()
                : (EventJournal<?>)
                        service.getClass().getMethod("getEventJournal").invoke(service);
        journals.newestSequence(getServiceNamespace(), getPartitionId());
        RingbufferService ringbuffers = getNodeEngine().getService(RingbufferService.SERVICE_NAME);
        return ringbuffers.getContainerOrNull(getPartitionId(), getServiceNamespace());
    }

    /**
     * An event shares its values with the map's entry and with the key's previous event, as it did when it was written.
     * Separate copies would take twice the heap that the saved cluster needed.
     */
    private void append(RingbufferContainer<Object, Object> journal) {
        Map<Data, Data> previousValues = new HashMap<>();
        for (long sequence = journal.headSequence(); sequence <= journal.tailSequence(); sequence++) {
            InternalEventJournalMapEvent event =
                    (InternalEventJournalMapEvent) journal.getRingbuffer().read(sequence);
            previousValues.put(event.getDataKey(), event.getDataNewValue());
        }
        MapService maps = getNodeEngine().getService(part.service);
        RecordStore<?> entries = maps.getMapServiceContext().getExistingRecordStore(getPartitionId(), part.name);
        for (ByteBuffer input = ByteBuffer.wrap(part.events); input.hasRemaining(); ) {
            int type = input.getInt();
            Data key = read(input, null);
            Record<?> entry = entries == null ? null : entries.getRecord(key);
            Data newValue = read(input, entry == null ? null : entry.getValue());
            Data oldValue = read(input, previousValues.put(key, newValue));
            journal.add(new InternalEventJournalMapEvent(key, newValue, oldValue, type));
        }
    }

    private static Data read(ByteBuffer input, Object reusable) {
        int length = input.getInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        input.get(bytes);
        Data data = new HeapData(bytes);
        return data.equals(reusable) ? (Data) reusable : data;
    }

    @Override
    public ObjectNamespace getServiceNamespace() {
        return new DistributedObjectNamespace(part.service, part.name);
    }

    @Override
    public boolean shouldBackup() {
        return backups > 0;
    }

    @Override
    public int getSyncBackupCount() {
        return backups;
    }

    @Override
    public int getAsyncBackupCount() {
        return 0;
    }

    @Override
    public Operation getBackupOperation() {
        return new WriteJournalOperation(part, 0);
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        part.writeData(out);
        out.writeInt(backups);
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        part.readData(in);
        backups = in.readInt();
    }
}
