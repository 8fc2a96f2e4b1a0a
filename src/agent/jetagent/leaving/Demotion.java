package jetagent.leaving;

import com.hazelcast.jet.Job;
import com.hazelcast.jet.core.JobNotFoundException;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.logging.ILogger;
import com.hazelcast.version.Version;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import jetagent.common.Duty;
import jetagent.common.Time;

/**
 * Moves a member's data to the other members. Hazelcast stops all jobs for the whole migration of a
 * member that shuts down, but not for that of a member that asks to be demoted. The jobs then move too.
 */
final class Demotion implements Callable<Void> {
    private static final long STEP_SECONDS = 30;
    private static final long ANSWER_SECONDS = 10;
    private static final long START_MILLIS = 10_000;
    /** A job is COMPLETING from the restart request until its old execution has ended. */
    private static final Set<JobStatus> RESTARTING =
            EnumSet.of(JobStatus.COMPLETING, JobStatus.NOT_RUNNING, JobStatus.STARTING);

    private final LeavingMember member;
    private final ILogger logger;

    Demotion(LeavingMember member, ILogger logger) {
        this.member = member;
        this.logger = logger;
    }

    @Override
    public Void call() throws Exception {
        if (!Duty.DEMOTE.isEnabled()
                || Time.within(STEP_SECONDS, this::activeJobs).isEmpty()) {
            return null;
        }
        Time.within(STEP_SECONDS, this::awaitScaleUp);
        if (!isPossible()) {
            return null;
        }
        logger.info("Moving this member's data to the other members while jobs keep running.");
        boolean isEmpty = member.migratePartitions();
        if (isEmpty) {
            logger.info("This member holds no more data.");
        } else {
            logger.warning("Hazelcast refused the demotion, so jobs pause for the rest of the migration.");
        }
        if (!Duty.EARLY_RESTART.isEnabled()) {
            return Time.within(STEP_SECONDS, this::awaitRestarts);
        }
        while (isEmpty && !Time.within(ANSWER_SECONDS, member::isReleasedByMaster)) {
            member.sleep(100);
        }
        return null;
    }

    /** Another member may have left during the migration. Before 5.7, a job that is waiting to restart would hang after this shutdown. */
    private Void awaitRestarts() throws ReflectiveOperationException, InterruptedException {
        awaitStart(activeJobs());
        return null;
    }

    /**
     * After a join, the master checks every 2 s whether the cluster is safe, and then restarts the jobs to use the new member.
     * A rolling update removes the next member at that same moment, and a job that is restarting when the migration begins
     * stands still until its end. Without a demotion, the shutdown can leave such a job hanging for good.
     * The second check here takes as long as the master's, however busy the members are.
     */
    private Void awaitScaleUp() throws ReflectiveOperationException, InterruptedException {
        if (!member.isClusterSafe()) {
            return null;
        }
        member.sleep(2_000);
        if (member.isClusterSafe()) {
            awaitStart(activeJobs());
            // A job is RUNNING before its members have started it. On Jet 4, a final snapshot can hang at that moment.
            member.sleep(isJet4() ? 2_000 : 0);
        }
        return null;
    }

    /** With two data members, Hazelcast abandons a demotion after a second, because it counts the leaving member twice. */
    private boolean isPossible() {
        return member.clusterVersion().isGreaterOrEqual(Version.of(5, 4))
                && !member.isLite()
                && member.countDataMembers() > 2;
    }

    private List<Job> activeJobs() throws ReflectiveOperationException {
        List<Job> active = new ArrayList<>();
        for (Job job : member.jobs()) {
            if (isActive(status(job))) {
                active.add(job);
            }
        }
        return active;
    }

    private boolean isJet4() {
        return member.clusterVersion().getMajor() < 5;
    }

    /** A job without its quorum does not start, so it is not worth waiting for. */
    private void awaitStart(List<Job> jobs) throws InterruptedException {
        long deadline = member.millis() + START_MILLIS;
        while (true) {
            jobs.removeIf(job -> !RESTARTING.contains(status(job)) || !member.hasQuorum(job));
            if (jobs.isEmpty() || member.millis() > deadline) {
                return;
            }
            member.sleep(200);
        }
    }

    private static boolean isActive(JobStatus status) {
        return status == JobStatus.RUNNING || RESTARTING.contains(status);
    }

    private static JobStatus status(Job job) {
        try {
            return job.getStatus();
        } catch (JobNotFoundException expired) {
            return JobStatus.COMPLETED;
        }
    }
}
