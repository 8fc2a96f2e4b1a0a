package jetagent.leaving;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.logging.ILogger;
import jetagent.common.Duty;
import jetagent.common.Sigterm;
import jetagent.common.Time;
import jetagent.engine.MemberInternals;
import jetagent.leaving.LeaveDecision.Action;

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

    private SigtermHandler() {}

    public static void install(long limitSeconds) throws ReflectiveOperationException {
        Sigterm.handleOnce(() -> leave(limitSeconds));
    }

    private static void leave(long limitSeconds) {
        try {
            Action action = Termination.awaitRelease(2 * limitSeconds);
            // The lookup blocks while the member is starting.
            for (HazelcastInstance member : Time.within(2, Hazelcast::getAllHazelcastInstances)) {
                Runtime.getRuntime()
                        .addShutdownHook(
                                new ShutdownWatcher(leavesRunningCluster(member) ? ShutdownWatcher.LINGER_MILLIS : 0));
                if (leavesRunningCluster(member) && action == Action.LEAVE) {
                    ILogger logger = member.getLoggingService().getLogger(Demotion.class);
                    Time.within(limitSeconds, new Demotion(new LocalMember(member), logger));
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
    private static void skipJobShutdownIfPassive(HazelcastInstance member) throws ReflectiveOperationException {
        Cluster cluster = member.getCluster();
        if (cluster.getClusterState() != ClusterState.PASSIVE
                || cluster.getClusterVersion().getMajor() >= 5
                || !Duty.UNBLOCK_SHUTDOWN.isEnabled()) {
            return;
        }
        new MemberInternals(member).skipJobShutdown();
    }

    private static boolean leavesRunningCluster(HazelcastInstance member) {
        return member.getCluster().getClusterState() == ClusterState.ACTIVE
                && member.getCluster().getMembers().size() > 1;
    }
}
