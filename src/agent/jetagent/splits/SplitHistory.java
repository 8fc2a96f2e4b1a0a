package jetagent.splits;

import static java.util.stream.Collectors.joining;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** What one member knows about splits. A merge changes the UUIDs of members, so they are identified by address. */
final class SplitHistory<Address> {
    private final Map<Address, Long> removedAt = new HashMap<>();
    private boolean isMerging;
    private long mergeBeganAt;
    private String lastSplit = "";

    synchronized void memberRemoved(Address address, long now) {
        removedAt.put(address, now);
    }

    synchronized void mergeBegan(Collection<Address> ownSide, long now) {
        removedAt.keySet().removeAll(ownSide);
        isMerging = true;
        mergeBeganAt = now;
    }

    /** The split began when this member dropped the first of those that it has now found again. */
    synchronized void mergeEnded(Collection<Address> members, long now) {
        long since =
                members.stream().map(removedAt::get).filter(Objects::nonNull).reduce(mergeBeganAt, Math::min);
        removedAt.keySet().removeAll(members);
        lastSplit = ",\"lastSplit\":{\"since\":" + since + ",\"until\":" + now + "}";
        isMerging = false;
    }

    /** Every later operator must be able to read this format (src/hazelcast/agent/split-report.ts). */
    synchronized String toJson(Collection<UUID> suspects) {
        String quoted = suspects.stream().map(uuid -> "\"" + uuid + "\"").collect(joining(","));
        return "{\"isMerging\":" + isMerging + ",\"suspects\":[" + quoted + "]" + lastSplit + "}";
    }
}
