package totals;

import static com.hazelcast.jet.Util.entry;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.json.JsonUtil;
import com.hazelcast.jet.kafka.KafkaSinks;
import com.hazelcast.jet.kafka.KafkaSources;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.StreamStage;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Adds up payments, and writes each total to a topic, to the map of all totals, and to the map of each account's first one. */
public final class MapsJob {
    private MapsJob() {}

    public static void main(String[] args) {
        Properties settings = new Properties();
        settings.setProperty("bootstrap.servers", "kafka:9092");
        settings.setProperty("key.deserializer", StringDeserializer.class.getName());
        settings.setProperty("value.deserializer", StringDeserializer.class.getName());
        settings.setProperty("key.serializer", StringSerializer.class.getName());
        settings.setProperty("value.serializer", StringSerializer.class.getName());
        Pipeline pipeline = Pipeline.create();
        StreamStage<Map.Entry<String, String>> totals = pipeline.readFrom(KafkaSources.kafka(settings, MapsJob::parse, args[0]))
                .withoutTimestamps()
                .groupingKey(Map.Entry::getKey)
                .mapStateful(() -> new long[2], (total, account, payment) -> {
                    total[0]++;
                    total[1] += payment.getValue();
                    return entry(account, JsonUtil.toJson(Map.of("count", total[0], "total", total[1])));
                });
        totals.writeTo(KafkaSinks.kafka(settings, args[1]));
        totals.writeTo(Sinks.map("history", total -> total.getKey() + "/" + count(total), Map.Entry::getValue));
        totals.filter(total -> count(total) == 1).writeTo(Sinks.map("first"));
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline);
    }

    private static long count(Map.Entry<String, String> total) throws Exception {
        return ((Number) JsonUtil.mapFrom(total.getValue()).get("count")).longValue();
    }

    private static Map.Entry<String, Long> parse(ConsumerRecord<String, String> record) throws Exception {
        return entry(record.key(), ((Number) JsonUtil.mapFrom(record.value()).get("amount")).longValue());
    }
}
