package shop;

import com.hazelcast.map.MapLoader;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;

/** A MapLoader that is not a MapStore, so entries that are put into its map exist only in memory. */
public final class ReadOnlyLoader implements MapLoader<Object, Object> {
    @Override
    public Object load(Object key) {
        return null;
    }

    @Override
    public Map<Object, Object> loadAll(Collection<Object> keys) {
        return Collections.emptyMap();
    }

    @Override
    public Iterable<Object> loadAllKeys() {
        return null;
    }
}
