package jetagent.patching;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.RestartableException;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.JobExecutionRecord;
import com.hazelcast.jet.impl.JobRepository;
import com.hazelcast.map.IMap;
import java.util.function.Function;

/** A map in which a processor keeps what must outlast its execution, and has no place in a snapshot. */
public final class JobNotes<V> {
    private final Processor.Context context;
    private final String name;

    private JobNotes(Processor.Context context, String name) {
        this.context = context;
        this.name = name;
    }

    public static <V> JobNotes<V> named(Processor.Context context, String name) {
        return new JobNotes<>(context, name);
    }

    /** The engine deletes this map with the job, and a stop saves it. */
    public static <V> JobNotes<V> ofJob(Processor.Context context) {
        return new JobNotes<>(context, JobRepository.RESOURCES_MAP_NAME_PREFIX + Util.idToString(context.jobId()));
    }

    /** This map outlasts the job, but no backup has it. */
    public static <V> JobNotes<V> ofCluster(Processor.Context context) {
        return new JobNotes<>(context, "__jet.operator.staging");
    }

    /** Returns the stamp that the operator keeps for the JetJob. It is empty for a job without one. */
    public static JsonObject readStamp(Processor.Context context) {
        String name = context.jobConfig().getName();
        String stamp = name == null
                ? null
                : JobNotes.<String>named(context, "__jet.operator.jobs").use(map -> map.get("job:" + name));
        return stamp == null ? Json.object() : Json.parse(stamp).asObject();
    }

    /** Returns the ID of the job's own snapshot that an execution starts from, or -1 if the job has taken none. */
    public static long lastSnapshotId(Processor.Context context) {
        JobExecutionRecord record = JobNotes.<JobExecutionRecord>named(
                        context, JobRepository.JOB_EXECUTION_RECORDS_MAP_NAME)
                .use(map -> map.get(context.jobId()));
        return record == null ? -1 : Math.max(-1, record.snapshotId());
    }

    /** A cluster that takes no writes at the moment must not end the job, which would not need them without the agent. */
    public <T> T use(Function<IMap<Object, V>, T> operation) {
        try {
            return operation.apply(context.jetInstance().getHazelcastInstance().getMap(name));
        } catch (RuntimeException unavailable) {
            throw new RestartableException("The map " + name + " is not available.", unavailable);
        }
    }
}
