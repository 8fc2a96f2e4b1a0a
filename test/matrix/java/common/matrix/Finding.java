package matrix;

import com.hazelcast.internal.json.JsonObject;

import java.util.concurrent.Callable;

/** What a client finds for one row. The test decides whether a loss is permitted. */
final class Finding {

    static final Finding EXACT = new Finding("Exact", "", "");

    private final String outcome;
    private final String item;
    private final String detail;

    private Finding(String outcome, String item, String detail) {
        this.outcome = outcome;
        this.item = item;
        this.detail = detail;
    }

    /** @param item what {@code status.notKept} would call it, as {@code kind/name} */
    static Finding lost(String item, String detail) {
        return new Finding("Lost", item, detail);
    }

    static Finding wrong(String detail) {
        return new Finding("Wrong", "", detail.substring(0, Math.min(detail.length(), 600)));
    }

    /** Turns an exception into a finding, so that it does not hide the other rows. */
    static Finding of(Callable<Finding> check) {
        try {
            return check.call();
        } catch (Exception e) {
            return wrong(e.toString());
        }
    }

    JsonObject toJson(Row row) {
        return new JsonObject().add("row", row.name).add("outcome", outcome).add("item", item).add("detail", detail);
    }
}
