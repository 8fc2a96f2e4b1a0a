import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Java twin of ../client-program.ts, with the same arguments, requests and responses. */
public final class ClientProgram {
    public static void main(String[] args) {
        ExecutorService threads = Executors.newCachedThreadPool();
        Future<HazelcastInstance> client = threads.submit(() -> HazelcastClient.newHazelcastClient(config(args)));
        new BufferedReader(new InputStreamReader(System.in))
                .lines()
                .map(line -> line.split("\t"))
                .forEach(request -> threads.execute(() -> System.out.println(request[0] + respond(client, request))));
        Runtime.getRuntime().halt(0);
    }

    private static ClientConfig config(String[] args) {
        ClientConfig config = new ClientConfig().setClusterName(args[0]);
        config.getNetworkConfig()
                .addAddress(args[1].split(","))
                .setSmartRouting(args[2].equals("each"))
                .setRedoOperation(false);
        config.getConnectionStrategyConfig().getConnectionRetryConfig().setMaxBackoffMillis(2_000);
        Arrays.stream(args).skip(3).map(text -> text.split("=")).forEach(pair -> config.setProperty(pair[0], pair[1]));
        return config;
    }

    private static String respond(Future<HazelcastInstance> client, String[] request) {
        try {
            return "\tok" + execute(client.get(), request).map(each -> "\t" + each).collect(Collectors.joining());
        } catch (Exception failure) {
            return "\terror\t" + failure.toString().replaceAll("\\s", " ");
        }
    }

    private static Stream<?> execute(HazelcastInstance client, String[] request) {
        switch (request[1]) {
            case "members":
                return client.getCluster().getMembers().stream().map(each -> each.getAddress().getHost());
            case "set":
                client.getMap(request[2]).set(request[3], request[4]);
                return Stream.empty();
            case "delete":
                client.getMap(request[2]).delete(request[3]);
                return Stream.empty();
            case "entries":
                return client.getMap(request[2]).entrySet().stream().map(each -> each.getKey() + "=" + each.getValue());
            case "offer":
                client.getQueue(request[2]).add(request[3]);
                return Stream.empty();
            case "poll":
                return Stream.ofNullable(client.getQueue(request[2]).poll());
            case "items":
                return Arrays.stream(client.getQueue(request[2]).toArray());
            default:
                throw new IllegalArgumentException("unknown command " + request[1]);
        }
    }
}
