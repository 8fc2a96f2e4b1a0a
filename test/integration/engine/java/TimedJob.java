import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.test.TestSources;

/** A job with little load and a timeout of an hour, which keeps writing its name to the map {@code ticks}. */
final class TimedJob {
    private TimedJob() {
    }

    static String submit(JetInstance jet, String name, String isProtected, String autoScaling) throws ReflectiveOperationException {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.itemStream(2)).withoutTimestamps().writeTo(Sinks.map("ticks", item -> name, item -> item.sequence()));
        JobConfig config = new JobConfig()
                .setName(name)
                .setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
                .setSplitBrainProtection(Boolean.parseBoolean(isProtected))
                .setAutoScaling(Boolean.parseBoolean(autoScaling));
        // This file is also compiled for Jet 4, which has no timeouts.
        JobConfig.class.getMethod("setTimeoutMillis", long.class).invoke(config, 3_600_000L);
        return jet.newJob(pipeline, config).getIdString();
    }
}
