import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.json.JsonUtil;
import com.hazelcast.jet.kafka.*;
import com.hazelcast.jet.pipeline.*;
import java.util.*;
import org.apache.kafka.common.serialization.*;

/** A JetJob's program that adds up the amounts of a topic: in windows of a second in the map TOPIC, and all in TOPIC_total. */
public class WindowSums {
    public static void main(String[] arguments) {
        String topic = arguments[0];
        Properties settings = new Properties();
        settings.put("bootstrap.servers", "localhost:9092");
        settings.put("group.id", topic);
        settings.put("key.deserializer", IntegerDeserializer.class.getName());
        settings.put("value.deserializer", StringDeserializer.class.getName());
        Pipeline pipeline = Pipeline.create();
        StreamStage<Long> amounts = pipeline.readFrom(KafkaSources.<Integer, String, Long>kafka(
                        settings, record -> ((Number) JsonUtil.mapFrom(record.value()).get("amount")).longValue(), topic))
                .withNativeTimestamps(5_000)
                .setName("payments")
                .setLocalParallelism(2);
        amounts.window(WindowDefinition.tumbling(1_000))
                .aggregate(AggregateOperations.summingLong(amount -> amount))
                .setName("sums")
                .writeTo(Sinks.map(topic, window -> window.end(), window -> window.result()));
        amounts.rollingAggregate(AggregateOperations.summingLong(amount -> amount))
                .writeTo(Sinks.map(topic + "_total", total -> "total", total -> total));
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline);
    }
}
