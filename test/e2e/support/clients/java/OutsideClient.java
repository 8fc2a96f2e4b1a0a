import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.map.IMap;

/** The Java twin of ../outside-client-program.ts, with the same arguments and output. */
public final class OutsideClient {
    public static void main(String[] args) {
        try {
            write(HazelcastClient.newHazelcastClient(config(args[0], args[1], args[2].equals("each"))).getMap(args[3]));
        } catch (Exception failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private static ClientConfig config(String clusterName, String address, boolean toEachMember) {
        ClientConfig config = new ClientConfig().setClusterName(clusterName);
        config.getNetworkConfig().addAddress(address).setSmartRouting(toEachMember).setRedoOperation(true);
        config.getConnectionStrategyConfig().getConnectionRetryConfig().setMaxBackoffMillis(1_000);
        config.setProperty("hazelcast.client.invocation.timeout.seconds", "600");
        if (toEachMember) {
            config.setProperty("hazelcast.discovery.public.ip.enabled", "true");
        }
        return config;
    }

    private static void write(IMap<String, String> map) throws InterruptedException {
        for (int count = 1; ; count++) {
            map.set(String.valueOf(count), "written");
            String earlier = String.valueOf((count + 1) / 2);
            if (!map.containsKey(earlier)) {
                throw new IllegalStateException("entry " + earlier + " is lost");
            }
            System.out.println("written " + count);
            Thread.sleep(100);
        }
    }
}
