import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.kafka.*;
import com.hazelcast.jet.pipeline.*;
import java.util.Properties;
import org.apache.kafka.common.serialization.*;

/** A JetJob's program that copies the topic of its argument to TOPIC_out, with no more settings than a group. */
public class Relay {
    public static void main(String[] arguments) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", "localhost:9092");
        settings.put("group.id", arguments[0]);
        settings.put("key.deserializer", IntegerDeserializer.class.getName());
        settings.put("value.deserializer", StringDeserializer.class.getName());
        settings.put("key.serializer", IntegerSerializer.class.getName());
        settings.put("value.serializer", StringSerializer.class.getName());
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(KafkaSources.kafka(settings, arguments[0]))
                .withoutTimestamps()
                .setLocalParallelism(1)
                .writeTo(KafkaSinks.kafka(settings, arguments[0] + "_out"))
                .setLocalParallelism(1);
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline);
    }
}
