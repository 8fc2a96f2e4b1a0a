package jetagent.engine;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.fd.ClusterFailureDetector;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.nio.Connection;
import com.hazelcast.internal.server.tcp.TcpServerConnection;
import com.hazelcast.spi.properties.ClusterProperty;
import java.io.IOException;
import java.io.InputStream;
import jetagent.common.Duty;
import jetagent.common.Fields;

/**
 * TCP doubles its delay after each retransmission, so a connection can stay silent for twice as long as the network was
 * down, and the engine then removes a member that is reachable again. This gives a silent member one more heartbeat
 * timeout if it answers on a new connection (docs/design/failures.md#resets).
 */
public final class SilentMembers extends MemberWatcher {
    private static final long POLL_MILLIS = 500;

    private final ClusterServiceImpl cluster;
    private final ClusterFailureDetector detector;
    private final long timeoutMillis;

    private SilentMembers(Node node) throws ReflectiveOperationException {
        super(node, "jet-operator-silence-");
        cluster = node.getClusterService();
        detector =
                (ClusterFailureDetector) Fields.field(cluster.getClusterHeartbeatManager(), "heartbeatFailureDetector");
        timeoutMillis = node.getProperties().getMillis(ClusterProperty.MAX_NO_HEARTBEAT_SECONDS);
    }

    public static void register(HazelcastInstance member) {
        if (!Duty.PROBE_SILENT_MEMBERS.isEnabled()) {
            return;
        }
        Node node = MemberInternals.engineOf(member).getNode();
        // The other detector has no fixed timeout, and would learn from the added heartbeat.
        if (!"deadline".equals(node.getProperties().getString(ClusterProperty.HEARTBEAT_FAILURE_DETECTOR_TYPE))) {
            return;
        }
        try {
            member.getCluster().addMembershipListener(new SilentMembers(node));
        } catch (ReflectiveOperationException unsupported) {
            System.out.println("An outage of half a minute can split the cluster, because of " + unsupported);
        }
    }

    @Override
    void watch(Member other) {
        try {
            long added = 0;
            while (isInCluster(other)) {
                // The first comparison allows only one added heartbeat for each silence.
                if (detector.lastHeartbeat(other) != added && isNearTimeout(other) && answers(other)) {
                    added = cluster.getClusterTime();
                    detector.heartbeat(other, added);
                    awaitRealHeartbeat(other, added);
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException | RuntimeException failure) {
            node.getLogger(SilentMembers.class).warning(other + " is no longer probed when it is silent.", failure);
        }
    }

    private boolean isNearTimeout(Member other) {
        long silence = cluster.getClusterTime() - detector.lastHeartbeat(other);
        return silence > timeoutMillis * 3 / 4 && silence < timeoutMillis;
    }

    /** A frozen JVM and a mesh's proxy accept a connection too, but only a running member answers. */
    private boolean answers(Member other) {
        try (InputStream answer = connections.greet(other)) {
            return answer.read() >= 0;
        } catch (IOException unreachable) {
            return false;
        }
    }

    /**
     * Waiting for the retransmission loses no packet, whereas a new connection restarts the jobs. However, a firewall that
     * has forgotten the connection never passes it again, and operations time out after two minutes.
     */
    private void awaitRealHeartbeat(Member other, long added) throws InterruptedException {
        node.getLogger(SilentMembers.class).info(other + " sends no heartbeats, but answers on a new connection.");
        while (isInCluster(other) && detector.lastHeartbeat(other) == added) {
            if (cluster.getClusterTime() - added > timeoutMillis * 2 / 3) {
                closeConnections(other);
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** After an orderly close, the kernel would keep retransmitting, and an old write could follow a newer one. */
    private void discardUnsent(TcpServerConnection connection) {
        try {
            connection.getChannel().socket().setSoLinger(true, 0);
        } catch (IOException closed) {
            // A closed socket cannot be changed any more.
        }
    }

    private void closeConnections(Member other) {
        for (Connection connection : node.getServer().getConnections()) {
            if (other.getAddress().equals(connection.getRemoteAddress())) {
                discardUnsent((TcpServerConnection) connection);
                connection.close("The member answers only on new connections", null);
            }
        }
    }
}
