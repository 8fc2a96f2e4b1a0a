package jetagent.settings;

import java.lang.reflect.Method;

/** Sets the root level of Log4j, which Hazelcast's images use. The engine's own call cannot make a member log less. */
final class LogLevel {
    /** Null until the first change. */
    private static volatile String changedTo;

    private final String wanted;
    private final boolean isCurrent;

    LogLevel(SettingsFile file) {
        wanted = file.logLevel();
        isCurrent = wanted.equals(changedTo == null ? SettingsWatcher.logLevelAtStart() : changedTo);
    }

    void requireNoRestart() throws Refusal {
        if (!isCurrent) {
            findSetter();
        }
    }

    void apply() throws Refusal, ReflectiveOperationException {
        if (isCurrent) {
            return;
        }
        Method setRootLevel = findSetter();
        // The start script keeps the level of a spec without logLevel in this variable.
        String name = wanted.isEmpty() ? System.getenv().getOrDefault("DEFAULT_LOGGING_LEVEL", "INFO") : wanted;
        Class<?> level = setRootLevel.getParameterTypes()[0];
        setRootLevel.invoke(null, level.getMethod("toLevel", String.class).invoke(null, name));
        changedTo = wanted;
    }

    private static Method findSetter() throws Refusal {
        try {
            return Class.forName("org.apache.logging.log4j.core.config.Configurator")
                    .getMethod("setRootLevel", Class.forName("org.apache.logging.log4j.Level"));
        } catch (ReflectiveOperationException absent) {
            throw Refusal.needsRestart("the member does not log with Log4j 2");
        }
    }
}
