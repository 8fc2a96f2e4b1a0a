package jetagent.engine;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.partition.IPartition;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.spi.impl.executionservice.ExecutionService;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;

/**
 * A member that shuts down never announces that it is gone, so jobs wait until it has refused several connections.
 * For a member that has handed over all of its partitions, this accepts the first refusal (docs/decisions/0088).
 */
public final class DepartedMembers implements ConnectionListener<ServerConnection> {
    private static final int CONNECT_MILLIS = 200;

    private final Node node;

    private DepartedMembers(Node node) {
        this.node = node;
    }

    public static void register(HazelcastInstance member) {
        Node node = MemberInternals.engineOf(member).getNode();
        node.getServer().addConnectionListener(new DepartedMembers(node));
    }

    @Override
    public void connectionAdded(ServerConnection connection) {
        // Only a closed connection can indicate a departure.
    }

    @Override
    public void connectionRemoved(ServerConnection connection) {
        Address address = connection.getRemoteAddress();
        if (node.getClusterService().getMember(address) != null && areAllPartitionsElsewhere(address)) {
            node.nodeEngine.getExecutionService().execute(ExecutionService.IO_EXECUTOR, () -> removeIfGone(address));
        }
    }

    private boolean areAllPartitionsElsewhere(Address address) {
        for (IPartition partition : node.getPartitionService().getPartitions()) {
            if (partition.getOwnerOrNull() == null || partition.isOwnerOrBackup(address)) {
                return false;
            }
        }
        return true;
    }

    private void removeIfGone(Address address) {
        // A member that has just joined may have received its first partition in the meantime.
        if (refusesConnection(address) && areAllPartitionsElsewhere(address)) {
            node.getLogger(DepartedMembers.class).info(address + " has no partitions and has closed its port.");
            node.getClusterService().suspectAddressIfNotConnected(address);
        }
    }

    private static boolean refusesConnection(Address address) {
        try (Socket socket = new Socket()) {
            socket.connect(address.getInetSocketAddress(), CONNECT_MILLIS);
            return false;
        } catch (IOException failure) {
            return failure instanceof ConnectException;
        }
    }
}
