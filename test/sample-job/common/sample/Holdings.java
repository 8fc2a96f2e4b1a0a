package sample;

import com.hazelcast.cache.ICache;
import com.hazelcast.config.CacheSimpleConfig;
import com.hazelcast.console.Echo;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.map.IMap;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * One of every data structure that a client can use without a licence, and three jobs of each processing guarantee.
 * {@code Holdings CLUSTER ADDRESS JAR fill} makes them; {@code Holdings CLUSTER ADDRESS JAR show} prints {@code kind/name=what} for each that
 * holds something: how much, and of a job when its numbers began.
 */
public final class Holdings {

    private static final int ITEMS = 5;
    private static final int JOBS = 3;

    private final Client client;
    private final HazelcastInstance instance;

    private Holdings(Client client) {
        this.client = client;
        instance = client.hazelcast();
    }

    public static void main(String[] args) throws InterruptedException {
        Holdings holdings = new Holdings(new Client(args[0], args[1]));
        if (args[3].equals("fill")) {
            holdings.fill(args[2]);
        } else {
            holdings.show().forEach((name, what) -> System.out.println("holds " + name + "=" + what));
        }
        holdings.instance.shutdown();
    }

    private void fill(String jar) {
        instance.getConfig().addCacheConfig(new CacheSimpleConfig("sessions"));
        for (int item = 0; item < ITEMS; item++) {
            String text = "item-" + item;
            instance.getMap("stock").put(item, text);
            instance.getMap("expiring").put(item, text, 1, TimeUnit.HOURS);
            instance.getQueue("mails").add(text);
            instance.getList("steps").add(text);
            instance.getSet("tags").add(text);
            instance.getMultiMap("groups").put(item, text);
            instance.getReplicatedMap("rates").put(item, text);
            instance.getRingbuffer("notices").add(text);
            instance.getPNCounter("visits").incrementAndGet();
            instance.getCardinalityEstimator("visitors").add(text);
            cache().put(item, text);
        }
        instance.getScheduledExecutorService("reports").schedule(new Echo("late"), 1, TimeUnit.HOURS);
        for (ProcessingGuarantee guarantee : ProcessingGuarantee.values()) {
            for (int job = 0; job < JOBS; job++) {
                String name = nameOf(guarantee, job);
                Arguments arguments = Arguments.parse(new String[]{"name=" + name, "map=" + name, "keys=1", "rate=10"});
                client.submitIfAbsent(SampleJob.pipeline(arguments),
                        SampleJob.config(arguments).setProcessingGuarantee(guarantee).addJar(jar));
            }
        }
    }

    private Map<String, Object> show() throws InterruptedException {
        Map<String, Object> found = new TreeMap<>();
        found.put("map/stock", instance.getMap("stock").size());
        found.put("map/expiring", instance.getMap("expiring").size());
        found.put("time to live/expiring", expiring());
        found.put("queue/mails", instance.getQueue("mails").size());
        found.put("list/steps", instance.getList("steps").size());
        found.put("set/tags", instance.getSet("tags").size());
        found.put("multimap/groups", instance.getMultiMap("groups").size());
        found.put("replicated map/rates", instance.getReplicatedMap("rates").size());
        found.put("ringbuffer/notices", instance.getRingbuffer("notices").size());
        found.put("PN counter/visits", instance.getPNCounter("visits").get());
        found.put("cardinality estimator/visitors", instance.getCardinalityEstimator("visitors").estimate());
        found.put("scheduled executor/reports",
                instance.getScheduledExecutorService("reports").getAllScheduledFutures().values().stream()
                        .mapToInt(List::size).sum());
        instance.getConfig().addCacheConfig(new CacheSimpleConfig("sessions"));
        found.put("cache/sessions", cache().size());
        found.values().removeIf(amount -> ((Number) amount).longValue() == 0);
        for (ProcessingGuarantee guarantee : ProcessingGuarantee.values()) {
            for (int job = 0; job < JOBS; job++) {
                String name = nameOf(guarantee, job);
                found.put("job/" + name, next(name).replaceAll(".*:|]", ""));
            }
        }
        return found;
    }

    private long expiring() {
        IMap<Object, Object> map = instance.getMap("expiring");
        return map.keySet().stream().filter(key -> map.getEntryView(key).getExpirationTime() != Long.MAX_VALUE).count();
    }

    /** What the job writes next: what is there may be from before a stop. */
    private String next(String map) throws InterruptedException {
        String now = client.map(map).values().toString();
        String next = now;
        while (next.equals(now) || next.equals("[]")) {
            Thread.sleep(50);
            next = client.map(map).values().toString();
        }
        return next;
    }

    private ICache<Object, Object> cache() {
        return instance.getCacheManager().getCache("sessions");
    }

    private static String nameOf(ProcessingGuarantee guarantee, int job) {
        return guarantee.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + job;
    }
}
