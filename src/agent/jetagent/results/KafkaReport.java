package jetagent.results;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonArray;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.core.Processor;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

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
        String key = "kafka/" + Util.idToString(context.jobId());
        JobNotes.<String>ofCluster(context).use(map -> {
            map.lock(key, 30, TimeUnit.SECONDS);
            try {
                JsonObject report = Json.parse(map.getOrDefault(key, "{}")).asObject();
                report.set(section, withLines((JsonObject) report.get(section), occasion, lines));
                return map.put(key, report.toString(), DAYS, TimeUnit.DAYS);
            } finally {
                map.unlock(key);
            }
        });
    }

    private static JsonObject withLines(JsonObject earlier, String occasion, Collection<String> added) {
        boolean continues = earlier != null && occasion.equals(earlier.getString("occasion", ""));
        JsonArray lines = continues ? earlier.get("lines").asArray() : Json.array();
        added.stream()
                .map(Json::value)
                .filter(line -> !lines.values().contains(line))
                .forEach(lines::add);
        while (lines.size() > MAX_LINES) {
            lines.remove(0);
        }
        return Json.object()
                .add("occasion", occasion)
                .add("at", System.currentTimeMillis())
                .add("lines", lines);
    }
}
