package jetlauncher.program;

import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.hazelcast.jet.core.DAG;
import com.hazelcast.jet.core.processor.Processors;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.test.TestSources;
import org.junit.jupiter.api.Test;

class JobInputTest {
    private final Pipeline pipeline = Pipeline.create();

    @Test
    void aJournalIsAStream() throws Exception {
        readJournal();
        assertInput(JobInput.STREAM, JobInput.STREAM);
    }

    @Test
    void onlyAPipelineShowsHowItUsesABatchSourceAmongStreams() throws Exception {
        readJournal();
        pipeline.readFrom(Sources.map("table")).writeTo(Sinks.noop());
        assertInput(JobInput.STREAM, JobInput.UNKNOWN);
    }

    @Test
    void knowsTheBatchSourcesOfTheEngine() throws Exception {
        pipeline.readFrom(Sources.map("table")).writeTo(Sinks.noop());
        pipeline.readFrom(Sources.list("list")).writeTo(Sinks.noop());
        pipeline.readFrom(Sources.files("in")).writeTo(Sinks.noop());
        pipeline.readFrom(TestSources.items(1)).writeTo(Sinks.noop());
        assertInput(JobInput.BATCH, JobInput.BATCH);
    }

    @Test
    void namesASourceThatMayBeEither() throws Exception {
        DAG dag = new DAG();
        dag.newVertex("own", Processors.noopP());
        assertEquals(JobInput.UNKNOWN, JobInput.of(dag));
        assertEquals("own", JobInput.undecidedGuarantee(dag).stage);
    }

    private void readJournal() {
        pipeline.readFrom(Sources.mapJournal("events", START_FROM_OLDEST))
                .withoutTimestamps()
                .writeTo(Sinks.noop());
    }

    private void assertInput(JobInput ofPipeline, JobInput ofDag) throws Exception {
        assertEquals(ofPipeline, JobInput.of(pipeline));
        assertEquals(ofDag, JobInput.of(pipeline.toDag()));
    }
}
