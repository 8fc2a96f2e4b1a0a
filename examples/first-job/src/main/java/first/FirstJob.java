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
 * member failures, scaling, and a stop and start of the cluster.
 */
public final class FirstJob {

    private FirstJob() {
    }

    public static void main(String[] args) {
        Pipeline pipeline = Pipeline.create();
        StreamStage<Long> count = pipeline
                .readFrom(TestSources.itemStream(10))
                .withoutTimestamps()
                .rollingAggregate(AggregateOperations.counting())
                .filter(number -> number % 10 == 0);
        // Log the count on one of the members.
        count.map(number -> "counted " + number + " events").writeTo(Sinks.logger());
        // Publish the count in a map, where clients can read it.
        count.map(number -> entry("events", number)).writeTo(Sinks.map("counts"));

        JobConfig config = new JobConfig()
                .setName("first-job")
                .setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
                .setSnapshotIntervalMillis(1_000)
                // Run only where a majority of the members is connected.
                .setSplitBrainProtection(true)
                // After an exception, suspend the job and keep its state.
                .setSuspendOnFailure(true);
        // Submit to the cluster that hz-cli is connected to, unless the job is already running.
        Hazelcast.bootstrappedInstance().getJet().newJobIfAbsent(pipeline, config);
    }
}
