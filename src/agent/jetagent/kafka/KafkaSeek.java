package jetagent.kafka;

import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.core.Processor;
import java.util.Collections;
import java.util.Set;

/** Finds the position to which a seek moves a partition, and reports the move. */
final class KafkaSeek {
    private final JsonObject request;
    private final KafkaSource source;
    private final KafkaOffsets offsets;
    private final Processor.Context context;

    KafkaSeek(JsonObject request, KafkaSource source, KafkaOffsets offsets, Processor.Context context) {
        this.offsets = offsets;
        this.request = request;
        this.source = source;
        this.context = context;
        if (request.getBoolean("resetWatermark", false) && context.globalProcessorIndex() == 0) {
            report("reset the watermark");
        }
    }

    private boolean movesPartitions() {
        return request.get("offset") != null || request.get("timeMillis") != null;
    }

    boolean moves(Object partition) {
        String topic = source.topicOf(partition);
        int number = source.numberOf(partition);
        return movesPartitions()
                && request.getString("topic", topic).equals(topic)
                && request.getInt("partition", number) == number;
    }

    /**
     * Waits for the brokers. The result is within the partition, because the client would otherwise go wherever
     * {@code auto.offset.reset} says.
     *
     * @param from null if the job has no position in the partition
     */
    long target(Object partition, Long from) {
        Set<Object> only = Collections.singleton(partition);
        long end = offsets.ends(only).get(partition);
        long requested = request.get("offset") != null
                ? request.getLong("offset", 0)
                : offsets.firstSince(only, request.getLong("timeMillis", 0)).getOrDefault(partition, end);
        long target = Math.max(offsets.oldest(only).get(partition), Math.min(requested, end));
        report("moved " + source.describe(partition) + (from == null ? "" : " from offset " + from) + " to offset "
                + target);
        return target;
    }

    private void report(String line) {
        context.logger().info("The job has " + line + ", as its JetJob requests.");
        KafkaReport.add(context, "seek", request.getString("id", ""), Collections.singleton(line));
    }
}
