package jetagent.leaving;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.logging.ILogger;
import java.lang.instrument.Instrumentation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import jetagent.common.Duty;
import jetagent.common.Sigterm;
import jetagent.common.Time;
import jetagent.engine.CoordinatedJob;
import jetagent.engine.EmptyMembers;
import jetagent.engine.JobTimers;
import jetagent.engine.MemberInternals;

/**
 * Runs on the master, and restarts the jobs without the members that have handed their data over, so that they need not
 * stand still while those leave. All members with SIGTERM form one group, which costs one restart. The group is released
 * whatever the outcome, and its shutdown restarts the jobs that still use it (docs/design/scaling.md#restarting-before-the-leave).
 */
public final class EarlyRestart {
    /** Another member begins its handover within this time after its signal, and partition backups catch up after a migration. */
    private static final long IDLE_MILLIS = 10_000;
    /** A job that takes longer may be blocked. */
    private static final long RESTART_MILLIS = 20_000;
    /** The group has left by then. */
    private static final long RESCALE_MILLIS = 60_000;

    private static final long POLL_MILLIS = 50;

    private static volatile EarlyRestart instance;

    private final HazelcastInstance master;
    private final ILogger logger;
    private final JobTimers timers;
    /** One thread serves these members for as long as there are any. */
    private final Set<Member> waiting = new HashSet<>();

    private final Set<Member> released = new HashSet<>();

    private EarlyRestart(HazelcastInstance master, JobTimers timers) {
        this.master = master;
        this.timers = timers;
        logger = master.getLoggingService().getLogger(EarlyRestart.class);
    }

    public static void register(HazelcastInstance member, Instrumentation instrumentation) {
        try {
            if (Duty.EARLY_RESTART.isEnabled()) {
                instance = new EarlyRestart(member, new JobTimers(member, instrumentation));
            }
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            System.out.println("Jobs will pause while another member leaves, because of " + unsupported);
        }
    }

    /** Never blocks. A member that has no more data repeats this question until the answer is true. */
    public static boolean mayShutDown(UUID leaving) {
        return instance == null || instance.isReleased(leaving);
    }

    private synchronized boolean isReleased(UUID uuid) {
        Set<Member> members = master.getCluster().getMembers();
        released.retainAll(members);
        Member leaving = members.stream()
                .filter(each -> each.getUuid().equals(uuid))
                .findAny()
                .orElse(null);
        if (leaving == null || released.contains(leaving)) {
            return true;
        }
        if (waiting.isEmpty()) {
            Thread thread = new Thread(this::serve, "jet-operator-early-restart");
            thread.setDaemon(true);
            thread.start();
        }
        waiting.add(leaving);
        return false;
    }

    /** A member that asks after the restart has begun belongs to the next group. */
    private void serve() {
        Set<Member> group = new HashSet<>();
        do {
            try {
                String obstacle = gather(group);
                logger.info(obstacle == null ? restartWithout(group) : group + " may leave first, because " + obstacle);
            } catch (InterruptedException | ReflectiveOperationException | RuntimeException | LinkageError failure) {
                logger.warning("Jobs restart only after " + group + " left.", failure);
            }
        } while (release(group));
    }

    private synchronized void addWaitingTo(Set<Member> group) {
        group.addAll(waiting);
    }

    /** Empties the group, and returns whether other members wait. */
    private synchronized boolean release(Set<Member> group) {
        released.addAll(group);
        waiting.removeAll(group);
        group.clear();
        return !waiting.isEmpty();
    }

