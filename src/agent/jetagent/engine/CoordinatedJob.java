package jetagent.engine;

import static jetagent.common.Fields.field;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.cluster.MemberInfo;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.impl.JobExecutionRecord;
import com.hazelcast.jet.impl.MasterContext;
import com.hazelcast.jet.impl.MasterJobContext;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** A job as its master knows it, across all of its executions. */
public final class CoordinatedJob {
    private final MasterContext context;

    private CoordinatedJob(MasterContext context) {
        this.context = context;
    }

    public static List<CoordinatedJob> listIn(HazelcastInstance master) throws ReflectiveOperationException {
        Object coordinator = field(MemberInternals.jetServiceOf(master), "jobCoordinationService");
        List<CoordinatedJob> jobs = new ArrayList<>();
        for (Object each : ((Map<?, ?>) field(coordinator, "masterContexts")).values()) {
            jobs.add(new CoordinatedJob((MasterContext) each));
        }
        return jobs;
    }

    public long id() {
        return context.jobId();
    }

    /** Unlike the status that clients see, this stays RUNNING during a final snapshot. */
    public JobStatus status() {
        return context.jobStatus();
    }

    /** Returns 0 for a job without split-brain protection. */
    public int quorum() throws ReflectiveOperationException {
        return record().getQuorumSize();
    }

    /**
     * The engine can only raise a quorum or reset it to 0, which would leave the job unprotected for a moment. Its own update
     * follows here, which stores the record, and raises the quorum again if a member has joined meanwhile.
     */
    public void lowerQuorum(int quorum) throws ReflectiveOperationException {
        AtomicInteger size = (AtomicInteger) field(record(), "quorumSize");
        Object coordinator = field(context, "coordinationService");
        Method majority = method(coordinator.getClass(), "getQuorumSize");
        Method update = method(MasterContext.class, "updateQuorumSize", int.class);
        Callable<Object> lower = () -> size.getAndAccumulate(quorum, Math::min) > quorum
                ? update.invoke(context, majority.invoke(coordinator))
                : null;
        method(coordinator.getClass(), "submitToCoordinatorThread", Callable.class)
                .invoke(coordinator, lower);
    }

    /** Whether one of the members takes part in the latest execution, which may have ended. */
    public boolean usesAnyOf(Set<Member> members) throws ReflectiveOperationException {
        Set<UUID> uuids = members.stream().map(Member::getUuid).collect(Collectors.toSet());
        Map<?, ?> plans = (Map<?, ?>) field(context, "executionPlanMap");
        return plans != null && plans.keySet().stream().anyMatch(each -> uuids.contains(((MemberInfo) each).getUuid()));
    }

    /** Makes the request that a member's shutdown makes for each of its jobs, but does not block the next start. */
    public void restart() throws ReflectiveOperationException {
        method(MasterJobContext.class, "gracefullyTerminateOrCancel").invoke(field(context, "jobContext"));
    }

    private JobExecutionRecord record() throws ReflectiveOperationException {
        return (JobExecutionRecord) field(context, "jobExecutionRecord");
    }

    private static Method method(Class<?> owner, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = owner.getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
