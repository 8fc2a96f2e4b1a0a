package jetagent.restarts;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.logging.ILogger;
import java.lang.instrument.Instrumentation;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import jetagent.common.Duty;
import jetagent.common.Time;
import jetagent.engine.JobTimers;
import jetagent.engine.MemberInternals;

/**
 * After a member has gone, the master tries every two seconds to restart its jobs. This makes the next attempt as soon
 * as the cluster is safe. The attempt is the engine's own, with all of its checks (docs/design/scaling.md#prompt-restarts).
 */
public final class PromptRestart extends MembershipAdapter {
    private static final long POLL_MILLIS = 50;
    /** A job has no timer until its old execution has ended. */
    private static final long IDLE_MILLIS = 5_000;
    /** Two seconds do not matter after such a long pause. */
    private static final long LIMIT_MILLIS = 120_000;
    /** A refused attempt begins another two seconds, so it is repeated. A job without its quorum refuses them all. */
    private static final int ATTEMPTS = 3;

    private final HazelcastInstance member;
    private final ILogger logger;
    private final JobTimers timers;
    private final AtomicInteger removals = new AtomicInteger();

    private PromptRestart(HazelcastInstance member, Instrumentation instrumentation)
            throws ReflectiveOperationException {
        this.member = member;
        logger = member.getLoggingService().getLogger(PromptRestart.class);
        timers = new JobTimers(member, instrumentation);
    }

    /** Jet 4 keeps its delay, because a job can hang there if the next member leaves while it starts. */
    public static void register(HazelcastInstance member, Instrumentation instrumentation) {
        try {
            if (Duty.PROMPT_RESTART.isEnabled()) {
                member.getCluster().addMembershipListener(new PromptRestart(member, instrumentation));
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
            while (Time.millis() < end && removals.get() == removal && new MemberInternals(member).isMaster()) {
                if (startWaitingJobs(attempts)) {
                    end = Math.min(limit, Time.millis() + IDLE_MILLIS);
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException | ReflectiveOperationException | RuntimeException failure) {
            if (member.getLifecycleService().isRunning()) {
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
        if (scan != null && !timers.hasScanned()) {
            logger.info("This new master looks for its jobs without the usual delay.");
            attempts.put(JobTimers.SCAN, ATTEMPTS);
            scan.run();
        }
        if (waiting.isEmpty()) {
            return false;
        }
        long askedAt = Time.millis();
        if (timers.mayStartJobs()) {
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
