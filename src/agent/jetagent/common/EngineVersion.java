package jetagent.common;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Limits the use of the engine's internals to the versions on which it was tested. */
public final class EngineVersion {
    /** From oldest to newest. Add a version after the tests in test/integration/engine have passed on it. */
    static final List<String> TESTED =
            Collections.unmodifiableList(Arrays.asList("4.5", "5.2", "5.3", "5.4", "5.5", "5.6", "5.7"));

    private EngineVersion() {}

    public static boolean isTested() {
        return TESTED.contains(minorVersion());
    }

    public static void requireTested() {
        if (!isTested()) {
            throw new UnsupportedOperationException("the operator has no patch for Hazelcast " + read());
        }
    }

    public static boolean isTestedAndAtLeast(String oldest) {
        return TESTED.subList(TESTED.indexOf(oldest), TESTED.size()).contains(minorVersion());
    }

    public static boolean isJet4() {
        return read().startsWith("4.");
    }

    /** Jet 4.5 contains Hazelcast 4.2, and reports that version. */
    private static String minorVersion() {
        String minor = read().replaceFirst("^(\\d+\\.\\d+)\\..*", "$1");
        return minor.equals("4.2") ? "4.5" : minor;
    }

    /** BuildInfoProvider would initialize Hazelcast's logging, and the compiler would inline the constant. */
    private static String read() {
        try {
            String built = (String) Class.forName("com.hazelcast.instance.GeneratedBuildProperties")
                    .getField("VERSION")
                    .get(null);
            // The engine takes its version from this property too.
            return System.getProperty("hazelcast.internal.override.version", built);
        } catch (ReflectiveOperationException unknown) {
            return "of an unknown version";
        }
    }
}
