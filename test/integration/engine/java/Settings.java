import com.hazelcast.config.Config;
import com.hazelcast.config.IndexType;
import com.hazelcast.config.ListConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MultiMapConfig;
import com.hazelcast.config.QueueConfig;
import com.hazelcast.config.ReplicatedMapConfig;
import com.hazelcast.config.RingbufferConfig;
import com.hazelcast.config.SetConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.sql.SqlResult;
import com.hazelcast.sql.SqlRow;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeSet;

/** Changes and shows what applications configure at run time: data structure settings, indexes and SQL objects. */
final class Settings {

    private Settings() {
    }

    /**
     * Adds a dynamic configuration. Each setting names a bean property and its value, such as {@code MaxSize=10} or
     * {@code EvictionConfig.Size=10}.
     */
    static String configure(HazelcastInstance instance, String kind, String name, String[] settings) throws Exception {
        Config config = instance.getConfig();
        switch (kind) {
            case "map":
                config.addMapConfig(with(new MapConfig(name), settings));
                break;
            case "queue":
                config.addQueueConfig(with(new QueueConfig(name), settings));
                break;
            case "list":
                config.addListConfig(with(new ListConfig(name), settings));
                break;
            case "set":
                config.addSetConfig(with(new SetConfig(name), settings));
                break;
            case "multimap":
                config.addMultiMapConfig(with(new MultiMapConfig(name), settings));
                break;
            case "replicatedMap":
                // A client's request always has a list of listeners. Jet 4.5 treats an empty list and none as different.
                ReplicatedMapConfig replicated = new ReplicatedMapConfig(name).setListenerConfigs(new java.util.ArrayList<>());
                config.addReplicatedMapConfig(with(replicated, settings));
                break;
            case "ringbuffer":
                config.addRingBufferConfig(with(new RingbufferConfig(name), settings));
                break;
            default:
                throw new IllegalArgumentException(kind);
        }
        return "configured";
    }

    /** Shows the given properties of the configuration that applies to a data structure, in the form that {@link #configure} takes. */
    static String show(HazelcastInstance instance, String kind, String name, String[] settings) throws Exception {
        Object config = configOf(instance.getConfig(), kind, name);
        StringJoiner shown = new StringJoiner(" ");
        for (String setting : settings) {
            String path = setting.split("=")[0];
            shown.add(path + "=" + read(config, path.split("\\.")));
        }
        return shown.toString();
    }

    static String addIndex(IMap<?, ?> map, String type, String[] attributes) {
        map.addIndex(IndexType.valueOf(type), attributes);
        return "indexed";
    }

    static String indexes(IMap<?, ?> map) {
        return new TreeSet<>(map.getLocalMapStats().getIndexStats().keySet()).toString();
    }

    /** Counts the keys, and says whether this member has used an index for that. */
    static String keysBelow(IMap<Integer, ?> map, int key) {
        long before = map.getLocalMapStats().getIndexedQueryCount();
        int count = map.keySet(com.hazelcast.query.Predicates.lessThan("__key", key)).size();
        return count + (map.getLocalMapStats().getIndexedQueryCount() > before ? " by index" : " by scan");
    }

    /** Whether the entry keeps the time of a read, which LRU needs. */
    static String recordsRead(IMap<Integer, ?> map, int key) {
        map.get(key);
        return String.valueOf(map.getEntryView(key).getLastAccessTime() > 0);
    }

    /** Runs a statement and returns the first column of each row. */
    static String sql(HazelcastInstance instance, String statement) {
        try (SqlResult result = instance.getSql().execute(statement)) {
            TreeSet<String> rows = new TreeSet<>();
            if (result.isRowSet()) {
                for (SqlRow row : result) {
                    rows.add(String.valueOf((Object) row.getObject(0)));
                }
            }
            return rows.toString();
        }
    }

    /** Puts values of a class that only some members have on their class path. */
    static String putOrders(Map<Integer, Object> map, int count) throws Exception {
        for (int key = 0; key < count; key++) {
            map.put(key, Class.forName("shop.Order").getConstructor(int.class).newInstance(key));
        }
        return "filled";
    }

    private static Object configOf(Config config, String kind, String name) {
        switch (kind) {
            case "map":
                return config.findMapConfig(name);
            case "queue":
                return config.findQueueConfig(name);
            case "list":
                return config.findListConfig(name);
            case "set":
                return config.findSetConfig(name);
            case "multimap":
                return config.findMultiMapConfig(name);
            case "replicatedMap":
                return config.findReplicatedMapConfig(name);
            case "ringbuffer":
                return config.findRingbufferConfig(name);
            default:
                throw new IllegalArgumentException(kind);
        }
    }

    private static <T> T with(T config, String[] settings) throws Exception {
        for (String setting : settings) {
            String[] path = setting.split("=")[0].split("\\.");
            Object owner = read(config, Arrays.copyOf(path, path.length - 1));
            Method setter = method(owner, 1, "set" + path[path.length - 1]);
            setter.invoke(owner, parse(setter.getParameterTypes()[0], setting.split("=")[1]));
        }
        return config;
    }

    private static Object read(Object bean, String[] path) throws Exception {
        Object value = bean;
        for (String property : path) {
            Method getter = method(value, 0, "get" + property, "is" + property);
            getter.setAccessible(true);
            value = getter.invoke(value);
        }
        return value;
    }

    private static Method method(Object bean, int parameters, String... names) {
        return Arrays.stream(bean.getClass().getMethods())
                .filter(each -> Arrays.asList(names).contains(each.getName()) && each.getParameterCount() == parameters)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(names[0]));
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Object parse(Class type, String text) {
        if (type == int.class) {
            return Integer.parseInt(text);
        }
        if (type == boolean.class) {
            return Boolean.parseBoolean(text);
        }
        return type.isEnum() ? Enum.valueOf(type, text) : text;
    }
}
