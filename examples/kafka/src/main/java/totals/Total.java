package totals;

import com.hazelcast.jet.json.JsonUtil;

import java.io.IOException;
import java.io.Serializable;
import java.util.Map;

/** The state of one account. Later versions of the job read it from snapshots, so add fields but never rename one. */
final class Total implements Serializable {

    /** Without a fixed value, almost any edit of this class would make existing snapshots unreadable. */
    private static final long serialVersionUID = 1;

    private long count;
    private long sum;

    void add(long amount) {
        count++;
        sum += amount;
    }

    String toJson(String label) throws IOException {
        return JsonUtil.toJson(Map.of("count", count, "total", sum, "label", label));
    }
}
