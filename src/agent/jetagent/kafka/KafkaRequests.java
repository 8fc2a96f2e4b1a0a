package jetagent.kafka;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.internal.json.JsonValue;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.core.Processor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import jetagent.common.Duty;
import jetagent.patching.JobNotes;

/**
 * What a JetJob's {@code spec.kafka} asks of one execution. The operator puts it into the JetJob's stamp, and binds a seek to
 * one snapshot of one job, so that only a start from that snapshot applies it (docs/design/kafka.md#seeks).
 */
public final class KafkaRequests {
    static final KafkaRequests NONE = new KafkaRequests(Json.object(), null, null);
    /** It grows only with such seeks. */
    private static final Set<Long> EXECUTIONS_WITHOUT_WATERMARKS = ConcurrentHashMap.newKeySet();

    /** Null unless this execution applies one. */
    final JsonObject seek;
    /** The time of {@code spec.startFrom}. It is null once the job has a snapshot. */
    final JsonObject replay;

    private final List<JsonValue> skipped;

    private KafkaRequests(JsonObject requests, JsonObject seek, JsonObject replay) {
        this.seek = seek;
        this.replay = replay;
        skipped = (requests.get("skip") == null
                        ? Json.array()
                        : requests.get("skip").asArray())
                .values();
    }

    /** Must be called before any processor of the execution restores its state. */
    static KafkaRequests read(Processor.Context context) {
        JsonObject stamp = Duty.KAFKA_SEEK.isEnabled() ? JobNotes.readStamp(context) : Json.object();
        JsonValue requests = stamp.get("kafka");
        if (requests == null) {
            return NONE;
        }
        JsonObject seek = (JsonObject) requests.asObject().get("moving");
        JsonObject replay = (JsonObject) stamp.get("replay");
        KafkaRequests own = new KafkaRequests(
                requests.asObject(),
                seek != null && isDue(seek, context) ? seek : null,
                replay != null && replay.get("sinceMillis") != null && startsWithoutState(context) ? replay : null);
        if (own.resetsWatermarks()) {
            EXECUTIONS_WITHOUT_WATERMARKS.add(context.executionId());
        }
        return own;
    }

    private static boolean isDue(JsonObject seek, Processor.Context context) {
        return Util.idToString(context.jobId()).equals(seek.getString("jobId", ""))
                && JobNotes.lastSnapshotId(context) == seek.getLong("snapshotId", -1);
    }

    private static boolean startsWithoutState(Processor.Context context) {
        return context.jobConfig().getInitialSnapshotName() == null && JobNotes.lastSnapshotId(context) < 0;
    }

    /** Whether the stages of this execution must forget the watermarks that they have saved. */
    public static boolean resetsWatermarksOf(Processor.Context context) {
        return EXECUTIONS_WITHOUT_WATERMARKS.contains(context.executionId());
    }

    boolean resetsWatermarks() {
        return seek != null && seek.getBoolean("resetWatermark", false);
    }

    boolean skipsAnything() {
        return !skipped.isEmpty();
    }

    /** Returns the entries that list the record. */
    List<Skip> skipsOf(String topic, int partition, long offset) {
        List<Skip> entries = Collections.emptyList();
        for (JsonValue each : skipped) {
            JsonObject range = each.asObject();
            long first = range.getLong("offset", -1);
            if (first <= offset
                    && offset <= range.getLong("lastOffset", first)
                    && partition == range.getInt("partition", -1)
                    && topic.equals(range.getString("topic", ""))) {
                entries = new ArrayList<>(entries);
                entries.add(new Skip(range));
            }
        }
        return entries;
    }

    /** An entry of {@code spec.kafka.skip}. */
    static final class Skip {
        final long firstOffset;
        final boolean ifUnreadable;
        /** The operator adds the ID once the job has reported it. */
        final long topicId;

        private Skip(JsonObject range) {
            firstOffset = range.getLong("offset", -1);
            ifUnreadable = range.getBoolean("ifUnreadable", false);
            topicId = Long.parseLong(range.getString("topicId", String.valueOf(KafkaTopicIds.UNKNOWN)));
        }
    }
}
