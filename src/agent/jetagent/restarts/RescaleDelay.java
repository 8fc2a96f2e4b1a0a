package jetagent.restarts;

import com.hazelcast.client.Client;
import com.hazelcast.client.ClientListener;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import jetagent.common.Duty;
import jetagent.common.Time;
import jetagent.engine.MemberInternals;

/**
 * Raises {@code scale-up-delay-millis} until the members that are leaving have been replaced, when the operator announces that more will follow.
 * Their leave restarts the jobs anyway. If it never comes, jobs only begin to use the new member later.
 */
public final class RescaleDelay extends MembershipAdapter implements ClientListener {
    private static final String LABEL = "jet-operator.io/postpone-rescale";
    private static final long POSTPONED_MILLIS = 300_000;
    /** An announcement that is older belongs to a change that has been given up. */
    private static final long EXPIRY_MILLIS = 900_000;

    private final HazelcastInstance member;
    private final Object jetConfig;
    private final long configuredMillis;
    private volatile int announcedSize;
    private volatile long announcedAt;

    private RescaleDelay(HazelcastInstance member) throws ReflectiveOperationException {
        this.member = member;
        this.jetConfig = Config.class.getMethod("getJetConfig").invoke(member.getConfig());
        this.configuredMillis =
                (Long) jetConfig.getClass().getMethod("getScaleUpDelayMillis").invoke(jetConfig);
    }

    public static void register(HazelcastInstance member) {
        if (!Duty.POSTPONE_RESCALE.isEnabled()) {
            return;
        }
        try {
            RescaleDelay delay = new RescaleDelay(member);
            member.getCluster().addMembershipListener(delay);
            member.getClientService().addClientListener(delay);
        } catch (ReflectiveOperationException unsupported) {
            System.out.println("Jobs will restart after each join, because of " + unsupported);
        }
    }

    @Override
    public void clientConnected(Client client) {
        if (client.getLabels().contains(LABEL)) {
            announcedSize = member.getCluster().getMembers().size();
            announcedAt = Time.millis();
            set(Math.max(configuredMillis, POSTPONED_MILLIS));
        }
    }

    @Override
    public void clientDisconnected(Client client) {
        // The announcement outlasts its connection.
    }

    /** Jet learns of the join on another thread, and reads the delay then. */
    @Override
    public void memberAdded(MembershipEvent event) {
        if (event.getMembers().size() >= announcedSize || Time.millis() - announcedAt > EXPIRY_MILLIS) {
            new MemberInternals(member).runInOneSecond(() -> set(configuredMillis));
        }
    }

    private void set(long millis) {
        try {
            jetConfig.getClass().getMethod("setScaleUpDelayMillis", long.class).invoke(jetConfig, millis);
        } catch (ReflectiveOperationException failure) {
            member.getLoggingService()
                    .getLogger(RescaleDelay.class)
                    .warning("The delay before jobs use a new member cannot be set.", failure);
        }
    }
}
