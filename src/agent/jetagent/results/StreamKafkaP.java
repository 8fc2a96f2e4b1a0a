package jetagent.results;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.hazelcast.jet.core.EventTimePolicy;
import com.hazelcast.jet.core.Processor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;

/**
 * Keeps a Kafka source from counting as idle before it knows its partitions. The engine waits only a second for them, and
 * then lets the other processors advance the watermark, so the first records of a slower one are dropped as late.
 */
final class StreamKafkaP extends ProcessorPatch {
    /** A processor that cannot reach Kafka must not hold the windows open for good. */
    private static final long MAX_WAIT_NANOS = MILLISECONDS.toNanos(EventTimePolicy.DEFAULT_IDLE_TIMEOUT);

    private final Method assignPartitions;
    private final PrivateField<Map<?, ?>> partitions;
    private final PrivateField<Long> nextMetadataCheck;
    private final long createdAt = System.nanoTime();
    private boolean isWaiting = true;

    StreamKafkaP(Processor original) throws ReflectiveOperationException {
        super(original);
        assignPartitions = original.getClass().getDeclaredMethod("assignPartitions");
        assignPartitions.setAccessible(true);
        partitions = new PrivateField<>(original, "currentAssignment");
        nextMetadataCheck = new PrivateField<>(original, "nextMetadataCheck");
    }

    @Override
    public boolean complete() {
        if (isWaiting) {
            if (lacksMetadata()) {
                requestMetadata();
            }
            isWaiting = lacksMetadata() && System.nanoTime() - createdAt < MAX_WAIT_NANOS;
        }
        return !isWaiting && super.complete();
    }

    /** The engine schedules the next check only after a response. A restored processor has its partitions without one. */
    private boolean lacksMetadata() {
        return partitions.get().isEmpty() && nextMetadataCheck.get() == Long.MIN_VALUE;
    }

    private void requestMetadata() {
        try {
            assignPartitions.invoke(getWrapped());
        } catch (InvocationTargetException failure) {
            Throwable cause = failure.getCause();
            if (cause instanceof Error) {
                throw (Error) cause;
            }
            throw cause instanceof RuntimeException ? (RuntimeException) cause : new IllegalStateException(cause);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
