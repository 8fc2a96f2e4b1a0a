package jetagent;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.ParseException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Drops the records that fail an SQL job before any WHERE clause sees them. Users name this class in the option
 * {@code interceptor.classes} of a mapping, so its name must not change. Nothing else loads it, because members need not have Kafka.
 */
public final class SkipBadRecords implements ConsumerInterceptor<Object, Object> {
    private long skipped;

    @Override
    public ConsumerRecords<Object, Object> onConsume(ConsumerRecords<Object, Object> records) {
        Map<TopicPartition, List<ConsumerRecord<Object, Object>>> kept = new HashMap<>();
        for (TopicPartition partition : records.partitions()) {
            for (ConsumerRecord<Object, Object> record : records.records(partition)) {
                if (isReadable(record.value())) {
                    kept.computeIfAbsent(partition, unused -> new ArrayList<>()).add(record);
                } else if (++skipped <= 100 || skipped % 10_000 == 0) {
                    System.out.println("Skipped the record at offset " + record.offset() + " of " + partition + ", and "
                            + skipped + " in all.");
                }
            }
        }
        return new ConsumerRecords<>(kept);
    }

    /** The format json-flat reads its values as bytes. */
    private static boolean isReadable(Object value) {
        if (!(value instanceof byte[])) {
            return value != null;
        }
        try {
            return Json.parse(new String((byte[]) value, StandardCharsets.UTF_8))
                    .isObject();
        } catch (ParseException malformed) {
            return false;
        }
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
