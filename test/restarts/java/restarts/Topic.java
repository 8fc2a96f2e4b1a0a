package restarts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.singleton;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.kafka.KafkaSources;
import com.hazelcast.jet.pipeline.StreamSource;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** A Kafka topic with events as JSON, which pipelines and SQL can both read. */
public final class Topic {
    static final int PARTITIONS = 3;
    static final String BROKER = "localhost:9092";

    private static final AdminClient ADMIN = AdminClient.create(settings());
    private static final KafkaProducer<Long, byte[]> PRODUCER = new KafkaProducer<>(settings());

    private static boolean hasProxy;

    private final String name;
    private final String bootstrapServer;

    Topic(String name, String bootstrapServer) throws Exception {
        this.name = name;
        this.bootstrapServer = bootstrapServer;
        ADMIN.createTopics(singleton(new NewTopic(name, PARTITIONS, (short) 1)))
                .all()
                .get();
        PRODUCER.partitionsFor(name);
    }

    private static Properties settings() {
        String serialization = "org.apache.kafka.common.serialization.";
        Properties settings = new Properties();
        settings.put("bootstrap.servers", BROKER);
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", "50");
        settings.put("max.in.flight.requests.per.connection", "1");
        settings.put("key.serializer", serialization + "LongSerializer");
        settings.put("key.deserializer", serialization + "LongDeserializer");
        settings.put("value.serializer", serialization + "ByteArraySerializer");
        settings.put("value.deserializer", serialization + "StringDeserializer");
        return settings;
    }

    void write(Event event) {
        String json = Json.object()
                .add("k", event.key)
                .add("ts", event.time)
                .add("v", event.value)
                .toString();
        // A failed write shows as an event that the job never reads.
        Object unused = PRODUCER.send(
                new ProducerRecord<>(name, Math.floorMod(event.key, PARTITIONS), event.id, json.getBytes(UTF_8)));
    }

    /** Returns the address of a proxy, through which some consumers need seconds to learn the topic's partitions. */
    static String slowBootstrapServer() throws Exception {
        if (!hasProxy) {
            SlowLink.open(9192, 9092, 2_500);
            hasProxy = true;
        }
        return "127.0.0.1:9192";
    }

    StreamSource<Event> source() {
        Properties settings = settings();
        settings.put("bootstrap.servers", bootstrapServer);
        settings.put("interceptor.classes", Observer.class.getName());
        return KafkaSources.<Long, String, Event>kafka(
                settings,
                record -> parse(record.key(), Json.parse(record.value()).asObject()),
                name);
    }

    private static Event parse(long id, JsonObject json) {
        return new Event(
                id,
                json.get("k").asInt(),
                json.get("ts").asLong(),
                json.get("v").asLong());
    }

    void delete() {
        ADMIN.deleteTopics(singleton(name));
    }

    /** Tells the test how far a source has read. */
    public static final class Observer implements ConsumerInterceptor<Long, Object> {
        @Override
        public ConsumerRecords<Long, Object> onConsume(ConsumerRecords<Long, Object> records) {
            records.forEach(record -> Input.READ.add(record.key()));
            return records;
        }

        @Override
        public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }
}
