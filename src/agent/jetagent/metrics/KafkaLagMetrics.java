package jetagent.metrics;

import static jetagent.common.Fields.field;

import com.hazelcast.internal.metrics.DynamicMetricsProvider;
import com.hazelcast.internal.metrics.MetricDescriptor;
import com.hazelcast.internal.metrics.MetricsCollectionContext;
import com.hazelcast.internal.metrics.ProbeLevel;
import com.hazelcast.internal.metrics.ProbeUnit;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.execution.ExecutionContext;
import com.hazelcast.jet.impl.execution.ProcessorTasklet;
import com.hazelcast.jet.impl.processor.ProcessorWrapper;
import com.hazelcast.spi.impl.NodeEngineImpl;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jetagent.common.Duty;

/** Finds the Kafka sources of the running jobs, and adds their lag to the metrics of those jobs. */
final class KafkaLagMetrics implements DynamicMetricsProvider {
    /** The registry holds its providers weakly. */
    private static KafkaLagMetrics instance;

    private final Object jet;
    /** By execution ID. */
    private Map<Long, Collection<KafkaSourceLag>> sources = new HashMap<>();

    private boolean isUnsupported;

    private KafkaLagMetrics(Object jet) {
        this.jet = jet;
    }

    static void register(NodeEngineImpl engine) {
        try {
            if (Duty.KAFKA_LAG.isEnabledOrThrow()) {
                instance = new KafkaLagMetrics(engine.getService("hz:impl:jetService"));
                engine.getMetricsRegistry().registerDynamicMetricsProvider(instance);
            }
        } catch (UnsupportedOperationException untested) {
            System.out.println("The lag of Kafka sources is not measured, because of " + untested);
        }
    }

    @Override
    public synchronized void provideDynamicMetrics(MetricDescriptor root, MetricsCollectionContext context) {
        if (isUnsupported) {
            return;
        }
        try {
            findExecutions();
        } catch (ReflectiveOperationException | LinkageError failure) {
            isUnsupported = true;
            System.out.println("The lag of Kafka sources is not measured, because of " + failure);
        }
        sources.values().forEach(ofJob -> ofJob.forEach(source -> publish(source, root, context)));
    }

    private void findExecutions() throws ReflectiveOperationException {
        Map<Long, Collection<KafkaSourceLag>> running = new HashMap<>();
        for (Object each : ((Map<?, ?>) field(field(jet, "jobExecutionService"), "executionContexts")).values()) {
            ExecutionContext execution = (ExecutionContext) each;
            // The future exists once all tasklets do.
            if (field(execution, "executionFuture") != null) {
                Collection<KafkaSourceLag> known = sources.get(execution.executionId());
                running.put(execution.executionId(), known == null ? startMeasuring(execution) : known);
            }
        }
        sources = running;
    }

    private static Collection<KafkaSourceLag> startMeasuring(ExecutionContext execution)
            throws ReflectiveOperationException {
        Map<String, KafkaSourceLag> byVertex = new HashMap<>();
        for (Object tasklet : (List<?>) field(execution, "tasklets")) {
            Object processor = tasklet instanceof ProcessorTasklet ? field(tasklet, "processor") : tasklet;
            // A stage such as peek() wraps the source's processor.
            while (processor instanceof ProcessorWrapper) processor = field(processor, "wrapped");
            // The job's JAR may contain the connector, even under another package name.
            if (processor.getClass().getName().endsWith(".StreamKafkaP")
                    && field(processor, "kafkaConsumerFn", null) != null) {
                Processor.Context context = (Processor.Context) field(tasklet, "context");
                byVertex.computeIfAbsent(context.vertexName(), name -> new KafkaSourceLag(execution, context))
                        .add(processor);
            }
        }
        byVertex.values().forEach(KafkaSourceLag::start);
        return byVertex.values();
    }

    private static void publish(KafkaSourceLag source, MetricDescriptor root, MetricsCollectionContext context) {
        Long records = source.records();
        if (records == null) {
            return;
        }
        // The member's total goes with one of its processors.
        MetricDescriptor descriptor = root.copy()
                .withTag("job", Util.idToString(source.context.jobId()))
                .withTag("exec", Util.idToString(source.context.executionId()))
                .withTag("vertex", source.context.vertexName())
                .withTag("proc", String.valueOf(source.context.globalProcessorIndex()));
        context.collect(descriptor, "kafkaLag", ProbeLevel.MANDATORY, ProbeUnit.COUNT, records.longValue());
    }
}
