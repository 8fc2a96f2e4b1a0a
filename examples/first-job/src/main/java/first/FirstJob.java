package first;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.test.TestSources;

import static com.hazelcast.jet.Util.entry;

/**
 * Counts a stream of ten events per second. The count is the job's state. Because it is stored in snapshots, it survives
 * upgrades of the job, member failures, scaling, and a stop and start of the cluster. The optional argument is a label for
 * the log lines.
 */
public final class FirstJob {

    private FirstJob() {
    }

    public static void main(String[] args) {
        String label = args.length > 0 ? args[0] : "v1";
        // The order matters, because an older count must not overwrite a newer one in the map.
        Pipeline pipeline = Pipeline.create().setPreserveOrder(true);
        StreamStage<Long> count = pipeline
                .readFrom(TestSources.itemStream(10))
                .withoutTimestamps()
                .setName("events")
                .rollingAggregate(AggregateOperations.counting())
                // An upgrade assigns state to stages by name, so this name must never change.
                .setName("count")
                .filter(number -> number % 10 == 0);
        // Log the count on one of the members.
        count.map(number -> label + " counted " + number + " events").writeTo(Sinks.logger());
        // Publish the count in a map, where clients can read it.
        count.map(number -> entry("events", number)).writeTo(Sinks.map("counts"));

        // A JetJob is exactly-once without any of this. hz-cli and a local run have the engine's defaults, which keep no state.
        JobConfig config = new JobConfig()
                .setName("first-job")
                .setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
                .setSnapshotIntervalMillis(1_000)
                // Run only where a majority of the members is connected.
                .setSplitBrainProtection(true)
                // After an exception, suspend the job and keep its state.
                .setSuspendOnFailure(true);
        // The bootstrapped instance is provided by the JetJob's preparation pod, or by hz-cli.
        Hazelcast.bootstrappedInstance().getJet().newJobIfAbsent(pipeline, config);
    }
}
