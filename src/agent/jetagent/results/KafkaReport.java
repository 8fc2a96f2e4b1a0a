package jetagent.results;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.core.Processor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** What the Kafka sources and sinks of one job tell the operator. src/engine/jobs/kafka-report.ts reads it. */
final class KafkaReport {
    /** The operator may be down for a long time. */
    private static final long DAYS = 30;

    private static final int MAX_LINES = 100;

    private KafkaReport() {}

    /**
     * Adds lines to a section, unless it has them, because a restart finds the same things again.
     *
     * @param occasion what the lines belong to; another value replaces the section
     */
    static void add(Processor.Context context, String section, String occasion, Collection<String> lines) {
        update(context, section, occasion, earlier -> {
            Set<String> all = new LinkedHashSet<>(earlier);
            all.addAll(lines);
            return new ArrayList<>(all);
        });
    }

    /** Adds lines to a section, in place of those that begin with the same word. */
    static void replace(Processor.Context context, String section, Collection<String> lines) {
        Set<String> subjects = lines.stream().map(KafkaReport::firstWord).collect(Collectors.toSet());
        update(context, section, "", earlier -> {
            earlier.removeIf(line -> subjects.contains(firstWord(line)));
            earlier.addAll(lines);
            return earlier;
        });
    }

    private static String firstWord(String line) {
        return line.split(" ", 2)[0];
    }

    private static void update(
            Processor.Context context, String section, String occasion, UnaryOperator<List<String>> change) {
        String key = "kafka/" + Util.idToString(context.jobId());
        JobNotes.<String>ofCluster(context).use(map -> {
            map.lock(key, 30, TimeUnit.SECONDS);
            try {
                JsonObject report = Json.parse(map.getOrDefault(key, "{}")).asObject();
                report.set(
                        section,
                        toSection(occasion, change.apply(linesOf((JsonObject) report.get(section), occasion))));
                return map.put(key, report.toString(), DAYS, TimeUnit.DAYS);
            } finally {
                map.unlock(key);
            }
        });
    }

    private static List<String> linesOf(JsonObject section, String occasion) {
        List<String> lines = new ArrayList<>();
        if (section != null && occasion.equals(section.getString("occasion", ""))) {
            section.get("lines").asArray().forEach(line -> lines.add(line.asString()));
        }
        return lines;
    }

    private static JsonObject toSection(String occasion, List<String> lines) {
        List<String> newest = lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size());
        return Json.object()
                .add("occasion", occasion)
                .add("at", System.currentTimeMillis())
                .add("lines", Json.array(newest.toArray(new String[0])));
    }
}
