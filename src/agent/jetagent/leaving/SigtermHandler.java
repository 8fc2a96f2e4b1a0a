package jetagent.leaving;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import jetagent.common.Duty;
import jetagent.common.Time;

/**
 * Handles SIGTERM so that jobs pause only briefly when the
 * member leaves. Whatever fails in the handler, the JVM then exits as it would without the agent, and Hazelcast's own
 * shutdown hook migrates the remaining data.
 *
 * <p>This is a signal handler and not a shutdown hook, because jobs keep running during the migration. All hooks start
 * at once, including those that close the log and the connection pools of jobs.
 */
public final class SigtermHandler {
    private static final int SIGTERM_EXIT_CODE = 143;
    private static final AtomicBoolean LEAVING = new AtomicBoolean();

    private SigtermHandler() {}

    public static void install(long limitSeconds) throws ReflectiveOperationException {
        onSigterm(() -> leave(limitSeconds));
    }

    public static boolean hasSigterm() {
        return LEAVING.get();
    }

    /** Every JDK exports sun.misc.Signal, but compilers hide it. */
    private static void onSigterm(Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        Object proxy = Proxy.newProxyInstance(
                SigtermHandler.class.getClassLoader(), new Class<?>[] {handler}, (self, method, arguments) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(action, arguments);
                    }
                    action.run();
                    return null;
                });
        signal.getMethod("handle", signal, handler)
                .invoke(null, signal.getConstructor(String.class).newInstance("TERM"), proxy);
    }

    private static void leave(long limitSeconds) {
        if (LEAVING.getAndSet(true)) {
            return;
        }
        try {
            Termination.awaitRelease(2 * limitSeconds);
            // The lookup blocks while the member is starting.
            for (HazelcastInstance member : Time.within(2, Hazelcast::getAllHazelcastInstances)) {
                Runtime.getRuntime()
                        .addShutdownHook(
                                new ShutdownWatcher(leavesRunningCluster(member) ? ShutdownWatcher.LINGER_MILLIS : 0));
                if (leavesRunningCluster(member) && !Termination.isUrgent()) {
                    Time.within(limitSeconds, new Demotion(member));
                } else {
                    skipJobShutdownIfPassive(member);
                }
            }
        } catch (Exception failure) {
            System.out.println("The member shuts down without further preparation, because of " + failure);
        } finally {
            System.exit(SIGTERM_EXIT_CODE);
        }
    }

    /**
     * Jet 4 asks the master to stop this member's jobs, and waits for the answer without a limit. When all members stop at
     * once, the answer may never come. A PASSIVE cluster runs no jobs, so the request is not needed.
     */
    @SuppressWarnings("unchecked")
    private static void skipJobShutdownIfPassive(HazelcastInstance member) throws ReflectiveOperationException {
        Cluster cluster = member.getCluster();
        if (cluster.getClusterState() != ClusterState.PASSIVE
                || cluster.getClusterVersion().getMajor() >= 5
                || !Duty.UNBLOCK_SHUTDOWN.isEnabled()) {
            return;
        }
        Object jet =
                ((HazelcastInstanceProxy) member).getOriginal().node.nodeEngine.getService("hz:impl:jetService");
        Field answer = jet.getClass().getDeclaredField("shutdownFuture");
        answer.setAccessible(true);
        ((AtomicReference<Object>) answer.get(jet)).compareAndSet(null, CompletableFuture.completedFuture(null));
    }

    private static boolean leavesRunningCluster(HazelcastInstance member) {
        return member.getCluster().getClusterState() == ClusterState.ACTIVE
                && member.getCluster().getMembers().size() > 1;
    }
}
