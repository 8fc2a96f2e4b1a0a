package restarts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** The topic of a Kafka sink, as a {@code read_committed} consumer sees it. */
final class CommittedRecords {
    private final String name;
    private final KafkaConsumer<Long, String> consumer;
    private final List<String> values = new ArrayList<>();

    CommittedRecords(String name) throws Exception {
        this.name = name;
        Topic.create(name);
        Properties settings = Topic.settings();
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        consumer = new KafkaConsumer<>(settings);
        List<TopicPartition> partitions = new ArrayList<>();
        for (int partition = 0; partition < Topic.PARTITIONS; partition++) {
            partitions.add(new TopicPartition(name, partition));
        }
        consumer.assign(partitions);
    }

    List<String> read() {
        for (Map.Entry<TopicPartition, Long> end :
                consumer.endOffsets(consumer.assignment()).entrySet()) {
            while (consumer.position(end.getKey()) < end.getValue()) {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }

    void close() {
        consumer.close();
        Topic.delete(name);
    }
}
