package jetagent;

/** Limits the use of the engine's internals to the versions on which it was tested. */
final class EngineVersion {
    /** Jet 4.5 contains Hazelcast 4.2. Add a version after the tests in test/integration/engine have passed on it. */
    private static final String TESTED = "(4\\.2|5\\.[2-7])(\\..*)?";

    private EngineVersion() {}

    static void requireTested() throws ReflectiveOperationException {
        if (!read().matches(TESTED)) {
            throw new UnsupportedOperationException("the operator has no patch for Hazelcast " + read());
        }
    }

    static boolean isJet4() throws ReflectiveOperationException {
        return read().startsWith("4.");
    }

    /** BuildInfoProvider would initialize Hazelcast's logging, and the compiler would inline the constant. */
    private static String read() throws ReflectiveOperationException {
        return (String) Class.forName("com.hazelcast.instance.GeneratedBuildProperties")
                .getField("VERSION")
                .get(null);
    }
}
