package jetagent.settings;

import java.lang.reflect.Method;

/** Sets the root level of Log4j, which Hazelcast's images use. The engine's own call cannot make a member log less. */
final class LogLevel {
    /** Null until the first change. */
    private static volatile String changedTo;

    private final String wanted;
    /** Null if the level stays as it is. */
    private final Method setRootLevel;

    LogLevel(SettingsFile file) throws Refusal {
        wanted = file.logLevel();
        boolean isCurrent = wanted.equals(changedTo == null ? SettingsWatcher.logLevelAtStart() : changedTo);
        try {
            setRootLevel = isCurrent
                    ? null
                    : Class.forName("org.apache.logging.log4j.core.config.Configurator")
                            .getMethod("setRootLevel", Class.forName("org.apache.logging.log4j.Level"));
        } catch (ReflectiveOperationException absent) {
            throw Refusal.needsRestart("the member does not log with Log4j 2");
        }
    }

    void apply() throws ReflectiveOperationException {
        if (setRootLevel == null) {
            return;
        }
        // The start script keeps the level of a spec without logLevel in this variable.
        String name = wanted.isEmpty() ? System.getenv().getOrDefault("DEFAULT_LOGGING_LEVEL", "INFO") : wanted;
        Class<?> level = setRootLevel.getParameterTypes()[0];
        setRootLevel.invoke(null, level.getMethod("toLevel", String.class).invoke(null, name));
        changedTo = wanted;
    }
}
