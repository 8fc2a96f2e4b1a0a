package restarts;

import com.hazelcast.config.Config;
import com.hazelcast.config.EventJournalConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Jet;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.config.JetConfig;
import java.util.ArrayList;
import java.util.List;

/** A cluster on the loopback address. Its first member never leaves. */
final class Members {
    static final int PARTITIONS = 13;

    private final List<JetInstance> members = new ArrayList<>();

    JetInstance jet() {
        return members.get(0);
    }

    HazelcastInstance first() {
        return jet().getHazelcastInstance();
    }

    List<JetInstance> all() {
        return members;
    }

    void resize(int size) throws Exception {
        while (members.size() != size) {
            if (members.size() < size) {
                members.add(start(config()));
            } else {
                members.remove(members.size() - 1).shutdown();
            }
            for (long key = -2; key < 3; key++) {
                first().getMap("factors").set(key, key + 2);
            }
            while (!isBalanced() || !first().getPartitionService().isClusterSafe()) {
                Thread.sleep(20);
            }
        }
    }

    private boolean isBalanced() {
        return first().getPartitionService().getPartitions().stream()
                        .map(each -> each.getOwner())
                        .distinct()
                        .count()
                == members.size();
    }

    static Config config() {
        Config config = new Config()
                .setClusterName("restarts")
                .setProperty("hazelcast.partition.count", String.valueOf(PARTITIONS))
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.local.localAddress", "127.0.0.1")
                .setProperty("hazelcast.wait.seconds.before.join", "0")
                .setProperty("hazelcast.operation.generic.thread.count", "4")
                .addMapConfig(new MapConfig("*_journal")
                        .setEventJournalConfig(
                                new EventJournalConfig().setEnabled(true).setCapacity(100_000)));
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:5701");
        return config;
    }

    /** Jet 4 nests Hazelcast's configuration in its own, and Hazelcast 5 does the reverse. */
    static JetInstance start(Config config) throws ReflectiveOperationException {
        JetConfig jet = new JetConfig();
        jet.getInstanceConfig().setCooperativeThreadCount(2).setScaleUpDelayMillis(200);
        try {
            JetConfig.class.getMethod("setEnabled", boolean.class).invoke(jet, true);
        } catch (NoSuchMethodException jet4) {
            JetConfig.class.getMethod("setHazelcastConfig", Config.class).invoke(jet, config);
            return Jet.newJetInstance(jet);
        }
        Config.class.getMethod("setJetConfig", JetConfig.class).invoke(config, jet);
        return (JetInstance) HazelcastInstance.class.getMethod("getJet").invoke(Hazelcast.newHazelcastInstance(config));
    }
}
