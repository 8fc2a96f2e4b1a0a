package jetagent.leaving;

import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.version.Version;
import java.util.List;
import java.util.concurrent.ExecutionException;
import jetagent.common.Time;
import jetagent.engine.MemberInternals;

/** The member that runs in this JVM. */
final class LocalMember implements LeavingMember {
    private final HazelcastInstance member;
    private final MemberInternals internals;
    private final Peers peers;

    LocalMember(HazelcastInstance member) {
        this.member = member;
        this.internals = new MemberInternals(member);
        this.peers = new Peers(member);
    }

    @Override
    public long millis() {
        return Time.millis();
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }

    @Override
    public boolean isRunning() {
        return member.getLifecycleService().isRunning();
    }

    @Override
    public boolean isLite() {
        return member.getCluster().getLocalMember().isLiteMember();
    }

    @Override
    public Version clusterVersion() {
        return member.getCluster().getClusterVersion();
    }

    @Override
    public boolean isClusterActive() {
        return member.getCluster().getClusterState() == ClusterState.ACTIVE;
    }

    @Override
    public void activateCluster() {
        member.getCluster().changeClusterState(ClusterState.ACTIVE);
    }

    @Override
    public boolean isClusterSafe() {
        return member.getPartitionService().isClusterSafe();
    }

    @Override
    public long countDataMembers() {
        return internals.countDataMembers();
    }

    @Override
    public int countStaying() throws InterruptedException {
        return peers.countStaying();
    }

    @Override
    public int countSignaled() {
        return peers.countSignaled();
    }

    @Override
    public double heapShareOn(int staying) {
        return peers.heapShareOn(staying);
    }

    @Override
    public List<Job> jobs() throws ReflectiveOperationException {
        return internals.jobs();
    }

    @Override
    public boolean hasQuorum(Job job) {
        return internals.hasQuorum(job, countDataMembers());
    }

    @Override
    public boolean migratePartitions() throws ReflectiveOperationException {
        return internals.migratePartitions();
    }

    @Override
    public boolean isReleasedByMaster() throws ExecutionException, InterruptedException {
        return internals.askMasterForRelease().get();
    }
}
