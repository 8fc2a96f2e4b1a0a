package jetagent.restarts;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.logging.ILogger;
import com.hazelcast.spi.impl.NodeEngineImpl;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import jetagent.common.Duty;
import jetagent.common.Time;

/**
 * After a member has gone, the master tries every two seconds to restart its jobs. This makes the next attempt as soon
 * as the cluster is safe. The attempt is the engine's own, with all of its checks (docs/decisions/0088).
 */
public final class PromptRestart extends MembershipAdapter {
    private static final long POLL_MILLIS = 50;
    /** A job has no timer until its old execution has ended. */
    private static final long IDLE_MILLIS = 5_000;
    /** Two seconds do not matter after such a long pause. */
    private static final long LIMIT_MILLIS = 120_000;
    /** A refused attempt begins another two seconds, so it is repeated. A job without its quorum refuses them all. */
    private static final int ATTEMPTS = 3;

    private final NodeEngineImpl engine;
    private final ILogger logger;
    private final Object coordinator;
    private final Method shouldStartJobs;
    private final JobTimers timers;
    private final AtomicInteger removals = new AtomicInteger();

    private PromptRestart(NodeEngineImpl engine, Instrumentation instrumentation) throws ReflectiveOperationException {
        this.engine = engine;
        logger = engine.getLogger(PromptRestart.class);
        Object jet = engine.getService("hz:impl:jetService");
        coordinator = jet.getClass().getMethod("getJobCoordinationService").invoke(jet);
        shouldStartJobs = coordinator.getClass().getDeclaredMethod("shouldStartJobs");
        shouldStartJobs.setAccessible(true);
        timers = new JobTimers(engine, instrumentation);
    }

    /** Jet 4 keeps its delay, because a job can hang there if the next member leaves while it starts. */
    public static void register(NodeEngineImpl engine, Instrumentation instrumentation) {
        try {
            if (Duty.PROMPT_RESTART.isEnabled()) {
                engine.getClusterService().addMembershipListener(new PromptRestart(engine, instrumentation));
                engine.getNode().getServer().addConnectionListener(new DepartedMembers(engine.getNode()));
            }
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            System.out.println("Jobs will restart up to two seconds later, because of " + unsupported);
        }
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        int removal = removals.incrementAndGet();
        Thread thread = new Thread(() -> watch(removal), "jet-operator-restart");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch(int removal) {
        Map<Long, Integer> attempts = new HashMap<>();
        long limit = Time.millis() + LIMIT_MILLIS;
        long end = Time.millis() + IDLE_MILLIS;
        try {
            while (Time.millis() < end
                    && removals.get() == removal
                    && engine.getClusterService().isMaster()) {
                if (startWaitingJobs(attempts)) {
                    end = Math.min(limit, Time.millis() + IDLE_MILLIS);
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException | ReflectiveOperationException | RuntimeException failure) {
            if (engine.isRunning()) {
                logger.warning("Jobs restart up to two seconds later.", failure);
            }
        }
    }

    /** Returns whether any job was waiting. */
    private boolean startWaitingJobs(Map<Long, Integer> attempts)
            throws ReflectiveOperationException, InterruptedException {
        Map<Long, Runnable> waiting = timers.pending();
        waiting.keySet().removeIf(id -> attempts.getOrDefault(id, 0) >= ATTEMPTS);
        Runnable scan = waiting.remove(JobTimers.SCAN);
        // Once is enough, because a master repeats its scan every 100 ms until the cluster is safe.
        if (scan != null && !(Boolean) JobTimers.read(coordinator, "jobsScanned")) {
            logger.info("This new master looks for its jobs without the usual delay.");
            attempts.put(JobTimers.SCAN, ATTEMPTS);
            scan.run();
        }
        if (waiting.isEmpty()) {
            return false;
        }
        long askedAt = Time.millis();
        if ((Boolean) shouldStartJobs.invoke(coordinator)) {
            logger.info("The cluster is safe, so waiting jobs try to start without the usual delay.");
            waiting.keySet().forEach(id -> attempts.merge(id, 1, Integer::sum));
            waiting.values().forEach(Runnable::run);
        } else {
            // The check can send a request for each partition, and must not slow down the recovery that it waits for.
            Thread.sleep(Math.min(2_000, 3 * (Time.millis() - askedAt)));
        }
        return true;
    }
}
