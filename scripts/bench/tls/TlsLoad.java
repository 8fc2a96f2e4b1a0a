import static com.hazelcast.jet.aggregate.AggregateOperations.counting;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.pipeline.BatchSource;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.map.IMap;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A Java client with TLS and one without. The arguments are the cluster's name, a member's address, the directory of the
 * certificate and the members' URI. It answers each line {@code tls|plain MILLIS job|VALUE_BYTES} with the items per second.
 */
public final class TlsLoad {
    private static final int WRITES_IN_FLIGHT = 32;
    private static final int KEYS = 1_000;

    public static void main(String[] args) throws Exception {
        ClientConfig withTls = configure(args)
                .setProperty("jetoperator.tls.directory", args[2])
                .setProperty("jetoperator.tls.member", args[3]);
        Map<String, HazelcastInstance> clients = Map.of(
                "tls", HazelcastClient.newHazelcastClient(withTls),
                "plain", HazelcastClient.newHazelcastClient(configure(args)));
        System.out.println("> connected");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            HazelcastInstance client = clients.get(words[0]);
            long millis = Long.parseLong(words[1]);
            long start = System.nanoTime();
            long items = words[2].equals("job") ? runJob(client, millis) : write(client, millis, Integer.parseInt(words[2]));
            System.out.println("> " + items * 1e9 / (System.nanoTime() - start));
        }
        System.exit(0);
    }

    private static ClientConfig configure(String[] args) {
        ClientConfig config = new ClientConfig().setClusterName(args[0]);
        config.getNetworkConfig().addAddress(args[1]);
        return config;
    }

    /** Returns the number of writes that have succeeded. */
    private static long write(HazelcastInstance client, long millis, int valueBytes) throws InterruptedException {
        IMap<Integer, byte[]> map = client.getMap("writes");
        byte[] value = new byte[valueBytes];
        Semaphore free = new Semaphore(WRITES_IN_FLIGHT);
        AtomicLong written = new AtomicLong();
        long end = System.currentTimeMillis() + millis;
        for (int next = 0; System.currentTimeMillis() < end; next++) {
            free.acquire();
            map.setAsync(next % KEYS, value).whenCompleteAsync((nothing, failure) -> {
                written.addAndGet(failure == null ? 1 : 0);
                free.release();
            }, Runnable::run);
        }
        free.acquire(WRITES_IN_FLIGHT);
        return written.get();
    }

    /** Counts events by key. Nothing is combined before the shuffle, so every second event crosses the network. */
    private static long runJob(HazelcastInstance client, long millis) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(events(millis))
                .groupingKey(Map.Entry::getKey)
                .mapStateful(() -> new long[1], (count, key, event) -> ++count[0])
                .aggregate(counting())
                .writeTo(Sinks.list("events"));
        client.getJet().newJob(pipeline).join();
        return client.<Long>getList("events").remove(0);
    }

    private static BatchSource<Map.Entry<Integer, String>> events(long millis) {
        String text = "0123456789".repeat(10);
        return SourceBuilder.batch("events", context -> System.currentTimeMillis() + millis)
                .<Map.Entry<Integer, String>>fillBufferFn((end, buffer) -> {
                    for (int key = 0; key < KEYS; key++) {
                        buffer.add(Util.entry(key, text));
                    }
                    if (System.currentTimeMillis() >= end) {
                        buffer.close();
                    }
                })
                .distributed(1)
                .build();
    }
}
