package restarts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.singleton;
import static java.util.Collections.singletonMap;
import static jetagent.common.Fields.field;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.kafka.KafkaSources;
import com.hazelcast.jet.pipeline.StreamSource;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.SubscriptionState;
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
    private final Properties consumerSettings = settings();
    /** A key keeps its partition when the topic grows, so that its events stay in order. */
    private final Map<Integer, Integer> partitionOfKey = new HashMap<>();

    private long[] endOffsets = new long[PARTITIONS];

    Topic(String name, JsonObject consumer) throws Exception {
        this.name = name;
        consumer.forEach(
                each -> consumerSettings.put(each.getName(), each.getValue().asString()));
        create(name);
        if (!consumerSettings.containsKey("auto.offset.reset")) {
            write(new Event(1_000_000, 0, 20, 1));
            PRODUCER.flush();
        }
    }

    static void create(String name) throws Exception {
        ADMIN.createTopics(singleton(new NewTopic(name, PARTITIONS, (short) 1)))
                .all()
                .get();
        PRODUCER.partitionsFor(name);
    }

    static Properties settings() {
        String serialization = "org.apache.kafka.common.serialization.";
        Properties settings = new Properties();
        settings.put("bootstrap.servers", BROKER);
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
        int partition = partitionOfKey.computeIfAbsent(event.key, key -> Math.floorMod(key, endOffsets.length));
        endOffsets[partition]++;
        // A failed write shows as an event that the job never reads.
        var _ = PRODUCER.send(new ProducerRecord<>(name, partition, event.id, json.getBytes(UTF_8)));
    }

    void addPartition() throws Exception {
        endOffsets = Arrays.copyOf(endOffsets, endOffsets.length + 1);
        ADMIN.createPartitions(singletonMap(name, NewPartitions.increaseTo(endOffsets.length)))
                .all()
                .get();
    }

    /** Whether the consumers are at the end of each partition, even if they have skipped records to get there. */
    boolean isReadBy(List<Object> consumers, int sources) throws ReflectiveOperationException {
        int finished = 0;
        for (Object consumer : consumers) {
            SubscriptionState state = (SubscriptionState) field(field(consumer, "delegate", consumer), "subscriptions");
            try {
                for (Map.Entry<TopicPartition, OffsetAndMetadata> each :
                        state.allConsumed().entrySet()) {
                    boolean isAtEnd =
                            each.getValue().offset() == endOffsets[each.getKey().partition()];
                    if (!isAtEnd || state.isPaused(each.getKey())) {
                        return false;
                    }
                    finished++;
                }
            } catch (ConcurrentModificationException | IllegalStateException oldClientIsAssigning) {
                return false;
            }
        }
        return finished == sources * endOffsets.length;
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
        return KafkaSources.<Long, String, Event>kafka(
                consumerSettings,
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

    static void delete(String name) {
        ADMIN.deleteTopics(singleton(name));
    }

    /** Fails a job once, when it has read a given event. Kafka would swallow anything but an Error. */
    public static final class Thrower implements ConsumerInterceptor<Long, Object> {
        static final String MESSAGE = "a planned failure";
        static final Set<Long> IDS = ConcurrentHashMap.newKeySet();

        @Override
        public ConsumerRecords<Long, Object> onConsume(ConsumerRecords<Long, Object> records) {
            for (ConsumerRecord<Long, Object> record : records) {
                if (IDS.remove(record.key())) {
                    throw new AssertionError(MESSAGE);
                }
            }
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
