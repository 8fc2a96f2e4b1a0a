package jetagent.settings;

import static java.util.stream.Collectors.toList;

import com.hazelcast.config.Config;
import com.hazelcast.config.InvalidConfigurationException;
import com.hazelcast.config.NamedConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jetagent.engine.ConfigSection;

/**
 * The entries of one section before and after an edit. A pattern or a default can capture a data structure that the edit
 * does not name, so only the configuration that Hazelcast would look up for each name shows what changes.
 */
final class SectionChange {
    private final ConfigSection section;
    private final Map<String, NamedConfig> before;
    private final Map<String, NamedConfig> after;

    SectionChange(ConfigSection section, SettingsFile file, Config parsed) throws ReflectiveOperationException {
        this.section = section;
        before = new HashMap<>(section.staticEntries());
        after = new HashMap<>(section.entriesOf(parsed));
        // The other entries are dropped. They include the copies of the default that Hazelcast stores under some names.
        before.forEach((name, entry) -> {
            if (name.startsWith("__") || name.startsWith("hz:") || file.leavesOut(section.key, name)) {
                after.put(name, entry);
            }
        });
    }

    /** Hazelcast itself validates an entry only when a data structure first uses it. */
    void validate() throws Refusal, ReflectiveOperationException {
        for (String name : editedNames()) {
            try {
                section.validate(after.get(name));
            } catch (RuntimeException rejected) {
                throw Refusal.invalid(describe(name), rejected);
            }
        }
    }

    void requireNotConfiguredByClients() throws Refusal, ReflectiveOperationException {
        for (String name : editedNames()) {
            if (section.dynamicEntries().containsKey(name)) {
                throw Refusal.needsRestart("a client or a restore has also configured " + describe(name));
            }
        }
    }

    private List<String> editedNames() {
        return after.keySet().stream()
                .filter(name -> !after.get(name).equals(before.get(name)))
                .collect(toList());
    }

    void requireSameForStructuresInUse() throws Refusal, ReflectiveOperationException {
        for (String name : section.namesInUse()) {
            if (!before(name).equals(after(name))) {
                throw Refusal.needsRestart(describe(name) + " is in use");
            }
        }
    }

    List<String> namesInUse() {
        return section.namesInUse();
    }

    NamedConfig before(String structure) throws ReflectiveOperationException {
        return section.copyOfApplicable(before, structure);
    }

    NamedConfig after(String structure) throws Refusal, ReflectiveOperationException {
        try {
            return section.copyOfApplicable(after, structure);
        } catch (InvalidConfigurationException ambiguous) {
            throw Refusal.invalid(describe(structure), ambiguous);
        }
    }

    /** Entries are added first, so that no lookup in between falls back to a default. */
    void publish() throws ReflectiveOperationException {
        Map<String, NamedConfig> live = section.staticEntries();
        live.putAll(after);
        before.keySet().stream().filter(name -> !after.containsKey(name)).forEach(live::remove);
    }

    private String describe(String name) {
        return section.key + " " + name;
    }
}
