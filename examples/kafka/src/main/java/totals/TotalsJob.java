package totals;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.json.JsonUtil;
import com.hazelcast.jet.kafka.KafkaSinks;
import com.hazelcast.jet.kafka.KafkaSources;
import com.hazelcast.jet.pipeline.Pipeline;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.io.IOException;
import java.util.Map;

import static com.hazelcast.jet.Util.entry;

/** Reads payments from Kafka, and writes each account's running total to Kafka exactly once. */
public final class TotalsJob {

    private static final System.Logger LOG = System.getLogger(TotalsJob.class.getName());

    private TotalsJob() {
    }

    public static void main(String[] args) {
        if (args.length != 3) {
            throw new IllegalArgumentException(
                    "expected the arguments INPUT_TOPIC OUTPUT_TOPIC LABEL, but got " + args.length + " arguments");
        }
        JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE);
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline(args[0], args[1], args[2]), config);
    }

    /** An upgrade matches state to stages by name. All three stages have state, so never rename them. */
    private static Pipeline pipeline(String input, String output, String label) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(KafkaSources.kafka(KafkaSettings.consumer(), TotalsJob::parsePayment, input))
                .withoutTimestamps()
                // Offsets belong to one topic. With the topic in the name, an upgrade to another topic is refused.
                .setName("read-" + input)
                .groupingKey(Map.Entry::getKey)
                .mapStateful(Total::new, (total, account, payment) -> {
                    total.add(payment.getValue());
                    return entry(account, total.toJson(label));
                })
                .setName("total-by-account")
                .writeTo(KafkaSinks.kafka(KafkaSettings.producer(), output))
                .setName("write-totals")
                // With one writer on each member, the results of an account stay in order.
                .setLocalParallelism(1);
        return pipeline;
    }

    /** Returns null to skip an invalid record. An exception would stop the job at this record after every restart. */
    private static Map.Entry<String, Long> parsePayment(ConsumerRecord<String, String> record) {
        Long amount = record.value() == null ? null : parseAmount(record.value());
        if (record.key() != null && amount != null) {
            return entry(record.key(), amount);
        }
        LOG.log(System.Logger.Level.WARNING, "Skipping the invalid payment at offset " + record.offset() + " of "
                + record.topic() + "-" + record.partition() + ": it needs a key and a whole number as its amount");
        return null;
    }

    private static Long parseAmount(String json) {
        try {
            Map<String, Object> payment = JsonUtil.mapFrom(json);
            Object amount = payment == null ? null : payment.get("amount");
            return amount instanceof Integer || amount instanceof Long ? ((Number) amount).longValue() : null;
        } catch (IOException e) {
            return null;
        }
    }
}
