package jetagent.engine;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.partition.IPartition;
import com.hazelcast.internal.server.ServerConnection;

/**
 * A member that shuts down never announces that it is gone, and {@link EndedProcesses} cannot see its end through a
 * proxy. This removes a disconnected member that has no partitions, because it would take no data into a split.
 */
public final class DepartedMembers implements ConnectionListener<ServerConnection> {
    private final MemberInternals internals;
    private final Node node;

    private DepartedMembers(HazelcastInstance member) {
        internals = new MemberInternals(member);
        node = MemberInternals.engineOf(member).getNode();
    }

    public static void register(HazelcastInstance member) {
        DepartedMembers listener = new DepartedMembers(member);
        listener.node.getServer().addConnectionListener(listener);
    }

    @Override
    public void connectionAdded(ServerConnection connection) {
        // Only a closed connection can indicate a departure.
    }

    @Override
    public void connectionRemoved(ServerConnection connection) {
        Address address = connection.getRemoteAddress();
        if (node.getClusterService().getMember(address) == null) {
            return;
        }
        // A member that is still there reconnects in the meantime.
        internals.runInOneSecond(() -> {
            if (areAllPartitionsElsewhere(address)) {
                node.getClusterService().suspectAddressIfNotConnected(address);
            }
        });
    }

    private boolean areAllPartitionsElsewhere(Address address) {
        for (IPartition partition : node.getPartitionService().getPartitions()) {
            if (partition.getOwnerOrNull() == null || partition.isOwnerOrBackup(address)) {
                return false;
            }
        }
        return true;
    }
}
