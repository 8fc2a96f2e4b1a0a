package jetlauncher.program;

import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;
import static com.hazelcast.jet.pipeline.WindowDefinition.session;
import static com.hazelcast.jet.pipeline.WindowDefinition.tumbling;
import static java.util.Arrays.asList;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.DAG;
import com.hazelcast.jet.core.processor.SinkProcessors;
import com.hazelcast.jet.pipeline.JoinClause;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.ServiceFactories;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.StreamSourceStage;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.test.TestSources;
import com.hazelcast.partition.PartitionAware;
import java.io.Serializable;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.XADataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** These tests run with the oldest engine. The integration test restart-risks runs the jobs on newer ones. */
class RestartRisksTest {
    private final Pipeline pipeline = Pipeline.create();
    private final JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE);

    @Test
    void namesAClassThatTheMembersHaveInAnotherVersion(@TempDir Path jar) throws Exception {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(Sources.list("in"))
                .map(item -> item)
                .filter(item -> true)
                .writeTo(Sinks.noop());
        Path own = Files.createDirectories(jar.resolve("jetlauncher/program")).resolve("RestartRisksTest.class");
        Files.copy(getClass().getResourceAsStream("RestartRisksTest.class"), own);
        ClassLoader program = new ProgramClassLoader(
                Collections.singletonList(jar.toUri().toURL()), getClass().getClassLoader(), System.class);
        assertEquals(
                0,
                RestartRisks.of(pipeline, new JobConfig(), program, map -> false)
                        .size());
        Files.write(own, new byte[1]);
        List<Risk> risks = RestartRisks.of(pipeline, new JobConfig(), program, map -> false);
        assertEquals(1, risks.size());
        assertEquals(getClass().getName(), risks.get(0).subject);
    }

    @Test
    void findsSourcesWithoutAPositionExceptTestSources() {
        pipeline.readFrom(Sources.fileWatcher("in")).withoutTimestamps().setName("files");
        pipeline.readFrom(Sources.socket("localhost", 1)).withoutTimestamps().setName("lines");
        pipeline.readFrom(SourceBuilder.stream("own", context -> 0)
                        .fillBufferFn((state, buffer) -> {})
                        .build())
                .withoutTimestamps();
        pipeline.readFrom(TestSources.itemStream(1))
                .withIngestionTimestamps()
                .window(tumbling(1))
                .aggregate(counting());
        assertRisks("files SourceWithoutReplay", "lines SourceWithoutReplay", "own SourceWithoutSnapshot");
        config.setProcessingGuarantee(ProcessingGuarantee.NONE);
        assertRisks();
    }

    @Test
    void findsABatchSourceOnlyIfItsItemsJoinAStream() {
        events().hashJoin(
                        pipeline.readFrom(Sources.<Long, Long>map("table")),
                        JoinClause.joinMapEntries(Map.Entry<Long, Long>::getKey),
                        (event, row) -> row)
                .writeTo(Sinks.noop());
        pipeline.readFrom(Sources.map("apart")).writeTo(Sinks.map("copy"));
        events().merge(pipeline.readFrom(Sources.<Long, Long>map("old"))
                .setName("old")
                .addTimestamps(Map.Entry::getValue, 0));
        assertRisks("old BatchSourceInStream");
    }

    @Test
    void findsTimestampsOnlyIfAStageDependsOnThem() {
        StreamStage<?> ingested = journal().withIngestionTimestamps().setName("ingested");
        StreamStage<?> stamped = journal().withoutTimestamps().addTimestamps(Map.Entry::getValue, 0);
        stamped.groupingKey(event -> 0).rollingAggregate(counting());
        assertRisks();
        ingested.window(tumbling(1)).aggregate(counting());
        expire(stamped, "seen");
        assertRisks("ingested IngestionTime", "add-timestamps TimestampsAfterSource", "seen TimeoutInBacklog");
    }

    @Test
    void findsATimeoutOnlyIfItsInputTakesSeveralPaths() {
        StreamStage<Long> single = pipeline.readFrom(SourceBuilder.timestampedStream("own", context -> 0)
                        .<Long>fillBufferFn((state, buffer) -> {})
                        .createSnapshotFn(state -> state)
                        .restoreSnapshotFn((state, saved) -> {})
                        .build())
                .withNativeTimestamps(0);
        expire(single, "direct");
        expire(
                pipeline.readFrom(TestSources.itemStream(1))
                        .withNativeTimestamps(0)
                        .map(item -> item),
                "invented");
        expire(events(), "journal");
        expire(single.merge(single), "merged");
        expire(single.rebalance(item -> item).map(item -> item), "keyed");
        expire(single.filter(item -> true), "parallel");
        assertRisks(
                "journal TimeoutInBacklog",
                "merged TimeoutInBacklog",
                "keyed TimeoutInBacklog",
                "parallel TimeoutInBacklog");
        pipeline.setPreserveOrder(true);
        assertRisks("journal TimeoutInBacklog", "merged TimeoutInBacklog", "keyed TimeoutInBacklog");
    }

    private static void expire(StreamStage<?> items, String name) {
        items.groupingKey(item -> 0)
                .filterStateful(10, () -> 0, (state, item) -> true)
                .setName(name);
    }

    @Test
    void findsOutputThatMustNotBeRepeated() {
        events().writeTo(Sinks.map("plain"));
        events().writeTo(Sinks.<Long, Long>mapWithMerging("highest", Math::max));
        events().mapUsingIMap("table", Map.Entry::getKey, (event, row) -> row);
        events().writeTo(Sinks.<Long, Long>mapWithMerging("sums", Long::sum)).setName("sums");
        events().writeTo(Sinks.mapWithEntryProcessor("any", Map.Entry::getKey, event -> entry -> null))
                .setName("processed");
        events().mapUsingServiceAsync(ServiceFactories.sharedService(context -> 0), 2, false, (service, event) -> null)
                .setName("call");
        assertRisks("sums RepeatedUpdates", "processed RepeatedUpdates", "call UnorderedCalls");
    }

    @Test
    void findsUpdatesThatCanOvertakeEachOther() {
        StreamStage<Map.Entry<Long, Long>> totals =
                events().groupingKey(Map.Entry::getKey).rollingAggregate(counting());
        totals.writeTo(Sinks.map("direct"));
        totals.filter(total -> true).setLocalParallelism(1).writeTo(Sinks.map("single"));
        totals.filter(total -> true).writeTo(Sinks.map("parallel"));
        assertRisks("mapSink(parallel) OvertakingUpdates");
        pipeline.setPreserveOrder(true);
        assertRisks();
    }

    @Test
    void ordersOnlyPlainFunctionsWhoseParallelismWasNotChosen() {
        StreamStage<Map.Entry<Long, Long>> totals =
                events().groupingKey(Map.Entry::getKey).rollingAggregate(counting());
        totals.filter(total -> true).map(total -> total).writeTo(Sinks.map("plain"));
        totals.map(total -> total).setLocalParallelism(4).writeTo(Sinks.map("chosen"));
        totals.mapUsingService(ServiceFactories.sharedService(context -> 0), (service, total) -> total)
                .writeTo(Sinks.map("service"));
        OrderedUpdates.correct(pipeline);
        assertRisks("mapSink(chosen) OvertakingUpdates", "mapSink(service) OvertakingUpdates");
    }

    @Test
    void findsTheSinkOfAHandBuiltDag() {
        DAG dag = new DAG();
        dag.newVertex("list", SinkProcessors.writeListP("all"));
        assertEquals(asList("list RepeatedItems"), describe(RestartRisks.of(dag, config)));
    }

    @Test
    void findsKeysThatARestoreSendsElsewhere() {
        events().groupingKey(event -> new Routed()).window(session(1)).aggregate(counting());
        events().groupingKey(event -> new Routed())
                .window(tumbling(1))
                .aggregate(counting())
                .setName("window");
        events().groupingKey(event -> new Tagged()).rollingAggregate(counting()).setName("count");
        assertRisks("window PartitionAwareKey", "count CollectionInKey");
    }

    @Test
    void findsATransientNumberInAState() {
        events().mapStateful(Counter::new, (state, event) -> state.count++).setName("count");
        assertRisks("count TransientField");
    }

    @Test
    void findsStateThatCannotBeSaved() {
        events().mapStateful(Plain::new, (state, event) -> event).setName("plain");
        events().mapStateful(Holder::new, (state, event) -> event).setName("holder");
        events().mapStateful(Tagged::new, (state, event) -> event).setName("tagged");
        assertRisks("plain UnserializableState", "holder UnserializableState");
    }

    @Test
    void findsAnExactlyOnceJdbcSinkWithoutXa() {
        events().writeTo(Sinks.jdbc("", "jdbc:none", (row, event) -> {})).setName("url");
        events().writeTo(Sinks.jdbcBuilder()
                .updateQuery("")
                .jdbcUrl("jdbc:none")
                .bindFn((row, event) -> {})
                .exactlyOnce(false)
                .build());
        events().writeTo(Sinks.jdbc("", RestartRisksTest::xaSource, (row, event) -> {}));
        assertRisks("url JdbcWithoutXa");
        config.setProcessingGuarantee(ProcessingGuarantee.AT_LEAST_ONCE);
        assertRisks();
    }

    private static XADataSource xaSource() {
        return (XADataSource) Proxy.newProxyInstance(
                RestartRisksTest.class.getClassLoader(),
                new Class<?>[] {XADataSource.class},
                (source, method, arguments) -> null);
    }

    @Test
    void namesTheStateBehindASourceWithoutAPosition() {
        StreamStage<Object> items = pipeline.readFrom(SourceBuilder.stream("own", context -> 0)
                        .fillBufferFn((state, buffer) -> {})
                        .build())
                .withoutTimestamps();
        assertEquals("", RestartRisks.of(pipeline, config).get(0).subject);
        items.rollingAggregate(counting()).setName("count");
        assertEquals("count", RestartRisks.of(pipeline, config).get(0).subject);
    }

    @Test
    void continuesAfterAFunctionOfTheProgramHasFailed() {
        events().mapStateful(() -> Long.valueOf("not a number"), (state, event) -> event);
        events().groupingKey(event -> new Tagged()).rollingAggregate(counting()).setName("count");
        assertRisks("count CollectionInKey");
    }

    private StreamSourceStage<Map.Entry<Long, Long>> journal() {
        return pipeline.readFrom(Sources.<Long, Long>mapJournal("events", START_FROM_OLDEST));
    }

    private StreamStage<Map.Entry<Long, Long>> events() {
        return journal().withTimestamps(Map.Entry::getValue, 0);
    }

    private void assertRisks(String... expected) {
        assertEquals(asList(expected), describe(RestartRisks.of(pipeline, config)));
    }

    private static List<String> describe(List<Risk> risks) {
        return risks.stream().map(risk -> risk.stage + " " + risk.kind).collect(toList());
    }

    static class Counter implements Serializable {
        transient long count;
    }

    static class Plain {}

    static class Holder implements Serializable {
        Plain later;
    }

    static class Tagged implements Serializable {
        Tagged parent;
        Set<String> tags;
    }

    static class Routed implements PartitionAware<Integer>, Serializable {
        @Override
        public Integer getPartitionKey() {
            return 0;
        }
    }
}
