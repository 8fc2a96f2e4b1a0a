package jetagent.settings;

import com.hazelcast.config.Config;
import com.hazelcast.config.IndexConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import jetagent.engine.ConfigSection;
import jetagent.engine.LiveMap;

/** Takes a member from the settings that it has to those of a file. Applying the same file again changes nothing. */
final class SettingsChange {
    /** A map whose creation began before the new entries were published is listed after this time. */
    private static final long CREATION_MILLIS = 100;

    private final HazelcastInstance member;
    private final LogLevel logLevel;
    private final SectionChange maps;
    private final List<SectionChange> others = new ArrayList<>();
    private final Set<List<String>> builtIndexes = new HashSet<>();

    private SettingsChange(HazelcastInstance member, SettingsFile file) throws Refusal, ReflectiveOperationException {
        this.member = member;
        Config parsed = file.parse();
        maps = new SectionChange(ConfigSection.ofMaps(member), file, parsed);
        maps.validate();
        for (ConfigSection section : ConfigSection.ofOtherStructures(member)) {
            SectionChange change = new SectionChange(section, file, parsed);
            change.validate();
            others.add(change);
        }
        logLevel = new LogLevel(file);
    }

    /** Changes nothing. Every mistake is looked for first, because a restart would apply it. */
    static SettingsChange check(HazelcastInstance member, SettingsFile file) throws Exception {
        SettingsChange change = new SettingsChange(member, file);
        for (MapChange map : change.changedMaps()) {
            map.requireValid();
        }
        for (String name : change.maps.namesInUse()) {
            // This refuses ambiguous patterns for a map that has only a proxy.
            change.maps.after(name);
        }
        if (ConfigSection.prefersDynamicEntries(member)) {
            throw Refusal.needsRestart("the member prefers the configurations of clients");
        }
        change.maps.requireNotConfiguredByClients();
        for (SectionChange section : change.others) {
            section.requireNotConfiguredByClients();
        }
        change.logLevel.requireNoRestart();
        change.requireNoRestart();
        return change;
    }

    void apply() throws Exception {
        // A new proxy would build a published index on all partitions at once, which pauses jobs.
        for (MapChange map : changedMaps()) {
            buildIndexes(map.name(), map.newIndexes());
        }
        requireNoRestart();
        maps.publish();
        for (SectionChange section : others) {
            section.publish();
        }
        updateMaps();
        Thread.sleep(CREATION_MILLIS);
        updateMaps();
        indexMapsWithProxy();
        logLevel.apply();
    }

    /** Only a new proxy builds the configured indexes, and the map may not exist on this member until much later. */
    private void indexMapsWithProxy() throws Exception {
        for (String name : maps.namesInUse()) {
            MapConfig before = (MapConfig) maps.before(name);
            MapConfig after = (MapConfig) maps.after(name);
            buildIndexes(name, MapChange.addedIndexes(name, before, after));
        }
    }

    /** A second build would only visit each partition again, unless the map has been destroyed since the first. */
    private void buildIndexes(String name, List<IndexConfig> indexes) throws Exception {
        for (IndexConfig index : indexes) {
            if (builtIndexes.add(Arrays.asList(name, index.getName())) || !LiveMap.hasIndex(member, name, index)) {
                LiveMap.buildIndex(member, name, index);
            }
        }
    }

    private void requireNoRestart() throws Refusal, ReflectiveOperationException {
        for (MapChange map : changedMaps()) {
            map.requireNoRestart();
        }
        for (SectionChange section : others) {
            section.requireSameForStructuresInUse();
        }
    }

    private void updateMaps() throws Exception {
        for (MapChange map : changedMaps()) {
            map.requireNoRestart();
            buildIndexes(map.name(), map.newIndexes());
            map.update();
        }
    }

    private List<MapChange> changedMaps() throws Refusal, ReflectiveOperationException {
        List<MapChange> changed = new ArrayList<>();
        for (LiveMap map : LiveMap.all(member)) {
            MapConfig before = (MapConfig) maps.before(map.name);
            MapConfig after = (MapConfig) maps.after(map.name);
            if (!before.equals(after)) {
                changed.add(new MapChange(map, before, after));
            }
        }
        return changed;
    }
}
