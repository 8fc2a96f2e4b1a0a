package jetagent;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.spi.impl.AllowedDuringPassiveState;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.operationservice.Operation;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Finds out whether this member is the only one to leave. It then needs no operator, which may be down, and which does
 * not see a SIGTERM that comes without the deletion of the pod.
 */
final class OtherMembers implements MembershipListener {
    private static final long RECENT_MILLIS = 60_000;

    private final HazelcastInstance member;
    private volatile Long removedAt;

    OtherMembers(HazelcastInstance member) {
        this.member = member;
        member.getCluster().addMembershipListener(this);
    }

    boolean areStaying() {
        Long lastRemoval = removedAt;
        if (lastRemoval != null && Termination.millis() - lastRemoval < RECENT_MILLIS) {
            return false;
        }
        Set<Member> members = member.getCluster().getMembers();
        return members.size() > 1 && members.stream().allMatch(each -> each.localMember() || isStaying(each));
    }

    boolean isAnyStaying() {
        return member.getCluster().getMembers().stream().anyMatch(each -> !each.localMember() && isStaying(each));
    }

    private boolean isStaying(Member other) {
        NodeEngine engine = ((HazelcastInstanceProxy) member).getOriginal().node.nodeEngine;
        Future<Boolean> answer =
                engine.getOperationService().invokeOnTarget(null, new HasSigterm(), other.getAddress());
        try {
            return !answer.get(1, TimeUnit.SECONDS);
        } catch (ExecutionException olderAgent) {
            return member.getCluster().getMembers().contains(other);
        } catch (InterruptedException | TimeoutException noAnswer) {
            return false;
        }
    }

    @Override
    public void memberAdded(MembershipEvent event) {
        removedAt = null;
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        removedAt = Termination.millis();
    }

    /** Members of different operator versions exchange this class by its name, so the name must not change. */
    static final class HasSigterm extends Operation implements AllowedDuringPassiveState {
        @Override
        public Object getResponse() {
            return Agent.hasSigterm();
        }
    }
}
