package jetagent.kafka;

import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.Processor;
import java.util.stream.Stream;
import jetagent.common.Duty;

/** Recognizes the processors of the Kafka connector, which the job's JAR may contain, even under another package name. */
public final class KafkaPatches {
    private KafkaPatches() {}

    /** Whether the job must not run if {@link #wrap} has failed, because the source would ignore the time to start from. */
    public static boolean isRequired(Processor original, Processor.Context context) {
        return isSource(original) && KafkaRequests.read(context).replay != null;
    }

    private static boolean isSource(Processor processor) {
        return processor.getClass().getName().endsWith(".impl.StreamKafkaP");
    }

    /** Returns any other processor unchanged. */
    public static Processor wrap(Processor original, Processor.Context context) throws ReflectiveOperationException {
        String name = original.getClass().getName();
        if (isSource(original)
                && Stream.of(
                                Duty.KAFKA_WATERMARKS,
                                Duty.KAFKA_COMMITS,
                                Duty.KAFKA_ISOLATION,
                                Duty.KAFKA_POSITIONS,
                                Duty.KAFKA_SEEK)
                        .anyMatch(Duty::isEnabled)) {
            return new StreamKafkaP(original, context);
        }
        if (name.endsWith(".impl.WriteKafkaP")
                && context.processingGuarantee() == ProcessingGuarantee.EXACTLY_ONCE
                && Duty.KAFKA_TRANSACTIONS.isEnabled()) {
            return new WriteKafkaP(original);
        }
        return original;
    }
}
