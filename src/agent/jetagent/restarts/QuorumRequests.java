package jetagent.restarts;

import com.hazelcast.client.Client;
import com.hazelcast.client.ClientListener;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.logging.ILogger;
import jetagent.common.Duty;
import jetagent.engine.CoordinatedJob;
import jetagent.engine.MemberInternals;

/**
 * Lowers the quorum of protected jobs after a scale-down, for which the engine's own means need a restart. It acts only
 * on the operator's request, because a member cannot tell a removed member from one on the other side of a split.
 */
public final class QuorumRequests implements ClientListener {
    /** The value is the number of data members that exist. */
    private static final String LABEL = "jet-operator.io/lower-quorums-for=";
    /** Tells the operator that this agent understands the label. */
    private static final String PROPERTY = "jetoperator.quorums";

    private final HazelcastInstance member;

    private QuorumRequests(HazelcastInstance member) {
        this.member = member;
    }

    public static void register(HazelcastInstance member) {
        if (Duty.LOWER_QUORUMS.isEnabled()) {
            member.getClientService().addClientListener(new QuorumRequests(member));
            System.setProperty(PROPERTY, "adjustable");
        }
    }

    @Override
    public void clientConnected(Client client) {
        if (client.getLabels().stream().noneMatch(label -> label.startsWith(LABEL))) {
            return;
        }
        MemberInternals internals = new MemberInternals(member);
        int present = (int) internals.countDataMembers();
        if (internals.isMaster() && client.getLabels().contains(LABEL + present)) {
            lowerTo(present / 2 + 1);
        }
    }

    private void lowerTo(int quorum) {
        ILogger logger = member.getLoggingService().getLogger(QuorumRequests.class);
        try {
            logger.info("Lowering the quorum of protected jobs to " + quorum + ".");
            for (CoordinatedJob job : CoordinatedJob.listIn(member)) {
                job.lowerQuorum(quorum);
            }
        } catch (ReflectiveOperationException | RuntimeException failure) {
            logger.warning("Jobs need a restart to lower their quorum.", failure);
        }
    }

    @Override
    public void clientDisconnected(Client client) {
        // A request is complete when its connection opens.
    }
}
