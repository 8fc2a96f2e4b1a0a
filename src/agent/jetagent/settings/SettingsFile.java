package jetagent.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.config.Config;
import com.hazelcast.config.YamlConfigBuilder;
import java.io.ByteArrayInputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of the configuration that can change in place, with a header of comments.
 * src/jetcluster/core/desired/settings/settings-file.ts writes it.
 */
final class SettingsFile {
    private final String text;

    SettingsFile(String text) {
        this.text = text;
    }

    /** Files with the same value follow each other in place. Another value belongs to pods that replace this one. */
    String template() {
        return header("template");
    }

    String hash() {
        return header("hash");
    }

    /** Empty if the spec has none. */
    String logLevel() {
        return header("log-level");
    }

    /** Whether only hazelcast.yaml has this entry, for example because it refers to a secret. */
    boolean leavesOut(String section, String name) {
        return text.contains("\n# leaves-out: " + section + " " + name + "\n");
    }

    Config parse() throws Refusal {
        try {
            return new YamlConfigBuilder(new ByteArrayInputStream(text.getBytes(UTF_8))).build();
        } catch (RuntimeException rejected) {
            throw Refusal.invalid("Hazelcast rejects the settings", rejected);
        }
    }

    private String header(String key) {
        Matcher line = Pattern.compile("(?m)^# " + key + ": (\\S+)$").matcher(text);
        return line.find() ? line.group(1) : "";
    }
}
