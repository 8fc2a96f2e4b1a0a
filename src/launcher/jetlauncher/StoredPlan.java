package jetlauncher;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.internal.json.JsonValue;
import com.hazelcast.jet.impl.JobRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import jetlauncher.program.Risk;
import jetlauncher.program.StartRisks;

/** The DAG that the engine has planned and stored for a job. Nothing else tells what an SQL statement will do. */
public final class StoredPlan {
    private static final int STRING_TYPE = -11;

    final List<String> vertices = new ArrayList<>();
    private final Set<String> broadcastTargets = new TreeSet<>();
    /** The serialized DAG, with one character for each byte. */
    private final String serialized;

    public StoredPlan(JobRecord record) {
        this(record.getDagJson(), record.getDag().toByteArray());
    }

    StoredPlan(String dagJson, byte[] dag) {
        JsonObject plan = Json.parse(dagJson).asObject();
        for (JsonValue vertex : plan.get("vertices").asArray()) {
            vertices.add(vertex.asObject().get("name").asString());
        }
        for (JsonValue each :
                plan.get("edges") == null ? Json.array() : plan.get("edges").asArray()) {
            JsonObject edge = each.asObject();
            if (edge.getString("type", "").equals("broadcast")) broadcastTargets.add(edge.getString("to", ""));
        }
        serialized = new String(dag, ISO_8859_1);
    }

    /** Returns the values of {@code sqlState} in the report. */
    Set<String> kindsOfState() {
        Set<String> kinds = new TreeSet<>();
        for (String vertex : vertices) {
            if (vertex.startsWith("Stream-Stream Join")) kinds.add("Join");
            if (isWindow(vertex)) kinds.add(hasNoKey(vertex) ? "UnkeyedWindow" : "KeyedWindow");
        }
        return kinds;
    }

    private static boolean isWindow(String vertex) {
        return vertex.matches("Sliding-Window-(Accumulate|Aggregate)ByKey.*");
    }

    /** Both kinds of window have the same vertices. Without a key, the engine groups by a random constant. */
    private boolean hasNoKey(String window) {
        return serializedVertex(window).contains("ConstantFunctionEx");
    }

    /** Returns what a restart does to a streaming SQL job that has a processing guarantee. */
    public List<Risk> sqlRisks() {
        List<Risk> risks = new ArrayList<>();
        for (String vertex : vertices) {
            if (vertex.startsWith("Stream[")) risks.add(new Risk(vertex, "GeneratedStream", ""));
            if (isWindow(vertex) && hasNoKey(vertex)) risks.add(new Risk(vertex, "UnkeyedWindow", ""));
            if (vertex.startsWith("Stream-Stream Join") && broadcastTargets.contains(vertex))
                risks.add(new Risk(vertex, "UnkeyedJoin", ""));
            if (collectsDistinctValues(vertex)) risks.add(new Risk(vertex, "DistinctInWindow", ""));
            if (serializedVertex(vertex).contains(".map.InsertProcessorSupplier"))
                risks.add(new Risk(vertex, "StreamingInsert", ""));
            if (serializedVertex(vertex).contains(".jdbc.InsertProcessorSupplier"))
                risks.add(new Risk(vertex, "RepeatedRows", ""));
        }
        return risks;
    }

    /** Does for an SQL job what {@link StartRisks} does for a JAR. */
    List<Risk> startRisks() {
        List<Risk> risks = new ArrayList<>();
        for (String vertex : vertices) {
            String content = serializedVertex(vertex);
            if (content.contains(".kafka.RowProjectorProcessorSupplier")) {
                risks.add(new Risk(vertex, StartRisks.KAFKA_SOURCE, ""));
                // A mapping that names no brokers has a data connection, whose settings are not known here.
                if (content.contains("group.id") || !content.contains("bootstrap.servers"))
                    risks.add(new Risk(vertex, StartRisks.SHARED_CONSUMER_GROUP, ""));
            }
            if (vertex.startsWith("Stream[")) risks.add(new Risk(vertex, StartRisks.SOURCE_WITHOUT_TIME, ""));
            if (isWindow(vertex) || vertex.startsWith("Stream-Stream Join"))
                risks.add(new Risk(vertex, StartRisks.PARTIAL_WINDOWS, ""));
        }
        return risks;
    }

    /** The engine aggregates a window in one stage only if an aggregate has DISTINCT, which MIN and MAX ignore. */
    private boolean collectsDistinctValues(String vertex) {
        return vertex.startsWith("Sliding-Window-AggregateByKey")
                && serializedVertex(vertex).matches("(?s).*Aggregate(Count|Sum|Avg)Supplier.*");
    }

    /** Whether a job with another name has a sink for this map. The records are large, so they are read one by one. */
    public static boolean isOutputOfAnotherJob(String map, String ownName, Map<Long, JobRecord> records) {
        for (Long id : records.keySet()) {
            JobRecord record = records.get(id);
            if (record != null && !ownName.equals(record.getConfig().getName()) && new StoredPlan(record).writesTo(map))
                return true;
        }
        return false;
    }

    private boolean writesTo(String map) {
        String name = new String(map.getBytes(UTF_8), ISO_8859_1);
        // Java serialization writes a string as a tag, two bytes of length and the text.
        String asObject = "t" + (char) (name.length() >> 8) + (char) (name.length() & 0xff) + name;
        return vertices.stream()
                .map(this::serializedVertex)
                .anyMatch(vertex -> vertex.contains(asObject)
                        && vertex.contains("AbstractHazelcastConnectorSupplier")
                        && vertex.contains("toKeyFn"));
    }

    /** Each vertex follows its name. The DAG is not deserialized, because its classes expect to be in a member. */
    private String serializedVertex(String vertex) {
        int start = positionOf(vertex);
        if (start < 0) return "";
        int end = vertices.stream()
                .mapToInt(this::positionOf)
                .filter(other -> other > start)
                .min()
                .orElse(serialized.length());
        return serialized.substring(start, end);
    }

    private int positionOf(String vertex) {
        byte[] name = vertex.getBytes(UTF_8);
        ByteBuffer asObject = ByteBuffer.allocate(2 * Integer.BYTES + name.length);
        asObject.putInt(STRING_TYPE).putInt(name.length).put(name);
        return serialized.indexOf(new String(asObject.array(), ISO_8859_1));
    }
}
