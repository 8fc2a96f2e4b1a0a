package jetagent.engine;

import static jetagent.common.Fields.field;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.execution.ExecutionContext;
import com.hazelcast.jet.impl.execution.ProcessorTasklet;
import com.hazelcast.jet.impl.processor.ProcessorWrapper;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/** The part of one run of a job that is in this member. It keeps the job's classes loaded. */
public final class JobExecution {
    private final ExecutionContext execution;

    private JobExecution(ExecutionContext execution) {
        this.execution = execution;
    }

    public static List<JobExecution> listIn(HazelcastInstance member) throws ReflectiveOperationException {
        Object service = field(MemberInternals.jetServiceOf(member), "jobExecutionService");
        List<JobExecution> executions = new ArrayList<>();
        for (Object each : ((Map<?, ?>) field(service, "executionContexts")).values()) {
            executions.add(new JobExecution((ExecutionContext) each));
        }
        return executions;
    }

    public long jobId() {
        return execution.jobId();
    }

    /** Returns null for a job without a name. */
    public String jobName() {
        return execution.jobName();
    }

    public long executionId() {
        return execution.executionId();
    }

    /** Whether all processors exist. The methods below require that. */
    public boolean hasBegun() throws ReflectiveOperationException {
        return field(execution, "executionFuture") != null;
    }

    public boolean isDone() throws ReflectiveOperationException {
        return ((Future<?>) field(execution, "executionFuture")).isDone();
    }

    /** Returns the processors in the engine's order, without the wrappers that a stage such as peek() adds. */
    public Map<Processor.Context, Object> processors() throws ReflectiveOperationException {
        Map<Processor.Context, Object> processors = new LinkedHashMap<>();
        for (Object tasklet : (List<?>) field(execution, "tasklets")) {
            if (tasklet instanceof ProcessorTasklet) {
                Object processor = field(tasklet, "processor");
                while (processor instanceof ProcessorWrapper) {
                    processor = field(processor, "wrapped");
                }
                processors.put((Processor.Context) field(tasklet, "context"), processor);
            }
        }
        return processors;
    }
}
