package jetagent;

import com.hazelcast.jet.core.metrics.Metrics;
import com.hazelcast.jet.json.JsonUtil;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Drops the records that fail an SQL job before any WHERE clause sees them. Users name this class in the option
 * {@code interceptor.classes} of a mapping, so its name must not change. Nothing else loads it, because members need not have Kafka.
 *
 * <p>A mapping passes its options to its producers too, so this is also a producer's interceptor that changes nothing.
 */
public final class SkipBadRecords implements ConsumerInterceptor<Object, Object>, ProducerInterceptor<Object, Object> {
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
        publishCount();
        return new ConsumerRecords<>(kept);
    }

    private void publishCount() {
        try {
            Metrics.metric("jetOperatorSkippedRecords").set(skipped);
        } catch (RuntimeException outsideProcessor) {
            // Only a processor's thread has metrics. Kafka would deliver the bad records if this method threw.
        }
    }

    /** The format json-flat reads its values as bytes, and parses them with this same call. */
    private static boolean isReadable(Object value) {
        if (!(value instanceof byte[])) {
            return value != null;
        }
        try {
            return JsonUtil.mapFrom(value) != null;
        } catch (IOException | RuntimeException | StackOverflowError malformed) {
            return false;
        }
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

    @Override
    public ProducerRecord<Object, Object> onSend(ProducerRecord<Object, Object> record) {
        return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception failure) {}

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
