package jetagent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.hazelcast.jet.impl.execution.StoreSnapshotTasklet;
import com.hazelcast.jet.impl.util.AsyncSnapshotWriterImpl;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Constructor;
import java.security.ProtectionDomain;

/** Makes Hazelcast create a {@link QueueingSnapshotWriter} in place of its own writer (docs/decisions/0082-patch-snapshot-writer.md). */
final class SnapshotWriterPatch implements ClassFileTransformer {
    private static final String EXECUTION_PLAN = "com.hazelcast.jet.impl.execution.init.ExecutionPlan";
    /** Jet 4.5 contains Hazelcast 4.2. Add a version after test/integration/engine/snapshot-loss.test.ts has passed on it. */
    private static final String TESTED_VERSIONS = "(4\\.2|5\\.[2-7])(\\..*)?";

    private static volatile boolean isInstalled;

    private final String original = constantPoolName(AsyncSnapshotWriterImpl.class);
    private final String replacement = constantPoolName(QueueingSnapshotWriter.class);
    private boolean isApplied;

    private SnapshotWriterPatch() {}

    /** Throws, and leaves the engine unchanged, if the engine differs from those that the patch was written for. */
    static void install(Instrumentation instrumentation) throws ReflectiveOperationException {
        if ("false".equals(System.getProperty("jetoperator.patchSnapshots"))) {
            return;
        }
        requireKnownEngine();
        SnapshotWriterPatch patch = new SnapshotWriterPatch();
        // A registered transformer slows down the loading of every class.
        instrumentation.addTransformer(patch);
        try {
            Class.forName(EXECUTION_PLAN, false, SnapshotWriterPatch.class.getClassLoader());
        } finally {
            instrumentation.removeTransformer(patch);
        }
        if (!patch.isApplied) {
            throw new IllegalStateException(EXECUTION_PLAN + " could not be patched");
        }
        isInstalled = true;
        System.out.println("The patch against lost snapshot entries is installed.");
    }

    static boolean isInstalled() {
        return isInstalled;
    }

    private static void requireKnownEngine() throws ReflectiveOperationException {
        // BuildInfoProvider would initialize Hazelcast's logging, and the compiler would inline the constant.
        String version = (String) Class.forName("com.hazelcast.instance.GeneratedBuildProperties")
                .getField("VERSION")
                .get(null);
        if (!version.matches(TESTED_VERSIONS)) {
            throw new UnsupportedOperationException("the operator has no patch for Hazelcast " + version);
        }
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

    /** A class file refers to constants by index, so a name can be replaced with one of another length. */
    @Override
    public byte[] transform(
            ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
        if (!EXECUTION_PLAN.replace('.', '/').equals(name)) {
            return null;
        }
        String content = new String(bytes, ISO_8859_1);
        isApplied = content.contains(original);
        return content.replace(original, replacement).getBytes(ISO_8859_1);
    }

    /** Returns the CONSTANT_Utf8 entry: the tag 1, a length of two bytes, and the name. */
    private static String constantPoolName(Class<?> type) {
        String name = type.getName().replace('.', '/');
        return "\1\0" + (char) name.length() + name;
    }
}
