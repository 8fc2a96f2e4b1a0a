package jetlauncher.program;

import com.hazelcast.jet.core.DAG;
import com.hazelcast.jet.impl.pipeline.transform.StreamSourceTransform;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Tells a streaming job from a batch job. A pipeline declares that. In a DAG, only the engine's own sources are known, and
 * snapshots could repeat the items of a batch source among streams.
 */
public enum JobInput {
    STREAM,
    BATCH,
    UNKNOWN;

    private static final String STREAM_SOURCES =
            "Stream(EventJournal|Kafka|Files|Socket|Jms)P|stream(File|Socket)ProcessorFn|KafkaProcessors";
    static final String BATCH_SOURCES =
            "HazelcastReaders|Read(Files|Jdbc)P|read(List|Jdbc)ProcessorFn|TestSources.items";

    public static JobInput of(Object pipelineOrDag) throws IOException, ReflectiveOperationException {
        if (!(pipelineOrDag instanceof DAG)) {
            Map<?, ?> stages = (Map<?, ?>) StateShape.field(pipelineOrDag, "adjacencyMap");
            return stages.keySet().stream().anyMatch(StreamSourceTransform.class::isInstance) ? STREAM : BATCH;
        }
        List<Stage> sources = sources((DAG) pipelineOrDag);
        if (sources.stream().allMatch(source -> source.uses(BATCH_SOURCES))) return BATCH;
        return sources.stream().allMatch(source -> source.uses(STREAM_SOURCES)) ? STREAM : UNKNOWN;
    }

    /** Returns the question about a DAG whose input is unknown. */
    public static Risk undecidedGuarantee(DAG dag) throws IOException, ReflectiveOperationException {
        List<Stage> sources = sources(dag);
        sources.removeIf(source -> source.uses(STREAM_SOURCES));
        return new Risk(sources.get(0).name, "UndecidedGuarantee", "");
    }

    private static List<Stage> sources(DAG dag) throws IOException, ReflectiveOperationException {
        List<Stage> stages = Stage.allOf(dag);
        stages.removeIf(stage -> !dag.getInboundEdges(stage.name).isEmpty());
        return stages;
    }
}
