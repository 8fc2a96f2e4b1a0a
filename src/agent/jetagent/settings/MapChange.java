package jetagent.settings;

import com.hazelcast.config.EvictionPolicy;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.IndexConfig;
import com.hazelcast.config.IndexType;
import com.hazelcast.config.MapConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import jetagent.engine.ConfigSection;
import jetagent.engine.LiveMap;

/** New settings for a map that exists on this member. Only its expiry, eviction and indexes can change in place. */
final class MapChange {
    private final LiveMap map;
    private final MapConfig current;
    private final MapConfig before;
    private final MapConfig after;

    MapChange(LiveMap map, MapConfig before, MapConfig after) {
        this.map = map;
        this.before = before;
        this.after = after;
        current = map.copyOfConfig();
    }

    void requireValid() throws Refusal, InterruptedException {
        boolean isEngineMap = map.name.startsWith("__jet.") || map.name.startsWith("__sql.");
        if (isEngineMap && discardsEntries(after)) {
            throw Refusal.invalid("expiry or eviction would apply to Hazelcast's own map " + map.name);
        }
        for (IndexConfig index : newIndexes()) {
            String subject = "the index " + index.getName() + " of map " + map.name;
            IndexConfig existing = map.indexes().get(index.getName());
            if (existing != null && !existing.equals(index)) {
                throw Refusal.invalid(subject + " exists with another definition, so the new one needs another name");
            }
            try {
                // An index that fails on an entry stays registered, and then fails every write.
                map.tryIndex(index);
            } catch (ExecutionException failure) {
                throw Refusal.invalid(subject + " fails on an entry", failure);
            }
        }
    }

    void requireNoRestart() throws Refusal {
        if (!withChangeableSettings(before).equals(after) && !hasAllOtherSettings()) {
            throw Refusal.needsRestart(
                    "map " + map.name + " is in use, and more than its expiry, eviction and indexes would change");
        }
        List<IndexConfig> indexes = newIndexes();
        if (indexes.stream().anyMatch(index -> index.getType() == IndexType.BITMAP)) {
            throw Refusal.needsRestart("map " + map.name + " is in use, and gets a bitmap index");
        }
        // The loader of a MapStore keeps the size limit with which it began, and building an index would start it.
        boolean isSpecial =
                current.getMapStoreConfig().isEnabled() || current.getInMemoryFormat() == InMemoryFormat.NATIVE;
        if (isSpecial && (!indexes.isEmpty() || !current.getEvictionConfig().equals(after.getEvictionConfig()))) {
            throw Refusal.needsRestart("map " + map.name + " has a MapStore or native memory");
        }
    }

    void update() throws ExecutionException, InterruptedException, NoSuchMethodException {
        EvictionPolicy policy = after.getEvictionConfig().getEvictionPolicy();
        if (policy == current.getEvictionConfig().getEvictionPolicy()) {
            map.setConfig(withChangeableSettings(current));
            return;
        }
        map.setConfigAndEvictor(withChangeableSettings(current));
        if (policy == EvictionPolicy.LRU || policy == EvictionPolicy.LFU) {
            map.renewRecords();
        }
    }

    /** True for a map that was created after the new entries had been published. */
    private boolean hasAllOtherSettings() {
        return withChangeableSettings(current).setName(after.getName()).equals(after);
    }

    private MapConfig withChangeableSettings(MapConfig base) {
        return new MapConfig(base)
                .setTimeToLiveSeconds(after.getTimeToLiveSeconds())
                .setMaxIdleSeconds(after.getMaxIdleSeconds())
                .setEvictionConfig(after.getEvictionConfig())
                .setIndexConfigs(after.getIndexConfigs());
    }

    String name() {
        return map.name;
    }

    List<IndexConfig> newIndexes() {
        return addedIndexes(map.name, current, after);
    }

    static List<IndexConfig> addedIndexes(String name, MapConfig from, MapConfig to) {
        List<IndexConfig> added = new ArrayList<>(ConfigSection.normalizedIndexes(name, to));
        added.removeAll(ConfigSection.normalizedIndexes(name, from));
        return added;
    }

    private static boolean discardsEntries(MapConfig config) {
        return config.getTimeToLiveSeconds() > 0
                || config.getMaxIdleSeconds() > 0
                || config.getEvictionConfig().getEvictionPolicy() != EvictionPolicy.NONE;
    }
}
