package jetagent.results;

import com.hazelcast.jet.JetException;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.execution.ProcessorTasklet;
import com.hazelcast.jet.impl.processor.ProcessorWrapper;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Constructor;
import java.util.Objects;
import java.util.stream.Stream;
import jetagent.common.Duty;
import jetagent.common.PrivateField;
import jetagent.kafka.KafkaPatches;
import jetagent.patching.ClassPatch;

/** Wraps the engine's processors whose results can be wrong (docs/design/results.md#processors). */
public final class ProcessorPatches {
    private static volatile boolean isInstalled;

    private ProcessorPatches() {}

    /** Must precede {@link SnapshotWriterPatch#install}, which loads the class that both patch. */
    public static void install(Instrumentation instrumentation) throws ReflectiveOperationException {
        if (duties().noneMatch(Duty::isEnabledOrThrow) && !Duty.JDBC_SINKS.isEnabled()) {
            return;
        }
        for (Constructor<?> original : ProcessorTasklet.class.getConstructors()) {
            // This throws if a patch release has changed the constructor.
            Objects.requireNonNull(PatchingTasklet.class.getConstructor(original.getParameterTypes()));
        }
        ClassPatch.applyOnLoad(
                instrumentation,
                SnapshotWriterPatch.EXECUTION_PLAN,
                ProcessorTasklet.class.getName(),
                PatchingTasklet.class.getName());
        isInstalled = true;
    }

    /** Whether the member has every correction. */
    public static boolean isComplete() {
        return isInstalled && duties().allMatch(Duty::isEnabled);
    }

    private static Stream<Duty> duties() {
        return Stream.of(
                Duty.ORDER_MAP_WRITES,
                Duty.ORDER_TIMEOUTS,
                Duty.JOURNAL_WATERMARKS,
                Duty.KAFKA_WATERMARKS,
                Duty.KAFKA_COMMITS,
                Duty.KAFKA_ISOLATION,
                Duty.KAFKA_POSITIONS,
                Duty.KAFKA_GAPS,
                Duty.KAFKA_SEEK,
                Duty.KAFKA_TRANSACTIONS,
                Duty.DETACHED_STARTS,
                Duty.PATCH_WINDOWS);
    }

    /** Returns the processor unchanged if it needs no patch, or lacks a field that its patch needs. */
    static Processor patch(Processor processor, Processor.Context context) {
        if (processor instanceof ProcessorWrapper) {
            ProcessorWrapper outer = (ProcessorWrapper) processor;
            outer.setWrapped(patch(outer.getWrapped(), context));
            return outer;
        }
        try {
            return WithoutSavedWatermarks.wrapIfRequested(wrap(processor, context), context);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unsupported) {
            if (KafkaPatches.isRequired(processor, context)) {
                throw new JetException("This version of the Kafka connector cannot start from a time.", unsupported);
            }
            context.logger().warning("This stage runs without the correction of its results.", unsupported);
            return processor;
        }
    }

    /** A remote sink's client closes with the job, so without snapshots, the writes that still wait would be lost. */
    private static boolean mayOrder(Processor sink, Processor.Context context) throws NoSuchFieldException {
        return Duty.ORDER_MAP_WRITES.isEnabled()
                && (context.snapshottingEnabled() || new PrivateField<Boolean>(sink, "isLocal").get());
    }

    private static Processor wrap(Processor original, Processor.Context context) throws ReflectiveOperationException {
        switch (original.getClass().getName()) {
            case "com.hazelcast.jet.impl.connector.WriteMapP":
                return mayOrder(original, context) ? new WriteMapP(original) : original;
            case "com.hazelcast.jet.impl.connector.UpdateMapP":
                return mayOrder(original, context) ? UpdateMapP.wrap(original) : original;
            case "com.hazelcast.jet.impl.connector.StreamEventJournalP":
                return Duty.JOURNAL_WATERMARKS.isEnabled() ? StreamEventJournalP.wrap(original) : original;
            case "com.hazelcast.jet.impl.processor.TransformStatefulP":
                return Duty.ORDER_TIMEOUTS.isEnabled() ? TransformStatefulP.wrap(original) : original;
            case "com.hazelcast.jet.impl.processor.SlidingWindowP":
                return Duty.PATCH_WINDOWS.isEnabled() ? new SlidingWindowP(original) : original;
            case "com.hazelcast.jet.impl.processor.SessionWindowP":
                return Duty.PATCH_WINDOWS.isEnabled() ? new SessionWindowP(original) : original;
            case "com.hazelcast.jet.impl.processor.InsertWatermarksP":
                return Duty.PATCH_WINDOWS.isEnabled() ? new NewStagePatch.InsertWatermarksP(original) : original;
            case "com.hazelcast.jet.impl.processor.AsyncTransformUsingServiceUnorderedP":
                return Duty.PATCH_WINDOWS.isEnabled()
                        ? NewStagePatch.AsyncTransformUsingServiceUnorderedP.wrap(original)
                        : original;
            case "com.hazelcast.jet.impl.connector.WriteJdbcP":
                return wrapJdbc(original);
            default:
                return KafkaPatches.wrap(original, context);
        }
    }

    private static Processor wrapJdbc(Processor original) throws ReflectiveOperationException {
        if (!Duty.JDBC_SINKS.isEnabled()) {
            return original;
        }
        Processor patched = new WriteJdbcP(original);
        JobDrivers.install(original);
        return patched;
    }
}
