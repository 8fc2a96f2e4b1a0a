package jetagent.metrics;

import com.hazelcast.core.HazelcastInstance;
import jetagent.common.Duty;
import jetagent.engine.MemberMetrics;
import jetagent.engine.MemberMetrics.Unit;
import jetagent.kafka.KafkaLagMetrics;
import jetagent.results.JobClassesPatch;
import jetagent.results.ProcessorPatches;
import jetagent.results.SnapshotWriterPatch;

/** Tells the operator about the agent through the engine's own metrics, which need no further port. */
public final class AgentMetrics {
    static final String PREFIX = "jetOperator";
    /**
     * The operator asks for a stop and start below its minimum (src/jetcluster/core/model/pods/member-agents.ts).
     * Version 6 reads only committed records from Kafka. Version 7 starts a job from a time or a detached snapshot.
     */
    private static final long VERSION = 8;

    private AgentMetrics() {}

    /** The report has no version check, because it tells the operator what an untested engine lacks. */
    public static void register(HazelcastInstance member) {
        if (!Duty.REPORT.isEnabled()) {
            return;
        }
        CollectionRequests.register(member);
        MemberMetrics.register(member, AgentMetrics::provide);
        HeapMetrics.register(member);
        UnsavedDataMetrics.register(member);
        KafkaLagMetrics.register(member);
    }

    private static void provide(MemberMetrics root) {
        MemberMetrics own = root.withPrefix(PREFIX);
        own.publish("agentVersion", Unit.ENUM, VERSION);
        long patched = SnapshotWriterPatch.isInstalled() ? 1 : 0;
        own.publish("snapshotsPatched", Unit.BOOLEAN, patched);
        long separated = JobClassesPatch.isInstalled() ? 1 : 0;
        own.publish("jobClassesPatched", Unit.BOOLEAN, separated);
        own.publish("resultsPatched", Unit.BOOLEAN, ProcessorPatches.isComplete() ? 1 : 0);
    }
}
