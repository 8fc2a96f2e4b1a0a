package jetlauncher;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The DAG that the engine has planned for an SQL statement. */
final class SqlPlan {
    private static final int STRING_TYPE = -11;

    final List<String> vertices = new ArrayList<>();
    /** The serialized DAG, with one character for each byte. */
    private final String serialized;

    SqlPlan(String dagJson, byte[] dag) {
        for (JsonValue vertex : Json.parse(dagJson).asObject().get("vertices").asArray()) {
            vertices.add(vertex.asObject().get("name").asString());
        }
        serialized = new String(dag, ISO_8859_1);
    }

    /** Returns the values of {@code sqlState} in the report. */
    Set<String> kindsOfState() {
        Set<String> kinds = new TreeSet<>();
        for (String vertex : vertices) {
            if (vertex.startsWith("Stream-Stream Join")) kinds.add("Join");
            if (vertex.startsWith("Sliding-Window-AccumulateByKey")
                    || vertex.startsWith("Sliding-Window-AggregateByKey")) {
                // Both kinds of window have the same vertices. Without a key, the engine groups by a random constant.
                kinds.add(serializedVertex(vertex).contains("ConstantFunctionEx") ? "UnkeyedWindow" : "KeyedWindow");
            }
        }
        return kinds;
    }

    /** Each vertex follows its name. The DAG is not deserialized, because its classes expect to be in a member. */
    private String serializedVertex(String vertex) {
        int start = positionOf(vertex);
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
