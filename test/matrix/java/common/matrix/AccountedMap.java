package matrix;

import com.hazelcast.map.IMap;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes to a map, and finds the acknowledged operations that were undone. An operation that failed may have either outcome. */
final class AccountedMap {

    private final IMap<Long, Long> map;
    private final Map<Long, History> histories = new HashMap<>();
    private final Map<String, Integer> undone = new TreeMap<>();
    private final List<String> unexplained = new ArrayList<>();

    AccountedMap(IMap<Long, Long> map) {
        this.map = map;
    }

    /** @param value null deletes the entry */
    synchronized void write(long key, Long value) {
        if (histories.containsKey(key)) {
            // This write would hide the loss of the previous one.
            observe(key, map.get(key));
        }
        History history = histories.computeIfAbsent(key, absent -> new History(null));
        history.values.add(value);
        if (value == null) {
            map.delete(key);
        } else {
            map.set(key, value);
        }
        history.confirmed = history.values.size() - 1;
    }

    /** Reports each loss once. Only writes since the previous check count as lost, because a later backup must have all others. */
    synchronized Finding check() {
        Map<Long, Long> found = map.getAll(histories.keySet());
        histories.keySet().forEach(key -> observe(key, found.get(key)));
        histories.replaceAll((key, history) -> new History(found.get(key)));
        Finding recent = undone.isEmpty() ? Finding.EXACT : Finding.lost("acknowledged writes", "undone are " + undone);
        Finding finding = unexplained.isEmpty() ? recent : Finding.wrong(unexplained.size() + " entries are wrong: " + unexplained);
        undone.clear();
        unexplained.clear();
        return finding;
    }

    private void observe(long key, Long value) {
        History history = histories.get(key);
        int position = history.values.lastIndexOf(value);
        if (position < 0) {
            unexplained.add(key + " is " + value + " instead of one of " + history.values);
        } else if (position < history.confirmed) {
            undone.merge(history.confirmedOperation(), 1, Integer::sum);
        } else {
            return;
        }
        histories.put(key, new History(value));
    }

    /** The value of a key at the previous check, followed by each value that was sent since then. */
    private static final class History {

        final List<Long> values;
        /** The position of the last acknowledged value. */
        int confirmed;

        History(Long checked) {
            values = new ArrayList<>(Collections.singletonList(checked));
        }

        String confirmedOperation() {
            if (values.get(confirmed) == null) {
                return "deletes";
            }
            return values.get(confirmed - 1) == null ? "inserts" : "updates";
        }
    }
}
