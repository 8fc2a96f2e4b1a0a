package matrix;

import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.Sources;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;

/** Counts the events of each positive key of an {@link OutsideWriter}. It passes if each was counted once and no write was undone. */
final class WrittenJournalJob extends MatrixJob.OfPipeline<Row> {

    static final Row ROW = new Row("Sources.mapJournal/outside-writer", "written-journal") { };

    private static final int NEW_WRITES = 30;

    private final String input = "journal." + name;

    WrittenJournalJob(String name, List<Row> rows) {
        super(name, rows, Row.class);
    }

    @Override
    Pipeline pipeline() {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(Sources.<Long, Long>mapJournal(input, START_FROM_OLDEST)).withoutTimestamps()
                .filter(entry -> entry.getKey() >= 0)
                .groupingKey(Map.Entry::getKey).rollingAggregate(AggregateOperations.counting()).setName("count")
                .writeTo(Sinks.map(name));
        return pipeline;
    }

    @Override
    Map<Row, Finding> check(String passage) throws Exception {
        OutsideWriter writer = OutsideWriter.of(input);
        int before = writer.acknowledgedRounds.get();
        await("new writes", () -> writer.acknowledgedRounds.get() >= before + NEW_WRITES);
        Finding writes = writer.map.check();
        Set<Long> miscounted = new HashSet<>(Main.client().<Long, Long>getMap(input).keySet());
        miscounted.removeIf(key -> key < 0);
        int written = miscounted.size();
        Wait.until(RESULT_SECONDS, () -> {
            Main.client().<Long, Long>getMap(name).entrySet().stream().filter(count -> count.getValue() == 1).forEach(count -> miscounted.remove(count.getKey()));
            return miscounted.isEmpty();
        });
        // The next check ignores the numbers that this one reports.
        miscounted.forEach(number -> Main.client().getMap(name).set(number, 1L));
        return Collections.singletonMap(ROW, miscounted.isEmpty() ? writes : Finding.wrong(miscounted.size() + " of " + written + " writes were not counted once"));
    }
}
