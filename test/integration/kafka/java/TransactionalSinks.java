import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.kafka.*;
import com.hazelcast.jet.pipeline.*;
import com.hazelcast.jet.pipeline.test.TestSources;
import java.util.*;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A JetJob's program without a JobConfig, whose Kafka sinks have various settings. */
public class TransactionalSinks {
    public static void main(String[] arguments) {
        Pipeline pipeline = Pipeline.create();
        StreamStage<Map.Entry<Long, Long>> items =
                pipeline.readFrom(TestSources.itemStream(1)).withoutTimestamps().map(item -> Map.entry(0L, item.sequence()));
        Properties patient = new Properties();
        patient.put("transaction.timeout.ms", 900_000);
        items.writeTo(KafkaSinks.kafka(new Properties(), "out")).setName("unset");
        items.writeTo(KafkaSinks.kafka(DataConnectionRef.dataConnectionRef("any"), "out")).setName("connection");
        Properties hasty = new Properties();
        hasty.put("transaction.timeout.ms", "60000");
        items.writeTo(KafkaSinks.kafka(hasty, "out")).setName("hasty");
        items.writeTo(KafkaSinks.kafka(patient, "out"));
        items.writeTo(KafkaSinks.kafka(new Properties()).toRecordFn(item -> new ProducerRecord<>("out", item)).exactlyOnce(false).build());
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline);
    }
}