    /**
     * Fills the group while the jobs keep running. No job is stopped unless it could start again at once.
     *
     * @return null when the jobs can start without the group, or else the reason for the log
     */
    private String gather(Set<Member> group) throws ReflectiveOperationException, InterruptedException {
        Peers peers = new Peers(master);
        for (long deadline = Time.millis() + IDLE_MILLIS; ; Thread.sleep(4 * POLL_MILLIS)) {
            addWaitingTo(group);
            if (runningOn(group).isEmpty()) {
                return "it has no running job.";
            }
            if (new MemberInternals(master).isMigrating()) {
                // A leave would stop the jobs for the rest of the migration.
                deadline = Time.millis() + IDLE_MILLIS;
                continue;
            }
            boolean isComplete = doAllOthersStay(group, peers);
            if (isComplete && group.stream().anyMatch(Member::localMember)) {
                return "the master's leave ends every execution.";
            }
            if (isComplete && isNeededForQuorum(group)) {
                return "a job needs it for its quorum.";
            }
            if (isComplete && mayStartJobsWithout(group)) {
                return null;
            }
            if (Time.millis() > deadline) {
                return isComplete ? "the cluster is not safe." : "another member is leaving or does not respond.";
            }
        }
    }

    private boolean doAllOthersStay(Set<Member> group, Peers peers) throws InterruptedException {
        long others = master.getCluster().getMembers().stream()
                .filter(each -> !each.isLiteMember() && !each.localMember() && !group.contains(each))
                .count();
        boolean isMasterPreparing = Sigterm.isReceived() && group.stream().noneMatch(Member::localMember);
        return peers.countStaying() == others && !isMasterPreparing;
    }

    /** The engine checks a quorum only at the start, and counts the empty members. Such a job would run on without them. */
    private boolean isNeededForQuorum(Set<Member> group) throws ReflectiveOperationException {
        long present = new MemberInternals(master).countDataMembers();
        for (CoordinatedJob job : CoordinatedJob.listIn(master)) {
            if (job.quorum() <= present && job.quorum() > present - group.size()) {
                return true;
            }
        }
        return false;
    }

    private boolean mayStartJobsWithout(Set<Member> group) throws ReflectiveOperationException {
        // A scale-up that is due would count the empty members, and restart the jobs a second time.
        timers.postponeScaleUp(RESCALE_MILLIS);
        return EmptyMembers.discount(master, group) && timers.mayStartJobs();
    }

    private List<CoordinatedJob> runningOn(Set<Member> group) throws ReflectiveOperationException {
        List<CoordinatedJob> running = new ArrayList<>();
        for (CoordinatedJob job : CoordinatedJob.listIn(master)) {
            if (job.status() == JobStatus.RUNNING && job.usesAnyOf(group)) {
                running.add(job);
            }
        }
        return running;
    }

    /** Returns the outcome for the log. */
    private String restartWithout(Set<Member> group) throws ReflectiveOperationException, InterruptedException {
        logger.info("Restarting the jobs without " + group + ".");
        List<CoordinatedJob> jobs = runningOn(group);
        for (CoordinatedJob job : jobs) {
            job.restart();
        }
        for (long deadline = Time.millis() + RESTART_MILLIS; Time.millis() < deadline; Thread.sleep(POLL_MILLIS)) {
            // A job has a timer if its start was refused, as after a join or a crash. The cluster is then unsafe until
            // the group has left, so waiting would only prolong the pause.
            Set<Long> refused = timers.pending().keySet();
            boolean isAnyRestarting = false;
            for (CoordinatedJob job : jobs) {
                if (refused.contains(job.id())) {
                    return "A job cannot start yet, so " + group + " may leave first.";
                }
                isAnyRestarting |= isRestarting(job, group);
            }
            if (!isAnyRestarting) {
                return "The jobs no longer use " + group + ".";
            }
        }
        return "A job is slow to restart, so " + group + " may leave first.";
    }

    private static boolean isRestarting(CoordinatedJob job, Set<Member> group) throws ReflectiveOperationException {
        JobStatus status = job.status();
        boolean isActive = status == JobStatus.RUNNING || status == JobStatus.NOT_RUNNING;
        return status == JobStatus.STARTING || (isActive && job.usesAnyOf(group));
    }
}
