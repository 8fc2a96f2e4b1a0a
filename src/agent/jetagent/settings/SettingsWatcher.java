package jetagent.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.logging.ILogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Paths;
import jetagent.common.Duty;

/**
 * Applies the mounted settings whenever they change, and reports in a system property which ones the member has. The
 * kubelet replaces that file together with hazelcast.yaml, so a member never goes back to older settings when it restarts.
 */
public final class SettingsWatcher {
    private static final String PROPERTY = "jetoperator.settingsReport";
    private static final long POLL_MILLIS = 200;

    private static volatile SettingsFile atStart;

    private final HazelcastInstance member;
    private final ILogger logger;
    private SettingsFile seen = atStart;

    private SettingsWatcher(HazelcastInstance member) {
        this.member = member;
        logger = member.getLoggingService().getLogger(SettingsWatcher.class);
    }

    /** The file is read before the engine reads hazelcast.yaml, so a change in between is applied again, and never missed. */
    public static void install() {
        atStart = Duty.SETTINGS_IN_PLACE.isEnabled() ? read() : null;
        if (atStart != null) {
            publish(atStart, "{\"kind\":\"Applied\"}");
        }
    }

    public static void register(HazelcastInstance member) {
        if (atStart == null) {
            return;
        }
        Thread thread = new Thread(new SettingsWatcher(member)::watch, "jet-operator-settings");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch() {
        try {
            while (true) {
                SettingsFile file = read();
                // A manual edit of the ConfigMap keeps the header, and the operator reverts it.
                if (file != null
                        && !(file.hash().equals(seen.hash()) && file.template().equals(seen.template()))) {
                    seen = file;
                    if (file.template().equals(atStart.template())) {
                        apply(file);
                    }
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException ended) {
            System.clearProperty(PROPERTY);
        }
    }

    private void apply(SettingsFile file) {
        publish(file, "{\"kind\":\"Applying\"}");
        try {
            SettingsChange.check(member, file).apply();
            logger.info("Applied the settings " + file.hash() + " in place.");
            publish(file, "{\"kind\":\"Applied\"}");
        } catch (Exception | LinkageError | OutOfMemoryError failure) {
            Refusal refusal = Refusal.of(failure);
            logger.warning("This member needs a restart for the settings " + file.hash() + ": " + refusal.getMessage());
            publish(file, refusal.toJson());
        }
    }

    private static void publish(SettingsFile file, String outcome) {
        System.setProperty(PROPERTY, "{\"hash\":\"" + file.hash() + "\",\"outcome\":" + outcome + "}");
    }

    /** Returns null if the member has no such file. */
    private static SettingsFile read() {
        try {
            String config = System.getProperty("hazelcast.config", "");
            return new SettingsFile(
                    new String(Files.readAllBytes(Paths.get(config).resolveSibling("settings.yaml")), UTF_8));
        } catch (IOException | RuntimeException absent) {
            return null;
        }
    }

    static String logLevelAtStart() {
        return atStart.logLevel();
    }
}
