import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sink;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.test.TestSources;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;

import java.util.concurrent.Semaphore;

/** In a cluster with one partition, {@code hold} keeps a member from confirming backups until {@code release}. {@code sinks} starts a job for each sink. */
final class LateBackups implements PartitionSpecificRunnable {

    private static final Semaphore RELEASED = new Semaphore(0);

    static String answer(JetInstance jet, String command) {
        switch (command) {
            case "owner":
                return jet.getHazelcastInstance().getPartitionService().getPartition(0).getOwner().getAddress().getHost();
            case "hold":
                ((HazelcastInstanceImpl) jet.getHazelcastInstance()).node.getNodeEngine().getOperationService().execute(new LateBackups());
                return "held";
            case "release":
                RELEASED.release();
                return "released";
            case "sinks":
                submit(jet, "map", Sinks.map("map", number -> number, number -> number));
                submit(jet, "merging", Sinks.<Long, Long, Long>mapWithMerging("merging", number -> number, number -> number, Long::sum));
                submit(jet, "processor", Sinks.<Long, Long, Long, Long>mapWithEntryProcessor("processor", number -> number, number -> entry -> entry.setValue(number)));
                submit(jet, "list", Sinks.list("list"));
                return "submitted";
            default:
                throw new IllegalArgumentException(command);
        }
    }

    private static void submit(JetInstance jet, String name, Sink<Long> sink) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.itemStream(5, (time, number) -> number)).withoutTimestamps().writeTo(sink);
        jet.newJob(pipeline, new JobConfig().setName(name).setProcessingGuarantee(ProcessingGuarantee.AT_LEAST_ONCE).setSnapshotIntervalMillis(2_000));
    }

    @Override
    public int getPartitionId() {
        return 0;
    }

    @Override
    public void run() {
        RELEASED.acquireUninterruptibly();
    }
}
