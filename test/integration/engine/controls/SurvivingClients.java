import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.CacheSimpleConfig;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;

/** Prints which Java clients still work after their cluster was replaced by a new one, and after their own restart. */
public class SurvivingClients {
    record Order(int amount) {}

    static final Map<String, Consumer<HazelcastInstance>> USES = new TreeMap<>(Map.of(
            "PN counter", client -> client.getPNCounter("visits").incrementAndGet(),
            "cache", client -> client.getCacheManager().getCache("orders").put(1, new Order(1)),
            "map", client -> client.getMap("orders").set(1, new Order(1))));

    public static void main(String[] unused) throws Exception {
        try {
            HazelcastInstance member = startMember();
            Map<String, HazelcastInstance> clients = new HashMap<>();
            USES.forEach((kind, use) -> use.accept(clients.computeIfAbsent(kind, ignored -> startClient())));
            member.shutdown();
            startMember();
            for (String kind : USES.keySet()) {
                System.out.println(kind + ": " + outcome(kind, clients.get(kind)) + ", then " + outcome(kind, startClient()));
            }
        } finally {
            HazelcastClient.shutdownAll();
            Hazelcast.shutdownAll();
        }
    }

    /** A call may also fail while the client is still reconnecting, so it is repeated. */
    static String outcome(String kind, HazelcastInstance client) throws InterruptedException {
        for (int attempt = 0; attempt < 15; attempt++, Thread.sleep(1_000)) {
            try {
                CompletableFuture.runAsync(() -> USES.get(kind).accept(client), task -> new Thread(task).start()).get(1, TimeUnit.SECONDS);
                return "works";
            } catch (ExecutionException | TimeoutException failure) {
                System.err.println(failure);
            }
        }
        return "fails";
    }

    static HazelcastInstance startMember() {
        Config config = new Config().addCacheConfig(new CacheSimpleConfig().setName("orders"));
        config.getNetworkConfig().setPort(5941).getJoin().getAutoDetectionConfig().setEnabled(false);
        return Hazelcast.newHazelcastInstance(config.setProperty("hazelcast.phone.home.enabled", "false"));
    }

    static HazelcastInstance startClient() {
        ClientConfig config = new ClientConfig();
        config.getNetworkConfig().addAddress("127.0.0.1:5941").getAutoDetectionConfig().setEnabled(false);
        return HazelcastClient.newHazelcastClient(config);
    }
}
