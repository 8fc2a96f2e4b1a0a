package jetoperator;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.properties.PropertyDefinition;
import com.hazelcast.config.properties.PropertyTypeConverter;
import com.hazelcast.config.properties.SimplePropertyDefinition;
import com.hazelcast.logging.ILogger;
import com.hazelcast.spi.discovery.AbstractDiscoveryStrategy;
import com.hazelcast.spi.discovery.DiscoveryNode;
import com.hazelcast.spi.discovery.DiscoveryStrategy;
import com.hazelcast.spi.discovery.DiscoveryStrategyFactory;
import com.hazelcast.spi.discovery.SimpleDiscoveryNode;
import com.hazelcast.spi.partitiongroup.PartitionGroupMetaData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Finds members by the name of their Service, as the engine's own discovery does, and adds what that learns only from the Kubernetes API:
 * this member's zone, and its address for clients outside. Both come from files of the pod.
 */
@SuppressWarnings("rawtypes")
public final class PodDiscovery extends AbstractDiscoveryStrategy {
    private static final PropertyDefinition SERVICE = property("service-dns");
    private static final PropertyDefinition ZONE = property("zone-file");
    private static final PropertyDefinition PUBLIC_ADDRESS = property("public-address-file");

    private final Address own;
    private final String zone;
    private final Address outside;

    PodDiscovery(Address own, ILogger logger, Map<String, Comparable> properties) throws IOException {
        super(logger, properties);
        this.own = own;
        this.zone = read(ZONE);
        String publicAddress = read(PUBLIC_ADDRESS);
        this.outside = publicAddress == null ? own : unresolved(publicAddress);
    }

    @Override
    public Iterable<DiscoveryNode> discoverNodes() {
        List<DiscoveryNode> nodes = new ArrayList<>();
        // The engine takes its public address from its own entry, and DNS may not have this pod yet.
        nodes.add(new SimpleDiscoveryNode(own, outside));
        String service = getOrNull(SERVICE);
        try {
            for (InetAddress found : InetAddress.getAllByName(service)) {
                if (!found.equals(own.getInetAddress())) {
                    nodes.add(new SimpleDiscoveryNode(new Address(found.getHostAddress(), own.getPort())));
                }
            }
        } catch (UnknownHostException unknown) {
            getLogger().warning("No member is found by the name " + service);
        }
        return nodes;
    }

    @Override
    public Map<String, String> discoverLocalMetadata() {
        return zone == null
                ? Collections.emptyMap()
                : Collections.singletonMap(PartitionGroupMetaData.PARTITION_GROUP_ZONE, zone);
    }

    /** A load balancer's name may not resolve yet, or never inside the cluster: only clients look it up. */
    private static Address unresolved(String hostAndPort) throws UnknownHostException {
        int colon = hostAndPort.lastIndexOf(':');
        String host = hostAndPort.substring(0, colon);
        int port = Integer.parseInt(hostAndPort.substring(colon + 1));
        if (host.startsWith("[")) {
            return new Address(InetAddress.getByName(host), port);
        }
        return new Address(host, InetAddress.getByAddress(new byte[4]), port);
    }

    private String read(PropertyDefinition property) throws IOException {
        String file = getOrNull(property);
        if (file == null) {
            return null;
        }
        String text = new String(Files.readAllBytes(Paths.get(file)), StandardCharsets.UTF_8).trim();
        if (text.isEmpty()) {
            throw new IOException(file + " is empty: the pod has lost the label or annotation that it is made from");
        }
        return text;
    }

    private static PropertyDefinition property(String key) {
        return new SimplePropertyDefinition(key, true, PropertyTypeConverter.STRING);
    }

    public static final class Factory implements DiscoveryStrategyFactory {
        @Override
        public Class<? extends DiscoveryStrategy> getDiscoveryStrategyType() {
            return PodDiscovery.class;
        }

        @Override
        public DiscoveryStrategy newDiscoveryStrategy(
                DiscoveryNode node, ILogger logger, Map<String, Comparable> properties) {
            try {
                return new PodDiscovery(node.getPrivateAddress(), logger, properties);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }

        @Override
        public Collection<PropertyDefinition> getConfigurationProperties() {
            return Arrays.asList(SERVICE, ZONE, PUBLIC_ADDRESS);
        }
    }
}
