package jetlauncher.program;

import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.pipeline.WindowDefinition.session;
import static com.hazelcast.jet.pipeline.WindowDefinition.sliding;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.BatchStage;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.StreamStage;
import org.junit.jupiter.api.Test;

/** test/integration/kafka/start-from.test.ts covers Kafka sources and SQL. */
class StartRisksTest {
    private final Pipeline pipeline = Pipeline.create();

    @Test
    void namesEachWindowOnceAndTheStreamsThatKnowNoTime() {
        StreamStage<String> lines = pipeline.readFrom(Sources.socket("localhost", 1))
                .withIngestionTimestamps()
                .setName("lines");
        lines.groupingKey(line -> line)
                .window(sliding(2, 1))
                .aggregate(counting())
                .setName("sliding")
                .writeTo(Sinks.noop());
        lines.window(session(1)).aggregate(counting()).setName("session").writeTo(Sinks.noop());
        assertEquals(
                "lines SourceWithoutTime, session PartialWindows, sliding PartialWindows",
                risks(ProcessingGuarantee.EXACTLY_ONCE));
    }

    @Test
    void namesTheSinksThatCanDisturbTheOriginal() {
        BatchStage<Object> items = pipeline.readFrom(Sources.list("in"));
        items.writeTo(Sinks.files("out")).setName("files");
        items.writeTo(Sinks.jdbc("INSERT", "jdbc:none", (statement, item) -> {}))
                .setName("table");
        items.writeTo(Sinks.list("out"));
        assertEquals("files SharedOutput, table SharedOutput", risks(ProcessingGuarantee.EXACTLY_ONCE));
        assertEquals("files SharedOutput", risks(ProcessingGuarantee.AT_LEAST_ONCE));
    }

    private String risks(ProcessingGuarantee guarantee) {
        return StartRisks.of(pipeline.toDag(), guarantee).stream()
                .map(risk -> risk.stage + " " + risk.kind)
                .sorted()
                .collect(joining(", "));
    }
}
