package jetagent.engine;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;

/**
 * Removes a member as soon as its process has ended. This keeps an idle connection to each member, which the kernel
 * closes in the orderly way when the process ends. A firewall can only reset a connection (docs/design/failures.md#resets).
 */
public final class EndedProcesses extends MemberWatcher {
    /** The NetworkPolicy admits this port for pings, and no member listens on it. */
    private static final int UNUSED_PORT = 7;

    private static final int RETRY_MILLIS = 1_000;
    private static final int PROBES = 10;
    private static final int PROBE_MILLIS = 100;

    private EndedProcesses(Node node) {
        super(node, "jet-operator-watch-");
    }

    public static void register(HazelcastInstance member) {
        Node node = MemberInternals.engineOf(member).getNode();
        member.getCluster().addMembershipListener(new EndedProcesses(node));
    }

    @Override
    void watch(Member other) {
        try {
            while (isInCluster(other)) {
                if (awaitOrderlyClose(other) && isRefused(other)) {
                    remove(other);
                }
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException | RuntimeException failure) {
            node.getLogger(EndedProcesses.class).warning("A crash of " + other + " will be noticed later.", failure);
        }
    }

    /** Returns false if the connection has ended in any other way, or if a proxy may have closed it. */
    private boolean awaitOrderlyClose(Member other) {
        try (InputStream answer = connections.greet(other)) {
            boolean isDirect = !isBehindProxy(other);
            boolean hasAnswered = false;
            while (isInCluster(other)) {
                try {
                    if (answer.read() < 0) {
                        return isDirect && hasAnswered;
                    }
                    hasAnswered = true;
                } catch (SocketTimeoutException idle) {
                    // The timeout only serves to notice that the member has been removed.
                }
            }
            return false;
        } catch (IOException reset) {
            return false;
        }
    }

    /** A mesh's proxy accepts a connection to any port. When it restarts, it closes and refuses them as a crash does. */
    private boolean isBehindProxy(Member other) {
        try {
            connections
                    .connect(new InetSocketAddress(other.getSocketAddress().getAddress(), UNUSED_PORT))
                    .close();
            return true;
        } catch (IOException closedOrBlocked) {
            return false;
        }
    }

    /** The kernel closes the sockets of a process one by one, so its port can be open for a moment longer. */
    private boolean isRefused(Member other) throws InterruptedException {
        for (int probe = 0; probe < PROBES; probe++) {
            try {
                connections.connect(other.getSocketAddress()).close();
            } catch (ConnectException refused) {
                return true;
            } catch (IOException inconclusive) {
                // Only a refusal shows that the port is closed.
            }
            Thread.sleep(PROBE_MILLIS);
        }
        return false;
    }

    /** The engine ignores the request until it has noticed that its own connection is closed too. */
    private void remove(Member other) throws InterruptedException {
        node.getLogger(EndedProcesses.class).info(other + " has closed its connections and its port.");
        while (isInCluster(other)) {
            node.getClusterService().suspectAddressIfNotConnected(other.getAddress());
            Thread.sleep(PROBE_MILLIS);
        }
    }
}
