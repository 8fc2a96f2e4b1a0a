package matrix;

import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.StreamStage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** A streaming job. It passes if it still produces results, and all results of its current run are exact. */
final class StreamJob extends MatrixJob.OfPipeline<StreamRow> {

    /** The map with each job's latest number. */
    private static final String HEADS = "heads";
    /** The results of this many new numbers are checked, which covers a whole window. */
    private static final int NEW_NUMBERS = 4;
    /** A window closes at most this many numbers after its items. */
    private static final int WINDOW_DELAY = 5;

    private final Set<StreamRow> lackOnlyNewResults = new HashSet<>();
    private long head;

    StreamJob(String name, List<Row> rows) {
        super(name, rows, StreamRow.class);
    }

    @Override
    Pipeline pipeline() {
        String key = name;
        Pipeline pipeline = Pipeline.create();
        // A member may lack its replicated maps for less than a second, and must make a lookup in that time.
        long intervalMillis = rows.get(0).job.equals("replicated") ? 50 : 500;
        StreamStage<Long> numbers = pipeline.readFrom(Numbers.source(intervalMillis)).withNativeTimestamps(0);
        numbers.writeTo(Sinks.map(HEADS, number -> key, number -> number)).setLocalParallelism(1);
        rows.forEach(row -> row.attach(numbers, name));
        return pipeline;
    }

    @Override
    Map<Row, Finding> check(String passage) throws Exception {
        Map<Row, Finding> findings = new HashMap<>();
        // A job may restart during the check, for example some time after a scale-up.
        do {
            awaitNewNumbers();
            Wait.until(RESULT_SECONDS, () -> areExact(findings, row -> !row.lostItem(name).startsWith("cache/")));
            // The loss in a cache or its journal is expected after a stop, so waiting long for those results would only take time.
            Wait.until(passage.equals("Live") ? RESULT_SECONDS : 20, () -> areExact(findings, row -> row.lostItem(name).startsWith("cache/")));
            // Results that are missing only among the new numbers may just be late.
            Wait.until(RESULT_SECONDS, () -> areExact(findings, lackOnlyNewResults::contains));
        } while (Numbers.run(readHead()) != Numbers.run(head));
        // The next check ignores the results that this one has reported.
        rows.stream().filter(row -> findings.get(row) != Finding.EXACT).forEach(row -> notes().put(name + row.name, head + NEW_NUMBERS));
        Long previousRun = notes().put(name, Numbers.run(head));
        if (previousRun != null && previousRun != Numbers.run(head)) {
            findings.replaceAll((row, found) -> found == Finding.EXACT ? Finding.lost("job/" + name, "the job began again without state") : found);
        }
        return findings;
    }

    /** Updates the findings of the selected rows that are not exact yet. */
    private boolean areExact(Map<Row, Finding> findings, Predicate<StreamRow> isSelected) {
        rows.stream().filter(isSelected).filter(row -> findings.get(row) != Finding.EXACT).forEach(row -> findings.put(row, Finding.of(() -> compare(row))));
        return rows.stream().filter(isSelected).allMatch(row -> findings.get(row) == Finding.EXACT);
    }

    private void awaitNewNumbers() throws Exception {
        head = readHead();
        await("new results", () -> {
            long now = readHead();
            if (Numbers.run(now) != Numbers.run(head)) {
                head = now;
            }
            return now >= head + NEW_NUMBERS + WINDOW_DELAY;
        });
    }

    private Finding compare(StreamRow row) {
        lackOnlyNewResults.remove(row);
        Map<Long, Long> results = row.results(name);
        // Earlier runs end at any point, but what they did write must be right.
        long reported = notes().getOrDefault(name + row.name, 0L);
        for (Map.Entry<Long, Long> result : results.entrySet()) {
            Long expected = row.expected.apply(Numbers.index(result.getKey()));
            if (result.getKey() >= reported && !Objects.equals(expected, result.getValue())) {
                return Finding.wrong("the result of " + result.getKey() + " is " + result.getValue() + " and not " + expected);
            }
        }
        long[] missing = LongStream.range(Math.max(Numbers.run(head), reported), head + NEW_NUMBERS)
                .filter(number -> !results.containsKey(number)).map(Numbers::index).filter(index -> row.expected.apply(index) != null).toArray();
        if (missing.length == 0) {
            return Finding.EXACT;
        }
        if (missing[0] >= Numbers.index(head)) {
            lackOnlyNewResults.add(row);
        }
        String range = missing[0] + " to " + missing[missing.length - 1] + " of " + Numbers.index(head + NEW_NUMBERS);
        return Finding.lost(row.lostItem(name), missing.length + " results are missing, from " + range);
    }

    private long readHead() {
        return Main.client().<String, Long>getMap(HEADS).getOrDefault(name, 0L);
    }

    /** What the checks remember is in the cluster, because an engine upgrade replaces the client. */
    private static Map<String, Long> notes() {
        return Main.client().getMap("notes");
    }
}
