package jetagent.kafka;

import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.JetException;
import com.hazelcast.jet.core.Processor;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the offset at which each partition begins if {@code spec.startFrom} has a time. */
final class KafkaReplay {
    private final long sinceMillis;
    private final boolean acceptsDeletedRecords;
    private final KafkaSource source;
    private final KafkaOffsets offsets;
    private final Processor.Context context;
    private final Map<Object, Long> starts = new HashMap<>();

    KafkaReplay(JsonObject request, KafkaSource source, KafkaOffsets offsets, Processor.Context context) {
        sinceMillis = request.getLong("sinceMillis", 0);
        acceptsDeletedRecords = request.getBoolean("acceptsDeletedRecords", false);
        this.source = source;
        this.offsets = offsets;
        this.context = context;
    }

    /** Waits for the brokers. A partition without a record from that time on begins at its end. */
    long startOf(Object partition) {
        if (!starts.containsKey(partition)) {
            findStarts(source.allPartitionsOf(source.topicOf(partition)));
        }
        long start = starts.get(partition);
        context.logger()
                .info("The job begins " + source.describe(partition) + " at offset " + start + ", to read from "
                        + Instant.ofEpochMilli(sinceMillis) + " on.");
        return start;
    }

    /**
     * The partitions of other processors are checked too, so that none emits a record of a topic that is incomplete. The ends
     * come first, because a record that arrives after the search by time would otherwise be skipped.
     */
    private void findStarts(List<Object> partitions) {
        Map<Object, Long> ends = offsets.ends(partitions);
        Map<Object, Long> found = offsets.firstSince(partitions, sinceMillis);
        Map<Object, Long> oldest = offsets.oldest(partitions);
        for (Object partition : partitions) {
            long first = oldest.get(partition);
            long start = Math.max(first, found.getOrDefault(partition, ends.get(partition)));
            // Only a record from before the time shows that the deleted ones were older too.
            if (start == first && first > 0 && !acceptsDeletedRecords) {
                throw new JetException("Kafka has deleted the records before offset " + first + " in "
                        + source.describe(partition) + ", which may be from after " + Instant.ofEpochMilli(sinceMillis)
                        + ". Choose a later time, or add DeletedRecords to spec.acceptFindings.");
            }
            starts.put(partition, start);
        }
    }
}
