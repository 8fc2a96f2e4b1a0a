package jetlauncher;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.config.ProcessingGuarantee;
import java.util.Collection;

/** Builds the JSON that the operator reads as {@code preparationReport}. */
final class Report {
    private final JsonObject json = new JsonObject().add("kind", "Prepared");

    Report(Collection<String> vertices, ProcessingGuarantee guarantee, long snapshotIntervalMillis) {
        with("vertices", vertices).with("guarantee", guarantee.name());
        json.add("snapshotIntervalMillis", snapshotIntervalMillis);
    }

    Report with(String field, String value) {
        json.add(field, value);
        return this;
    }

    Report with(String field, Collection<String> values) {
        json.add(field, Json.array(values.toArray(new String[0])));
        return this;
    }

    Report with(String field, JsonObject value) {
        json.add(field, value);
        return this;
    }

    Report withFlag(String field) {
        json.add(field, true);
        return this;
    }

    String toJson() {
        return json.toString();
    }
}
