package totals;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.accumulator.MutableReference;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.json.JsonUtil;
import com.hazelcast.jet.kafka.KafkaSinks;
import com.hazelcast.jet.kafka.KafkaSources;
import com.hazelcast.jet.pipeline.Pipeline;

import java.util.Map;

import static com.hazelcast.jet.Util.entry;

/** The Kafka example with plain records as its items, keys and state. Its argument is the label. */
public final class RecordsJob {

    record Account(String name) {
    }

    record Payment(Account account, long amount) {
    }

    record Balance(long count, long total) {
    }

    private RecordsJob() {
    }

    public static void main(String[] args) {
        String label = args[0];
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(KafkaSources.<String, String, Payment>kafka(KafkaSettings.consumer(),
                        record -> new Payment(new Account(record.key()), Long.parseLong(record.value().replaceAll("\\D", ""))), "payments"))
                .withoutTimestamps()
                .groupingKey(Payment::account)
                .mapStateful(() -> new MutableReference<>(new Balance(0, 0)), (state, account, payment) -> {
                    Balance next = new Balance(state.get().count() + 1, state.get().total() + payment.amount());
                    state.set(next);
                    return entry(account.name(), JsonUtil.toJson(Map.of("count", next.count(), "total", next.total(), "label", label)));
                })
                .writeTo(KafkaSinks.kafka(KafkaSettings.producer(), "totals"))
                .setLocalParallelism(1);
        JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE).setSnapshotIntervalMillis(1_000);
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline, config);
    }
}
