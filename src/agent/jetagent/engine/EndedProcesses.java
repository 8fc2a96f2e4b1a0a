package jetagent.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.hazelcast.cluster.InitialMembershipEvent;
import com.hazelcast.cluster.InitialMembershipListener;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.nio.Protocols;
import com.hazelcast.spi.properties.ClusterProperty;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;

/**
 * Removes a member as soon as its process has ended. This keeps an idle connection to each member, which the kernel
 * closes in the orderly way when the process ends. A firewall can only reset a connection (docs/decisions/0116).
 */
public final class EndedProcesses implements InitialMembershipListener {
    /** The NetworkPolicy admits this port for pings, and no member listens on it. */
    private static final int UNUSED_PORT = 7;

    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int KEEPALIVE_SECONDS = 60;
    private static final int PROBES = 10;
    private static final int PROBE_MILLIS = 100;

    private final Node node;

    private EndedProcesses(Node node) {
        this.node = node;
    }

    public static void register(HazelcastInstance member) {
        Node node = MemberInternals.engineOf(member).getNode();
        member.getCluster().addMembershipListener(new EndedProcesses(node));
    }

    @Override
    public void init(InitialMembershipEvent event) {
        event.getMembers().forEach(this::startWatching);
    }

    @Override
    public void memberAdded(MembershipEvent event) {
        startWatching(event.getMember());
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        // Its thread ends by itself.
    }

    private void startWatching(Member other) {
        if (other.localMember()) {
            return;
        }
        Thread thread = new Thread(() -> watch(other), "jet-operator-watch-" + other.getAddress());
        thread.setDaemon(true);
        thread.start();
    }

    private void watch(Member other) {
        try {
            while (isInCluster(other)) {
                if (awaitOrderlyClose(other) && isRefused(other)) {
                    remove(other);
                }
                Thread.sleep(TIMEOUT_MILLIS);
            }
        } catch (InterruptedException | RuntimeException failure) {
            node.getLogger(EndedProcesses.class).warning("A crash of " + other + " will be noticed later.", failure);
        }
    }

    /** Returns false if the connection has ended in any other way, or if a proxy may have closed it. */
    private boolean awaitOrderlyClose(Member other) {
        try (Socket socket = connect(other.getSocketAddress())) {
            // Without this greeting, the other member would count the connection as a client's.
            socket.getOutputStream().write(Protocols.CLUSTER.getBytes(US_ASCII));
            boolean isDirect = !isBehindProxy(other);
            boolean hasAnswered = false;
            while (isInCluster(other)) {
                try {
                    if (socket.getInputStream().read() < 0) {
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
            connect(new InetSocketAddress(other.getSocketAddress().getAddress(), UNUSED_PORT))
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
                connect(other.getSocketAddress()).close();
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

    private boolean isInCluster(Member other) {
        return node.getClusterService().getMember(other.getAddress(), other.getUuid()) != null;
    }

    private Socket connect(InetSocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            keepAlive(channel);
            Socket socket = channel.socket();
            if (!node.getProperties().getBoolean(ClusterProperty.SOCKET_CLIENT_BIND_ANY)) {
                socket.bind(new InetSocketAddress(node.getThisAddress().getInetAddress(), 0));
            }
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(address, TIMEOUT_MILLIS);
            return socket;
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
    }

    /** A stateful firewall forgets an idle connection after a few minutes. Java 8's API lacks the option's constant. */
    @SuppressWarnings("unchecked")
    private static void keepAlive(SocketChannel channel) throws IOException {
        channel.socket().setKeepAlive(true);
        for (SocketOption<?> option : channel.supportedOptions()) {
            if (option.name().equals("TCP_KEEPIDLE")) {
                channel.setOption((SocketOption<Integer>) option, KEEPALIVE_SECONDS);
            }
        }
    }
}
