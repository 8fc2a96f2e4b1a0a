import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Delays the master's message that starts the next snapshot of a job, as a thread that waits for a CPU does. */
final class Stall {
    private static final Semaphore RELEASE = new Semaphore(0);

    private Stall() {
    }

    /** Stalls the only job, and returns when that has ended. */
    static String nextSnapshot(HazelcastInstance member, long millis) throws Exception {
        return betweenSnapshots(executions(member).iterator().next(), () -> {
            Thread.sleep(millis);
            return "stalled";
        });
    }

    /** Returns as soon as the job is stalled. */
    static String untilReleased(HazelcastInstance member, String job) throws Exception {
        Object execution = executionOf(member, job);
        CompletableFuture<String> stalled = new CompletableFuture<>();
        new Thread(new FutureTask<>(() -> betweenSnapshots(execution, () -> {
            stalled.complete("stalled");
            RELEASE.acquire();
            return "released";
        }))).start();
        return stalled.get(60, TimeUnit.SECONDS);
    }

    static String release() {
        RELEASE.release();
        return "released";
    }

    /** Returns null unless the job runs on this member. */
    static Object executionOf(HazelcastInstance member, String job) throws ReflectiveOperationException {
        for (Object execution : executions(member)) {
            if (job.equals(read(execution, "jobName")) && read(execution, "executionFuture") != null) {
                return execution;
            }
        }
        return null;
    }

    /** Holds the lock that the message needs. */
    private static String betweenSnapshots(Object execution, Callable<String> wait) throws Exception {
        Object context = read(execution, "snapshotContext");
        while (true) {
            synchronized (context) {
                boolean isBetweenSnapshots = read(context, "phase2Future") == null
                        && read(context, "currentSnapshotId").equals(read(context, "activeSnapshotIdPhase2"));
                if (isBetweenSnapshots) {
                    return wait.call();
                }
            }
            Thread.sleep(10);
        }
    }

    private static Collection<?> executions(HazelcastInstance member) throws ReflectiveOperationException {
        HazelcastInstanceImpl instance = member instanceof HazelcastInstanceProxy
                ? ((HazelcastInstanceProxy) member).getOriginal()
                : (HazelcastInstanceImpl) member;
        Object jet = instance.node.getNodeEngine().getService("hz:impl:jetService");
        return ((Map<?, ?>) read(read(jet, "jobExecutionService"), "executionContexts")).values();
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
