package shop;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.partition.IPartition;
import com.hazelcast.map.MapLoaderLifecycleSupport;
import com.hazelcast.map.MapStoreAdapter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.StringJoiner;

/** A user's MapStore that loads facts about the member it runs in. A key is "kind name anything". */
public final class FactStore extends MapStoreAdapter<String, String> implements MapLoaderLifecycleSupport {
    private HazelcastInstance member;
    private Properties properties;

    @Override
    public void init(HazelcastInstance member, Properties properties, String map) {
        this.member = member;
        this.properties = properties;
        // As careless drivers do.
        System.out.println("FactStore connects with " + properties);
    }

    @Override
    public void destroy() {}

    @Override
    public String load(String key) {
        String[] words = key.split(" ");
        try {
            switch (words[0]) {
                case "property":
                    return properties.getProperty(words[1]);
                case "variable":
                    return System.getenv(words[1]);
                case "file":
                    return Files.readString(Path.of(words[1]));
                case "resource":
                    return new String(getClass().getResourceAsStream("/" + words[1]).readAllBytes(), StandardCharsets.UTF_8);
                default:
                    return partitionTable();
            }
        } catch (Exception failure) {
            return failure.toString();
        }
    }

    /** A line for each partition, with the addresses of its owner and its backups. */
    private String partitionTable() {
        HazelcastInstanceImpl inner =
                member instanceof HazelcastInstanceProxy ? ((HazelcastInstanceProxy) member).getOriginal() : (HazelcastInstanceImpl) member;
        StringJoiner table = new StringJoiner("\n");
        for (IPartition partition : inner.node.getPartitionService().getPartitions()) {
            StringJoiner line = new StringJoiner(" ");
            for (int replica = 0; replica <= IPartition.MAX_BACKUP_COUNT; replica++) {
                Address address = partition.getReplicaAddress(replica);
                if (address != null) {
                    line.add(address.getHost());
                }
            }
            table.add(line.toString());
        }
        return table.toString();
    }
}
