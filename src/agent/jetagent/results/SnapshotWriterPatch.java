package jetagent.results;

import com.hazelcast.jet.impl.execution.StoreSnapshotTasklet;
import com.hazelcast.jet.impl.util.AsyncSnapshotWriterImpl;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Constructor;
import jetagent.common.Duty;
import jetagent.common.EngineVersion;
import jetagent.patching.ClassPatch;

/** Makes Hazelcast create a {@link QueueingSnapshotWriter} in place of its own writer (docs/design/results.md#snapshot-patch). */
public final class SnapshotWriterPatch {
    static final String EXECUTION_PLAN = "com.hazelcast.jet.impl.execution.init.ExecutionPlan";

    private static volatile boolean isInstalled;

    private SnapshotWriterPatch() {}

    /** Throws, and leaves the engine unchanged, if the engine differs from those that the patch was written for. */
    public static void install(Instrumentation instrumentation) throws ReflectiveOperationException {
        if (!Duty.PATCH_SNAPSHOTS.isEnabledOrThrow()) {
            return;
        }
        requireKnownEngine();
        ClassPatch.apply(
                instrumentation,
                EXECUTION_PLAN,
                AsyncSnapshotWriterImpl.class.getName(),
                QueueingSnapshotWriter.class.getName());
        isInstalled = true;
        System.out.println("The patch against lost snapshot entries is installed.");
    }

    public static boolean isInstalled() {
        return isInstalled;
    }

    private static void requireKnownEngine() throws ReflectiveOperationException {
        EngineVersion.requireTested();
        // These throw if a patch release has changed the retry or the constructor.
        StoreSnapshotTasklet.class.getDeclaredField("pendingEntry");
        QueueingSnapshotWriter.class.getConstructor(originalConstructor().getParameterTypes());
    }

    static Constructor<?> originalConstructor() throws NoSuchMethodException {
        Constructor<?>[] constructors = AsyncSnapshotWriterImpl.class.getConstructors();
        if (constructors.length != 1) {
            throw new NoSuchMethodException("the snapshot writer has " + constructors.length + " public constructors");
        }
        return constructors[0];
    }
}
