import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.MapStoreConfig;
import com.hazelcast.core.DistributedObject;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.map.MapLoader;
import com.hazelcast.map.MapLoaderLifecycleSupport;
import com.hazelcast.map.MapStoreAdapter;

import java.time.LocalDate;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An application from before the operator: a plain member or a client of any version since 4.2. It reads commands from its input. */
public final class Shop {

    private static final int BATCH = 10_000;
    private static final LocalDate DAY = LocalDate.of(2020, 2, 29);
    private static final AtomicInteger LOADS = new AtomicInteger();
    private static final AtomicInteger STARTS = new AtomicInteger();
    private static HazelcastInstance hz;

    public static void main(String[] args) {
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
            try {
                System.out.println("> " + execute(input.nextLine().split(" ")));
            } catch (Throwable e) {
                System.out.println("> error " + e);
            }
        }
        System.exit(0);
    }

    private static Object execute(String[] words) throws Exception {
        switch (words[0]) {
            case "member" -> hz = Hazelcast.newHazelcastInstance(memberConfig(words[1], words[2]));
            case "join" -> Hazelcast.newHazelcastInstance(memberConfig(words[1], words[2]));
            case "distrustful-member" -> {
                Config config = memberConfig(words[1], words[1]);
                config.getManagementCenterConfig().addTrustedInterface("127.9.9.9");
                Hazelcast.newHazelcastInstance(config);
            }
            case "beta-compact-member" -> {
                Config config = memberConfig(words[1], words[1]);
                Object compact = config.getSerializationConfig().getCompactSerializationConfig();
                compact.getClass().getMethod("setEnabled", boolean.class).invoke(compact, true);
                Hazelcast.newHazelcastInstance(config).getMap("coupons").set(1, new Coupon());
            }
            case "little-endian-member" -> {
                Config config = memberConfig(words[1], words[1]);
                config.getSerializationConfig().setByteOrder(java.nio.ByteOrder.LITTLE_ENDIAN);
                Hazelcast.newHazelcastInstance(config);
            }
            case "write-behind-member" -> {
                Config config = memberConfig(words[1], words[1]);
                MapStoreConfig store = new MapStoreConfig().setEnabled(true).setWriteDelaySeconds(3_600).setImplementation(new MapStoreAdapter<>());
                config.getMapConfig("queued").setMapStoreConfig(store);
                config.getMapConfig("uncounted").setMapStoreConfig(store).setStatisticsEnabled(false);
                hz = Hazelcast.newHazelcastInstance(config);
                hz.getMap("queued").putAll(orders(0, 500));
                hz.getMap("uncounted").putAll(orders(0, 5));
            }
            case "stores" -> {
                return "started=" + STARTS + " queued=" + hz.getMap("queued").getLocalMapStats().getDirtyEntryCount();
            }
            case "connect" -> {
                ClientConfig config = new ClientConfig().setClusterName("shop");
                config.getNetworkConfig().addAddress(words[1]).getAutoDetectionConfig().setEnabled(false);
                hz = HazelcastClient.newHazelcastClient(config);
            }
            case "disconnect" -> hz.shutdown();
            case "fill" -> fill(Integer.parseInt(words[1]));
            case "check" -> check(Integer.parseInt(words[1]));
            case "extras" -> {
                hz.getMap("stored");
                hz.getPNCounter("visits").incrementAndGet();
            }
            case "destroy" -> hz.getDistributedObjects().stream().filter(each -> !each.getName().startsWith("__")).forEach(DistributedObject::destroy);
            case "traces" -> {
                return traces();
            }
            default -> {
                return PlatformShop.execute(hz, words);
            }
        }
        return "done";
    }

    private static Config memberConfig(String host, String seed) {
        Config config = new Config().setClusterName("shop");
        config.setProperty("hazelcast.socket.bind.any", "false").setProperty("hazelcast.partition.count", "13");
        config.setProperty("hazelcast.wait.seconds.before.join", "0");
        config.setProperty("hazelcast.local.localAddress", host);
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        config.getNetworkConfig().getJoin().getTcpIpConfig().setEnabled(true).addMember(seed + ":5701");
        config.getMapConfig("stored").setMapStoreConfig(new MapStoreConfig().setEnabled(true).setImplementation(new Loader()));
        config.getMapConfig("stored").getEventJournalConfig().setEnabled(true);
        config.getMapConfig("days").getEventJournalConfig().setEnabled(true);
        if (Boolean.getBoolean("jet")) {
            config.getJetConfig().setEnabled(true).setResourceUploadEnabled(true);
        } else {
            config.getMapConfig("__jet.*").setMapStoreConfig(new MapStoreConfig().setEnabled(true).setImplementation(new Loader()));
        }
        return config;
    }

    private static Map<Integer, String> orders(int from, int count) {
        return IntStream.range(from, Math.min(count, from + BATCH)).boxed().collect(Collectors.toMap(key -> key, key -> "order-" + key));
    }

    private static List<Integer> items() {
        return IntStream.range(0, 100).boxed().toList();
    }

    private static void fill(int count) {
        for (int from = 0; from < count; from += BATCH) {
            hz.getMap("orders").putAll(orders(from, count));
        }
        hz.getMap("sessions").put("ann", "cart", 5, TimeUnit.HOURS);
        hz.getMap("days").put(DAY, DAY.atTime(1, 2));
        hz.getQueue("waiting").addAll(items());
        hz.getList("history").addAll(items());
        hz.getSet("tags").addAll(items());
        hz.getMultiMap("carts").put("ann", 1);
        hz.getReplicatedMap("prices").put("tea", 3);
        hz.getRingbuffer("recent").add("first");
    }

    private static void check(int count) throws InterruptedException {
        IMap<Integer, String> map = hz.getMap("orders");
        require("the size of orders", map.size() == count);
        for (int from = 0; from < count; from += BATCH) {
            Map<Integer, String> expected = orders(from, count);
            require("orders from " + from, expected.equals(map.getAll(expected.keySet())));
        }
        require("sessions", TimeUnit.MILLISECONDS.toHours(hz.getMap("sessions").getEntryView("ann").getTtl() - 2_000) == 4);
        require("days", DAY.atTime(1, 2).equals(hz.getMap("days").get(DAY)));
        require("waiting", items().equals(List.of(hz.getQueue("waiting").toArray())));
        require("history", items().equals(List.of(hz.getList("history").toArray())));
        require("tags", hz.getSet("tags").containsAll(items()));
        require("carts", hz.getMultiMap("carts").containsEntry("ann", 1));
        require("prices", Objects.equals(3, hz.getReplicatedMap("prices").get("tea")));
        require("recent", hz.getRingbuffer("recent").size() == 1 && "first".equals(hz.getRingbuffer("recent").readOne(0)));
    }

    static void require(String what, boolean isRight) {
        if (!isRight) {
            throw new AssertionError("wrong: " + what);
        }
    }

    /** Describes what a reader must not change. Jet creates and deletes its own maps at any time. */
    private static String traces() {
        List<String> names = hz.getDistributedObjects().stream().map(DistributedObject::getName)
                .filter(name -> !(Boolean.getBoolean("jet") && name.startsWith("__"))).sorted().toList();
        var entry = hz.getMap("sessions").getEntryView("ann");
        return names + " loads=" + LOADS + " version=" + entry.getVersion() + " expires=" + entry.getExpirationTime();
    }

    public static final class Coupon {
        int percent = 10;
        String code = "spring";
    }

    /** The engine asks for all keys as soon as anyone reads the map. */
    private static final class Loader implements MapLoader<Object, Object>, MapLoaderLifecycleSupport {
        public void init(HazelcastInstance member, Properties properties, String map) {
            STARTS.incrementAndGet();
        }

        public void destroy() {
        }

        public Object load(Object key) {
            return null;
        }

        public Map<Object, Object> loadAll(Collection<Object> keys) {
            return Map.of();
        }

        public Iterable<Object> loadAllKeys() {
            LOADS.incrementAndGet();
            return List.of();
        }
    }
}
