import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.test.TestSources;

/** A job with the engine's default settings that reads a replicated map on every member, and fails if the entry is missing. */
final class ReplicatedLookup {
    private ReplicatedLookup() {
    }

    static String submit(JetInstance jet) {
        jet.getReplicatedMap("rates").put("EUR", 1);
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.itemStream(100))
                .withoutTimestamps()
                .rebalance()
                .<String, Integer, Long>mapUsingReplicatedMap("rates", item -> "EUR", (item, rate) -> item.sequence() * rate)
                .writeTo(Sinks.noop());
        return jet.newJob(pipeline).getIdString();
    }
}
