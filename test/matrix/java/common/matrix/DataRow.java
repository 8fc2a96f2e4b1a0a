package matrix;

import com.hazelcast.core.DistributedObject;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.function.BiConsumerEx;
import com.hazelcast.function.BiFunctionEx;
import com.hazelcast.function.BiPredicateEx;
import com.hazelcast.function.ToLongFunctionEx;

/** A data structure that a client fills and later compares, one batch at a time. */
final class DataRow<S extends DistributedObject> extends Row {

    private final String kind;
    private final BiFunctionEx<HazelcastInstance, String, S> open;
    private BiConsumerEx<S, Items> add = (structure, items) -> { };
    private BiPredicateEx<S, Items> holds = (structure, items) -> true;
    private ToLongFunctionEx<S> size;
    private boolean grows;

    /** @param kind what {@code status.notKept} calls the structure */
    DataRow(String name, String kind, BiFunctionEx<HazelcastInstance, String, S> open) {
        super(name, null);
        this.kind = kind;
        this.open = open;
    }

    DataRow<S> add(BiConsumerEx<S, Items> function) {
        add = function;
        return this;
    }

    DataRow<S> holds(BiPredicateEx<S, Items> function) {
        holds = function;
        return this;
    }

    /** Without a size, the structure gets all items in one call, and counts as lost unless it holds them. */
    DataRow<S> size(ToLongFunctionEx<S> function) {
        size = function;
        return this;
    }

    /** Marks a structure whose heap use grows with its items, which gives it a size run. */
    DataRow<S> growing() {
        grows = true;
        return this;
    }

    boolean grows() {
        return grows;
    }

    void fill(HazelcastInstance client, Items items) {
        S structure = open.apply(client, shortName());
        if (size == null) {
            add.accept(structure, items);
        } else {
            items.batches().forEach(batch -> add.accept(structure, batch));
        }
    }

    void destroy(HazelcastInstance client) {
        open.apply(client, shortName()).destroy();
    }

    Finding check(HazelcastInstance client, Items items) throws Exception {
        S structure = open.apply(client, shortName());
        Finding lost = Finding.lost(item(), "the content is gone");
        if (size == null) {
            return holds.test(structure, items) ? Finding.EXACT : lost;
        }
        if (kind.equals("replicated map")) {
            // The size is that of one member's copy, which the engine completes every 30 seconds.
            Wait.until(70, () -> size.applyAsLong(structure) == items.count());
        }
        long found = size.applyAsLong(structure);
        if (found != items.count()) {
            return found == 0 ? lost : Finding.wrong(found + " of " + items.count() + " items");
        }
        long differing = items.batches().stream().filter(batch -> !holds.test(structure, batch)).count();
        return differing == 0 ? Finding.EXACT : Finding.wrong(differing + " of " + items.batches().size() + " batches differ");
    }

    /** The entry of the status that would announce the loss of this structure. */
    String item() {
        return kind + "/" + shortName();
    }
}
