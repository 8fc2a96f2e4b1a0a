package jetagent.results;

import com.hazelcast.jet.core.Processor;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reports which topics one processor of a source reads. It neither waits for the cluster nor fails the job. */
final class KafkaProgress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final KafkaSource source;
    private final KafkaTopicIds topicIds;
    private final Processor.Context context;
    private CompletableFuture<?> lastReport = CompletableFuture.completedFuture(null);
    private Set<String> reportedTopics = new HashSet<>();
    private long dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);

    KafkaProgress(KafkaSource source, KafkaTopicIds topicIds, Processor.Context context) {
        this.source = source;
        this.topicIds = topicIds;
        this.context = context;
    }

    void reportIfDue() {
        if (System.nanoTime() - dueNanos >= 0 && lastReport.isDone()) {
            dueNanos = System.nanoTime() + INTERVAL_NANOS;
            report();
        }
    }

    void report() {
        try {
            reportedTopics = reportIfChanged("topicIds", reportedTopics, describeTopics());
        } catch (RuntimeException failure) {
            context.logger().fine("The progress of this source is not reported.", failure);
        }
    }

    private Set<String> describeTopics() {
        Set<String> lines = new HashSet<>();
        for (Object partition : source.partitions()) {
            String topic = source.topicOf(partition);
            long id = topicIds.current(topic);
            if (id != KafkaTopicIds.UNKNOWN) {
                lines.add(topic + " " + id);
            }
        }
        return lines;
    }

    private Set<String> reportIfChanged(String section, Set<String> reported, Set<String> lines) {
        if (!lines.isEmpty() && (!lines.equals(reported) || lastReport.isCompletedExceptionally())) {
            lastReport = lastReport.handleAsync((result, failure) -> {
                KafkaReport.replace(context, section, lines);
                return null;
            });
        }
        return lines;
    }
}
