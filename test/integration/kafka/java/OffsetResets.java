import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.kafka.*;
import com.hazelcast.jet.pipeline.*;
import java.util.*;
import org.apache.kafka.common.serialization.*;

/** A JetJob's program that reads one topic with various settings. Each source writes to the map of its own name. */
public class OffsetResets {
    public static void main(String[] arguments) {
        Map<String, StreamSource<Map.Entry<Integer, String>>> sources = new HashMap<>();
        sources.put("unset", KafkaSources.kafka(settings(null), "quiet"));
        for (String reset : List.of("latest", "earliest")) sources.put(reset, KafkaSources.kafka(settings(reset), "quiet"));
        for (String connection : arguments) sources.put(connection, KafkaSources.kafka(DataConnectionRef.dataConnectionRef(connection), "quiet"));
        // These are not the settings of a consumer.
        Properties other = settings(null);
        sources.put("projected", KafkaSources.<Integer, String, Map.Entry<Integer, String>>kafka(
                settings("earliest"), record -> Map.entry(record.key(), other.getProperty("text", record.value())), "quiet"));

        Pipeline pipeline = Pipeline.create();
        sources.forEach((name, source) ->
                pipeline.readFrom(source).withoutTimestamps().setName(name).setLocalParallelism(1).peek().writeTo(Sinks.map(name)));
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline);
    }

    private static Properties settings(String reset) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", "localhost:9092");
        settings.put("key.deserializer", IntegerDeserializer.class);
        settings.put("value.deserializer", StringDeserializer.class);
        if (reset != null) settings.put("auto.offset.reset", reset);
        return settings;
    }
}
