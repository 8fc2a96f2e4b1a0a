package jetlauncher;

import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonArray;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.config.ProcessingGuarantee;
import java.util.Collection;
import jetlauncher.program.Risk;

/** Builds the JSON that the operator reads as {@code preparationReport}. */
final class Report {
    /** The risks of several revisions must fit into the ledger. */
    private static final int MAX_RISKS = 50;

    private final JsonObject json = new JsonObject().add("kind", "Prepared");

    Report(Collection<String> vertices, ProcessingGuarantee guarantee, long snapshotIntervalMillis) {
        with("vertices", vertices).with("guarantee", guarantee.name());
        json.add("snapshotIntervalMillis", snapshotIntervalMillis);
    }

    static boolean isInspected() {
        return !"false".equals(System.getProperty("jetoperator.inspectJobs"));
    }

    Report withRisks(Collection<Risk> risks) {
        JsonArray list = new JsonArray();
        risks.stream().limit(MAX_RISKS).forEach(risk -> list.add(risk.toJson()));
        if (!list.isEmpty()) json.add("risks", list);
        return this;
    }

    /** These are not stored, so all of them are reported. */
    Report withStartRisks(Collection<Risk> risks) {
        JsonArray list = new JsonArray();
        risks.forEach(risk -> list.add(risk.toJson()));
        if (!list.isEmpty()) json.add("startRisks", list);
        return this;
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
