package jetagent.engine;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.IcmpFailureDetectorConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.cluster.impl.ClusterHeartbeatManager;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.MembershipManager;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.properties.ClusterProperty;
import java.lang.reflect.Method;
import java.util.Collection;
import jetagent.common.Duty;

/**
 * Only a heartbeat ends the suspicion that a member has failed, but the engine sends none to a suspect. Two members
 * that suspect each other therefore do so for good, and split when the master leaves. This sends the missing heartbeats.
 */
public final class Suspicions {
    private final ClusterServiceImpl cluster;
    private final Method getSuspectedMembers = MembershipManager.class.getDeclaredMethod("getSuspectedMembers");
    private final Method sendHeartbeat = ClusterHeartbeatManager.class.getDeclaredMethod("sendHeartbeat", Member.class);
    private final boolean heals;

    public Suspicions(HazelcastInstance member) throws ReflectiveOperationException {
        NodeEngineImpl engine = MemberInternals.engineOf(member);
        cluster = engine.getNode().getClusterService();
        heals = Duty.HEAL_SUSPICIONS.isEnabled() && !reliesOnLastingSuspicions(engine);
        getSuspectedMembers.setAccessible(true);
        sendHeartbeat.setAccessible(true);
    }

    /** With these settings, a suspicion could end and return again and again, and keep the master from acting on it. */
    private static boolean reliesOnLastingSuspicions(NodeEngineImpl engine) {
        IcmpFailureDetectorConfig pings = engine.getConfig().getNetworkConfig().getIcmpFailureDetectorConfig();
        int resolution = engine.getProperties()
                .getInteger(ClusterProperty.PARTIAL_MEMBER_DISCONNECTION_RESOLUTION_HEARTBEAT_COUNT);
        return resolution > 0 || (pings != null && pings.isEnabled() && pings.isParallelMode());
    }

    @SuppressWarnings("unchecked")
    public Collection<Member> list() throws ReflectiveOperationException {
        return (Collection<Member>) getSuspectedMembers.invoke(cluster.getMembershipManager());
    }

    /** A change of master is left to the engine, because its outcome depends on who suspects whom. */
    public void heal(Collection<Member> suspects) throws ReflectiveOperationException {
        boolean suspectsMaster =
                suspects.stream().anyMatch(each -> each.getAddress().equals(cluster.getMasterAddress()));
        if (!heals || !cluster.isJoined() || cluster.isMaster() || suspectsMaster) {
            return;
        }
        for (Member suspect : suspects) {
            sendHeartbeat.invoke(cluster.getClusterHeartbeatManager(), suspect);
        }
    }
}
