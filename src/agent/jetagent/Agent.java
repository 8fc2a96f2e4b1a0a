package jetagent;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.security.Security;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs in each member. It patches the engine, and handles SIGTERM so that jobs pause only briefly when the
 * member leaves. Whatever fails in the handler, the JVM then exits as it would without the agent, and Hazelcast's own
 * shutdown hook migrates the remaining data.
 *
 * <p>This is a signal handler and not a shutdown hook, because jobs keep running during the migration. All hooks start
 * at once, including those that close the log and the connection pools of jobs.
 */
public final class Agent {
    private static final int SIGTERM_EXIT_CODE = 143;
    private static final AtomicBoolean LEAVING = new AtomicBoolean();

    private Agent() {}

    /** The argument is the number of seconds that the handover of its data may take, and half of the longest wait for a save. */
    public static void premain(String argument, Instrumentation instrumentation) {
        try {
            JobClassesPatch.install(instrumentation);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unsupported) {
            System.out.println("Jobs can lose state whose classes are not Serializable, because of " + unsupported);
        }
        try {
            SnapshotWriterPatch.install(instrumentation);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unsupported) {
            System.out.println("This member's snapshots can lose entries, because of " + unsupported);
        }
        try {
            long limitSeconds = Long.parseLong(argument);
            onSigterm(() -> leave(limitSeconds));
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            System.out.println("Jobs will pause while this member leaves, because of " + unsupported);
        }
        // The agent runs before the member exists, and Hazelcast has no event for a new member.
        Thread registration = new Thread(() -> registerWithMember(instrumentation), "jet-operator-agent");
        registration.setDaemon(true);
        registration.start();
        // Java reads the system property only if the security property is unset, and every JDK sets that one.
        String negativeTtl = System.getProperty("sun.net.inetaddr.negative.ttl");
        if (negativeTtl != null) {
            Security.setProperty("networkaddress.cache.negative.ttl", negativeTtl);
        }
    }

    private static void registerWithMember(Instrumentation instrumentation) {
        try {
            HazelcastInstance member = awaitMember();
            Termination.register(member);
            Node node = ((HazelcastInstanceProxy) member).getOriginal().node;
            AgentMetrics.register(node);
            SplitWatcher.register(node.nodeEngine);
            JournalOverflows.register(node.nodeEngine);
            RescaleDelay.register(node.nodeEngine);
            PromptRestart.register(node.nodeEngine, instrumentation);
        } catch (InterruptedException | RuntimeException | LinkageError failure) {
            System.out.println("The agent cannot report to the operator, because of " + failure);
        }
    }

    private static HazelcastInstance awaitMember() throws InterruptedException {
        // An earlier lookup would initialize Hazelcast's classes before the main method has configured them.
        while (Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("hz."))) {
            Thread.sleep(500);
        }
        // The lookup blocks while the member is starting.
        Set<HazelcastInstance> members = Hazelcast.getAllHazelcastInstances();
        return members.iterator().next();
    }

    static boolean hasSigterm() {
        return LEAVING.get();
    }

    /** Every JDK exports sun.misc.Signal, but compilers hide it. */
    private static void onSigterm(Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        Object proxy = Proxy.newProxyInstance(
                Agent.class.getClassLoader(), new Class<?>[] {handler}, (self, method, arguments) -> {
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
            for (HazelcastInstance member : within(2, Hazelcast::getAllHazelcastInstances)) {
                Runtime.getRuntime()
                        .addShutdownHook(
                                new ShutdownWatcher(leavesRunningCluster(member) ? ShutdownWatcher.LINGER_MILLIS : 0));
                if (leavesRunningCluster(member) && !Termination.isUrgent()) {
                    within(limitSeconds, new Demotion(member));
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
                || !EngineVersion.allows("unblockShutdown")) {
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

    /** Calls to other members can block for minutes, so they run on a thread that can be abandoned. */
    static <T> T within(long seconds, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "jet-operator-leave");
        thread.setDaemon(true);
        thread.setContextClassLoader(Agent.class.getClassLoader());
        thread.start();
        try {
            return task.get(seconds, TimeUnit.SECONDS);
        } finally {
            task.cancel(true);
        }
    }
}
