package jetagent.results;

import com.hazelcast.jet.JetException;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.JobExecutionRecord;
import com.hazelcast.jet.impl.JobRecord;
import com.hazelcast.jet.impl.JobRepository;
import com.hazelcast.jet.impl.SnapshotValidationRecord;
import com.hazelcast.jet.impl.processor.ProcessorWrapper;
import com.hazelcast.jet.impl.processor.TwoPhaseSnapshotCommitUtility;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.function.Consumer;
import jetagent.common.Duty;
import jetagent.common.PrivateField;
import jetagent.patching.JobNotes;

/**
 * Keeps the copy of a job from committing the transactions of its original. A sink commits the transactions in the snapshot
 * that it starts from. The original reuses their IDs, so the copy would publish output that the original may still take back
 * (docs/design/kafka.md#detached-starts).
 */
final class DetachedStart {
    /** The same as in src/hazelcast/detached-snapshots.ts. */
    private static final String SUFFIX = ".detached";

    private DetachedStart() {}

    /** Must follow the initialization of the processor and its patches, and precede the restore. A failure fails the job. */
    static void applyTo(Processor processor, Processor.Context context) {
        String snapshot = context.jobConfig().getInitialSnapshotName();
        if (snapshot == null || !Duty.DETACHED_STARTS.isEnabled()) {
            return;
        }
        try {
            Object transactions = findTransactions(processor);
            if (transactions != null && belongsToOriginal(snapshot, context)) {
                new PrivateField<Consumer<Object>>(transactions, "recoverAndCommitFn")
                        .set(id -> context.logger().info("The transaction " + id + " is left to the original job."));
            }
        } catch (ReflectiveOperationException unsupported) {
            throw new JetException("This sink cannot leave the transactions of another job alone.", unsupported);
        }
    }

    /** The sinks for Kafka, XA and files all use this class of the engine, even if the job's JAR has relocated them. */
    private static Object findTransactions(Processor processor) throws IllegalAccessException {
        if (processor instanceof ProcessorWrapper) {
            return findTransactions(((ProcessorWrapper) processor).getWrapped());
        }
        for (Class<?> type = processor.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (TwoPhaseSnapshotCommitUtility.class.isAssignableFrom(field.getType())) {
                    field.setAccessible(true);
                    return field.get(processor);
                }
            }
        }
        return null;
    }

    /** The transactions in the job's own snapshots must be committed, so this holds only until the first one. */
    private static boolean belongsToOriginal(String snapshot, Processor.Context context) {
        return JobNotes.lastSnapshotId(context) < 0 && (snapshot.endsWith(SUFFIX) || isOfOtherJob(snapshot, context));
    }

    /**
     * Whether the job that wrote the snapshot still exists in this cluster. The record of an earlier revision can linger, but has
     * the same name. A job that is suspended at this very snapshot would commit the same records, and may never be resumed.
     */
    private static boolean isOfOtherJob(String snapshot, Processor.Context context) {
        SnapshotValidationRecord origin =
                (SnapshotValidationRecord) read(JobRepository.EXPORTED_SNAPSHOTS_DETAIL_CACHE, snapshot, context);
        JobRecord job =
                origin == null ? null : (JobRecord) read(JobRepository.JOB_RECORDS_MAP_NAME, origin.jobId(), context);
        if (job == null
                || Objects.equals(job.getConfig().getName(), context.jobConfig().getName())) {
            return false;
        }
        JobExecutionRecord execution =
                (JobExecutionRecord) read(JobRepository.JOB_EXECUTION_RECORDS_MAP_NAME, origin.jobId(), context);
        return execution != null && !(execution.isSuspended() && execution.snapshotId() == origin.snapshotId());
    }

    private static Object read(String map, Object key, Processor.Context context) {
        return JobNotes.named(context, map).use(entries -> entries.get(key));
    }
}
