package jetagent.results;

import java.lang.instrument.Instrumentation;
import java.lang.reflect.Field;
import java.util.concurrent.ConcurrentHashMap;
import jetagent.common.Duty;
import jetagent.patching.ClassPatch;

/** Makes Hazelcast deserialize into the classes of the job that reads the data (docs/design/results.md#job-classes). */
public final class JobClassesPatch {
    private static final String COMPACT = "com.hazelcast.internal.serialization.impl.compact.";
    private static final String INSTANCE_CREATION = "com.hazelcast.internal.nio.InstanceCreationUtil";
    /** The class that chooses among the jobs' classes is last, so that it stays unchanged if another one cannot be patched. */
    private static final String[] CACHE_OWNERS = {
        INSTANCE_CREATION,
        COMPACT + "ReflectiveCompactSerializer",
        COMPACT + "record.JavaRecordSerializer",
        COMPACT + "CompactStreamSerializer"
    };

    private static volatile boolean isInstalled;

    private JobClassesPatch() {}

    /** Throws if the engine differs from those that the patch was written for. Jet 4 has no Compact serialization. */
    public static void install(Instrumentation instrumentation) throws ReflectiveOperationException {
        if (!Duty.PATCH_JOB_CLASSES.isEnabledOrThrow()) {
            return;
        }
        // A class literal would load the target, which is a superclass of the other two.
        ClassPatch.apply(
                instrumentation,
                "com.hazelcast.spi.impl.InternalCompletableFuture",
                "com.hazelcast.spi.impl.DelegatingCompletableFuture",
                "jetagent.results.JobLookupFuture");
        for (String owner : CACHE_OWNERS) {
            ClassPatch.apply(instrumentation, owner, ConcurrentHashMap.class.getName(), PerLoaderCache.class.getName());
        }
        disableInstantiatorCache();
        isInstalled = true;
        System.out.println("The patch that keeps the classes of jobs apart is installed.");
    }

    public static boolean isInstalled() {
        return isInstalled;
    }

    /** Objenesis creates the objects that have no default constructor, and caches by class name. Its caller caches by class. */
    private static void disableInstantiatorCache() throws ReflectiveOperationException {
        Field instance = Class.forName(INSTANCE_CREATION).getDeclaredField("OBJENESIS");
        instance.setAccessible(true);
        Object objenesis = instance.get(null);
        Field cache = objenesis.getClass().getSuperclass().getDeclaredField("cache");
        cache.setAccessible(true);
        cache.set(objenesis, null);
    }
}
