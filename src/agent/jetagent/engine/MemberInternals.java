package jetagent.engine;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.executor.LocalExecutorStats;
import com.hazelcast.executor.impl.DistributedExecutorService;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.OutOfMemoryErrorDispatcher;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.impl.JobExecutionRecord;
import com.hazelcast.jet.impl.JobRepository;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.NodeEngineImpl;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import jetagent.OtherMembers;
import jetagent.common.EngineVersion;
import jetagent.common.Fields;

/** The calls to a member that the public API lacks. Those that differ between Jet 4 and Hazelcast 5 use reflection. */
public final class MemberInternals {
    private final HazelcastInstance member;

    public MemberInternals(HazelcastInstance member) {
        this.member = member;
    }

    /** The proxy that the public API returns rejects all calls after a shutdown, when listeners can still run. */
    public static HazelcastInstance withoutProxy(HazelcastInstance member) {
        return member instanceof HazelcastInstanceProxy ? ((HazelcastInstanceProxy) member).getOriginal() : member;
    }

    public static NodeEngineImpl engineOf(HazelcastInstance member) {
        return ((HazelcastInstanceImpl) withoutProxy(member)).node.nodeEngine;
    }

    /** The class of this service has another name in Jet 4. */
    static Object jetServiceOf(HazelcastInstance member) {
        return engineOf(member).getService("hz:impl:jetService");
    }

    public static int countOutOfMemoryErrors() {
        return OutOfMemoryErrorDispatcher.getOutOfMemoryErrorCount();
    }

    public boolean isMaster() {
        return engineOf(member).getClusterService().isMaster();
    }

    public long countDataMembers() {
        return member.getCluster().getMembers().stream()
                .filter(each -> !each.isLiteMember())
                .count();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The engine logs a failure, and cancels its timers when it ends.
    public void runInOneSecond(Runnable task) {
        engineOf(member).getExecutionService().schedule(task, 1, TimeUnit.SECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    public void runEverySecond(Runnable task) {
        engineOf(member).getExecutionService().scheduleWithRepetition(task, 1, 1, TimeUnit.SECONDS);
    }

    /** This works in every cluster state. The future fails if the other member's agent does not know the question. */
    public Future<Boolean> askForSigterm(Member other) {
        NodeEngine engine = engineOf(member);
        return engine.getOperationService().invokeOnTarget(null, new OtherMembers.HasSigterm(), other.getAddress());
    }

    /** The future fails if the master leaves, or if its agent does not know the request. */
    public Future<Boolean> askMasterForRelease() {
        NodeEngine engine = engineOf(member);
        return engine.getOperationService()
                .invokeOnTarget(null, new OtherMembers.MayShutDown(), engine.getMasterAddress());
    }

    /** Only the master knows about all migrations. */
    public boolean isMigrating() {
        return engineOf(member).getPartitionService().hasOnGoingMigrationLocal();
    }

    /**
     * Performs only the first half of a demotion. The second would make this a lite member, which has no replicated maps
     * and therefore fails the jobs that read one.
     */
    public boolean migratePartitions() throws ReflectiveOperationException {
        Object partitions = engineOf(member).getNode().getPartitionService();
        Method onDemote = partitions.getClass().getMethod("onDemote", long.class, TimeUnit.class);
        return (Boolean) onDemote.invoke(partitions, 1L, TimeUnit.DAYS);
    }

    /** Returns all jobs except the light ones, which never restart. */
    public List<Job> jobs() throws ReflectiveOperationException {
        boolean isJet4 = EngineVersion.isJet4();
        Object owner = isJet4 ? jetServiceOf(member) : member;
        Method getJet =
                isJet4 ? owner.getClass().getMethod("getJetInstance") : HazelcastInstance.class.getMethod("getJet");
        List<Job> jobs = new ArrayList<>();
        for (Object job : (List<?>) getJet.getReturnType().getMethod("getJobs").invoke(getJet.invoke(owner))) {
            if (isJet4 || !(Boolean) Job.class.getMethod("isLightJob").invoke(job)) {
                jobs.add((Job) job);
            }
        }
        return jobs;
    }

    /** Returns the names of the plain executors whose statistics show waiting or running tasks. */
    public List<String> busyExecutors() {
        DistributedExecutorService executors = engineOf(member).getService(DistributedExecutorService.SERVICE_NAME);
        Map<String, ? extends LocalExecutorStats> statistics = executors.getStats();
        List<String> names = new ArrayList<>();
        statistics.forEach((name, tasks) -> {
            long submitted = tasks.getPendingTaskCount() + tasks.getStartedTaskCount();
            if (submitted > tasks.getCompletedTaskCount() + tasks.getCancelledTaskCount()) {
                names.add(name);
            }
        });
        return names;
    }

    public boolean hasQuorum(Job job, long dataMembers) {
        Object record =
                member.getMap(JobRepository.JOB_EXECUTION_RECORDS_MAP_NAME).get(job.getId());
        return record != null && ((JobExecutionRecord) record).getQuorumSize() <= dataMembers;
    }

    /** Makes the shutdown of Jet 4 believe that the master has already stopped this member's jobs. */
    @SuppressWarnings("unchecked")
    public void skipJobShutdown() throws ReflectiveOperationException {
        AtomicReference<Object> answer = (AtomicReference<Object>) Fields.field(jetServiceOf(member), "shutdownFuture");
        answer.compareAndSet(null, CompletableFuture.completedFuture(null));
    }
}
