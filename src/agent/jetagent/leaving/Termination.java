package jetagent.leaving;

import static jetagent.common.Time.millis;

import com.hazelcast.client.Client;
import com.hazelcast.client.ClientListener;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import jetagent.common.Duty;
import jetagent.common.Time;

/**
 * Keeps a member running after SIGTERM until it may leave, so that the operator can save a cluster whose pods were
 * deleted together.
 *
 * <p>The operator gives an instruction as a label of a client connection, and reads the answer from a system property.
 * Both are local to the member and work in every cluster state. They need no further port, and store no data.
 */
public final class Termination implements ClientListener {
    private static final String STATE_PROPERTY = "jetoperator.termination";
    private static final String LABEL_PREFIX = "jet-operator.io/";
    private static final String HANDOVER_LABEL = LABEL_PREFIX + "handover-in-millis=";
    /** The pods of one command get their signals within this time. */
    private static final long SIMULTANEOUS_MILLIS = 1_000;
    /** A working operator needs much less time to object to a leave. */
    private static final long OBJECTION_MILLIS = 3_000;
    /** This covers a restart of the operator, which may have been deleted by the same command. */
    private static final long OPERATOR_MILLIS = 30_000;
    /** The operator repeats a hold in every reconcile. */
    private static final long HOLD_MILLIS = 120_000;

    private static volatile Termination instance;

    private enum Instruction {
        HOLD,
        ALLOW,
        LEAVE
    }

    private final HazelcastInstance member;
    private final Peers others;
    private Instruction instruction;
    private long instructedAt;
    /** Only the operator knows the real grace period, which a deletion can set below that of the pod's spec. */
    private volatile long handoverAt = Long.MAX_VALUE;
    /** How long after this member's signal the latest other member got its own. */
    private long latestSignalMillis;

    private boolean isKillNear;

    private Termination(HazelcastInstance member) {
        this.member = member;
        this.others = new Peers(member);
    }

    public static void register(HazelcastInstance member) {
        if (!Duty.HOLD.isEnabled()) {
            return;
        }
        Termination termination = new Termination(member);
        member.getClientService().addClientListener(termination);
        instance = termination;
        System.setProperty(STATE_PROPERTY, "staying");
    }

    /** Returns when the member may leave, and after the limit at the latest. */
    static void awaitRelease(long limitSeconds) throws Exception {
        try {
            if (instance != null) {
                instance.await(TimeUnit.SECONDS.toMillis(limitSeconds));
            }
        } finally {
            System.setProperty(STATE_PROPERTY, "leaving");
        }
    }

    /** Whether an early kill is possible and would lose data, so that no time may be spent on shortening the jobs' pause. */
    static boolean isUrgent() {
        return instance != null && instance.isKillNear;
    }

    private void await(long limitMillis) throws Exception {
        long signaledAt = millis();
        boolean isAnnounced = false;
        while (member.getLifecycleService().isRunning() && !mayLeave(millis() - signaledAt)) {
            if (millis() - signaledAt >= limitMillis || isHandoverDue()) {
                isKillNear = true;
                reactivateForHandover();
                return;
            }
            if (!isAnnounced && millis() - signaledAt - latestSignalMillis > OBJECTION_MILLIS) {
                isAnnounced = true;
                System.out.println("This member has received SIGTERM, and waits for the operator to save the cluster.");
            }
            synchronized (this) {
                wait(200);
            }
        }
    }

    /** If the data has nowhere to go, the rest of the grace period is better spent on the save. */
    private boolean isHandoverDue() throws InterruptedException {
        if (millis() < handoverAt) {
            return false;
        }
        int staying = others.countStaying();
        return staying > 0 && others.mayFitOn(staying);
    }

    /** The operator has not finished its stop, and a member that leaves a quiesced cluster takes its data with it. */
    private void reactivateForHandover() throws Exception {
        if (member.getCluster().getClusterState() == ClusterState.ACTIVE || others.countStaying() == 0) {
            return;
        }
        Time.within(20, () -> {
            // The other deleted members try the same, and only one change can hold the cluster's lock.
            while (member.getCluster().getClusterState() != ClusterState.ACTIVE) {
                try {
                    member.getCluster().changeClusterState(ClusterState.ACTIVE);
                } catch (HazelcastException | IllegalStateException refused) {
                    Thread.sleep(500);
                }
            }
            return null;
        });
    }

    private boolean mayLeave(long waitedMillis) throws InterruptedException {
        boolean isActive = member.getCluster().getClusterState() == ClusterState.ACTIVE;
        synchronized (this) {
            long age = millis() - instructedAt;
            if (instruction == Instruction.HOLD) {
                // The save of a quiesced cluster continues without the operator.
                return isActive && age > HOLD_MILLIS;
            }
            // The pods of a JetCluster that was deleted without its children keep running after their release.
            if (instruction != null && age < OPERATOR_MILLIS) {
                return instruction == Instruction.LEAVE || waitedMillis >= SIMULTANEOUS_MILLIS;
            }
        }
        return waitedMillis >= OPERATOR_MILLIS || (isActive && canHandOverUninstructed(waitedMillis));
    }

    /**
     * A node that shuts down deletes no pod and may kill this member within 15 seconds, so it must not wait long. Each
     * further signal restarts the wait, because it may come from a command that deletes all pods in turn.
     */
    private boolean canHandOverUninstructed(long waitedMillis) throws InterruptedException {
        int signaledBefore = others.countSignaled();
        int staying = others.countStaying();
        if (others.countSignaled() > signaledBefore) {
            latestSignalMillis = waitedMillis;
        }
        if (waitedMillis - latestSignalMillis < OBJECTION_MILLIS || staying == 0) {
            return false;
        }
        // The others get the data of a single member in any case, from its backups if it is killed.
        if (others.countSignaled() > 0 && !others.mayFitOn(staying)) {
            return false;
        }
        synchronized (this) {
            // The operator may have objected during these calls.
            boolean isFree = instruction != Instruction.HOLD;
            isKillNear = isFree && others.countSignaled() > 0;
            return isFree;
        }
    }

    @Override
    public synchronized void clientConnected(Client client) {
        for (String label : client.getLabels()) {
            if (label.matches(HANDOVER_LABEL + "\\d{1,15}")) {
                handoverAt = millis() + Long.parseLong(label.substring(HANDOVER_LABEL.length()));
            }
        }
        for (Instruction each : Instruction.values()) {
            if (client.getLabels().contains(LABEL_PREFIX + each.name().toLowerCase(Locale.ROOT))) {
                instruction = each;
                instructedAt = millis();
                notifyAll();
            }
        }
    }

    @Override
    public void clientDisconnected(Client client) {
        // An instruction outlasts its connection.
    }
}
