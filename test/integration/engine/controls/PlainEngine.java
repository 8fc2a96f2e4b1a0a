import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.durableexecutor.DurableExecutorService;

import java.io.Serializable;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs members without the operator's settings and agent, and prints what a join or a graceful shutdown does. */
public final class PlainEngine {

    public static void main(String[] arguments) throws Exception {
        try {
            System.out.println(arguments[0].equals("task") ? taskOnLeavingMember() : entriesOnNewMember(Boolean.parseBoolean(arguments[1])));
        } finally {
            Hazelcast.getAllHazelcastInstances().forEach(member -> member.getLifecycleService().terminate());
        }
    }

    private static int entriesOnNewMember(boolean asyncFillup) {
        Config config = config();
        config.getReplicatedMapConfig("prices").setAsyncFillup(asyncFillup);
        HazelcastInstance first = Hazelcast.newHazelcastInstance(config);
        for (int key = 0; key < 20_000; key++) {
            first.getReplicatedMap("prices").put(key, new byte[1_000]);
        }
        return Hazelcast.newHazelcastInstance(config).getReplicatedMap("prices").size();
    }

    /** The task's exception races with the shutdown, so this tries several members. */
    private static String taskOnLeavingMember() throws InterruptedException {
        HazelcastInstance staying = Hazelcast.newHazelcastInstance(config());
        for (int attempt = 0; attempt < 10; attempt++) {
            HazelcastInstance leaving = Hazelcast.newHazelcastInstance(config());
            int key = 0;
            while (!leaving.getCluster().getLocalMember().equals(staying.getPartitionService().getPartition(key).getOwner())) {
                key++;
            }
            DurableExecutorService executor = staying.getDurableExecutorService("tasks");
            Future<Void> result = executor.submitToKeyOwner(new UsesMember(), key);
            leaving.shutdown();
            try {
                result.get(2, TimeUnit.SECONDS);
            } catch (ExecutionException ended) {
                return ended.toString();
            } catch (TimeoutException stillRunning) {
                continue;
            }
        }
        return "Every task kept running.";
    }

    private static Config config() {
        Config config = new Config().setProperty("hazelcast.phone.home.enabled", "false").setProperty("hazelcast.wait.seconds.before.join", "0");
        config.setClassLoader(PlainEngine.class.getClassLoader());
        config.getNetworkConfig().getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1");
        return config;
    }

    private static final class UsesMember implements Callable<Void>, HazelcastInstanceAware, Serializable {
        private transient HazelcastInstance member;

        @Override
        public void setHazelcastInstance(HazelcastInstance instance) {
            member = instance;
        }

        @Override
        public Void call() throws InterruptedException {
            while (true) {
                member.getMap("heartbeats").setAsync(1, true);
                Thread.sleep(2);
            }
        }
    }
}
