package restarts;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A proxy that delays both directions without limiting the bandwidth. Not every kernel has netem. */
final class SlowLink {
    private static final long DELAY_MILLIS = 2;
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    private SlowLink() {}

    static void open(int port, int targetPort) throws Exception {
        open(port, targetPort, 0);
    }

    /** Every second connection is silent for the given time at its beginning. */
    static void open(int port, int targetPort, long silentMillis) throws Exception {
        ServerSocket server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        var _ = THREADS.submit(() -> {
            for (int connection = 0; ; connection++) {
                Socket caller = server.accept();
                Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                forward(caller, target, connection % 2 * silentMillis);
                forward(target, caller, 0);
            }
        });
    }

    private static void forward(Socket from, Socket to, long silentMillis) throws Exception {
        to.setTcpNoDelay(true);
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        var _ = THREADS.submit(() -> {
            Thread.sleep(silentMillis);
            byte[] buffer = new byte[1 << 18];
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                byte[] bytes = Arrays.copyOf(buffer, length);
                var _ = writer.schedule(
                        () -> {
                            to.getOutputStream().write(bytes);
                            return null;
                        },
                        DELAY_MILLIS,
                        TimeUnit.MILLISECONDS);
            }
            return null;
        });
    }
}
