package jetagent.leaving;

import com.hazelcast.client.Client;
import com.hazelcast.client.ClientListener;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import java.util.Collection;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import jetagent.common.Duty;
import jetagent.common.Time;
import jetagent.leaving.LeaveDecision.Action;
import jetagent.leaving.LeaveDecision.Facts;
import jetagent.leaving.LeaveDecision.Instruction;

/**
 * Keeps a member running after SIGTERM until {@link LeaveDecision} lets it go, so that the operator can save a cluster whose pods were
 * deleted together.
 *
 * <p>The operator gives an instruction as a label of a client connection, and reads the answer from a system property.
 * Both are local to the member and work in every cluster state. They need no further port, and store no data.
 */
public final class Termination implements ClientListener {
    private static final String STATE_PROPERTY = "jetoperator.termination";
    private static final String LABEL_PREFIX = "jet-operator.io/";
    private static final String HANDOVER_LABEL = LABEL_PREFIX + "handover-in-millis=";

    private static volatile Termination instance;

    private final LeavingMember member;
    private Instruction instruction;
    private long instructedAt;
    private long handoverAt = Long.MAX_VALUE;
    /** How long after this member's signal the latest other member got its own. */
    private long latestSignalMillis;

    Termination(LeavingMember member) {
        this.member = member;
    }

    public static void register(HazelcastInstance member) {
        if (!Duty.HOLD.isEnabled()) {
            return;
        }
        Termination termination = new Termination(new LocalMember(member));
        member.getClientService().addClientListener(termination);
        instance = termination;
        System.setProperty(STATE_PROPERTY, "staying");
    }

    /** Returns LEAVE or HAND_OVER when the member may go, and after the limit at the latest. */
    static Action awaitRelease(long limitSeconds) throws Exception {
        try {
            return instance == null ? Action.LEAVE : instance.await(TimeUnit.SECONDS.toMillis(limitSeconds));
        } finally {
            System.setProperty(STATE_PROPERTY, "leaving");
        }
    }

    Action await(long limitMillis) throws Exception {
        long signaledAt = member.millis();
        boolean isAnnounced = false;
        while (member.isRunning()) {
            Action action = decide(member.millis() - signaledAt, limitMillis);
            if (action == Action.HAND_OVER) {
                reactivateForHandover();
            }
            if (action != Action.HOLD) {
                return action;
            }
            if (!isAnnounced && member.millis() - signaledAt - latestSignalMillis > LeaveDecision.OBJECTION_MILLIS) {
                isAnnounced = true;
                System.out.println("This member has received SIGTERM, and waits for the operator to save the cluster.");
            }
            synchronized (this) {
                wait(200);
            }
        }
        return Action.LEAVE;
    }

    /** Gathers the facts that the decision asks for. It rereads the instruction, because the operator may object meanwhile. */
    Action decide(long waitedMillis, long limitMillis) throws InterruptedException {
        Facts facts = new Facts();
        facts.waitedMillis = waitedMillis;
        facts.limitMillis = limitMillis;
        facts.isClusterActive = member.isClusterActive();
        while (true) {
            readInstruction(facts);
            Action action = LeaveDecision.decide(facts);
            if (action == Action.ASK_PEERS) {
                askPeers(facts);
            } else if (action == Action.MEASURE_DATA) {
                facts.heapShare = member.heapShareOn(facts.staying);
            } else {
                return action;
            }
        }
    }

    private synchronized void readInstruction(Facts facts) {
        facts.instruction = instruction;
        facts.instructionAgeMillis = member.millis() - instructedAt;
        facts.isHandoverDue = member.millis() >= handoverAt;
    }

    private void askPeers(Facts facts) throws InterruptedException {
        int signaledBefore = member.countSignaled();
        facts.staying = member.countStaying();
        facts.signaled = member.countSignaled();
        if (facts.signaled > signaledBefore) {
            latestSignalMillis = facts.waitedMillis;
        }
        facts.quietMillis = facts.waitedMillis - latestSignalMillis;
    }

    /** The operator has not finished its stop, and a member that leaves a quiesced cluster takes its data with it. */
    private void reactivateForHandover() throws Exception {
        if (member.isClusterActive() || member.countStaying() == 0) {
            return;
        }
        Time.within(20, () -> {
            // The other deleted members try the same, and only one change can hold the cluster's lock.
            while (!member.isClusterActive()) {
                try {
                    member.activateCluster();
                } catch (HazelcastException | IllegalStateException refused) {
                    member.sleep(500);
                }
            }
            return null;
        });
    }

    @Override
    public void clientConnected(Client client) {
        instruct(client.getLabels());
    }

    synchronized void instruct(Collection<String> labels) {
        for (String label : labels) {
            if (label.matches(HANDOVER_LABEL + "\\d{1,15}")) {
                handoverAt = member.millis() + Long.parseLong(label.substring(HANDOVER_LABEL.length()));
            }
        }
        for (Instruction each : Instruction.values()) {
            if (labels.contains(LABEL_PREFIX + each.name().toLowerCase(Locale.ROOT))) {
                instruction = each;
                instructedAt = member.millis();
                notifyAll();
            }
        }
    }

    @Override
    public void clientDisconnected(Client client) {
        // An instruction outlasts its connection.
    }
}
