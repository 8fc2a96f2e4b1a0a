import com.hazelcast.collection.IList;
import com.hazelcast.collection.IQueue;
import com.hazelcast.collection.ISet;
import com.hazelcast.core.EntryView;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.map.listener.EntryAddedListener;
import com.hazelcast.multimap.MultiMap;
import com.hazelcast.replicatedmap.ReplicatedMap;
import com.hazelcast.ringbuffer.OverflowPolicy;
import com.hazelcast.ringbuffer.Ringbuffer;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Fills and shows the engine's data structures by its own Java API. */
final class Structures {

    private static final Map<String, AtomicInteger> ADDED = new TreeMap<>();

    private Structures() {
    }

    /** Adds {@code item-<from>} and so many in all to it. */
    static String fill(HazelcastInstance instance, String kind, String name, int from, int count) throws Exception {
        List<String> items = IntStream.range(from, from + count).mapToObj(number -> "item-" + number).collect(Collectors.toList());
        switch (kind) {
            case "queue":
                instance.getQueue(name).addAll(items);
                break;
            case "list":
                instance.getList(name).addAll(items);
                break;
            case "set":
                instance.getSet(name).addAll(items);
                break;
            case "multimap":
                for (String item : items) {
                    instance.getMultiMap(name).put(item.length(), item);
                }
                break;
            case "replicatedMap":
                instance.getReplicatedMap(name).putAll(items.stream().collect(Collectors.toMap(String::hashCode, item -> item)));
                break;
            case "expiringReplicatedMap":
                items.forEach(item -> instance.getReplicatedMap(name).put(item, item, 1, TimeUnit.HOURS));
                break;
            case "ringbuffer":
                instance.<String>getRingbuffer(name).addAllAsync(items, OverflowPolicy.OVERWRITE).toCompletableFuture().get();
                break;
            case "dates":
                for (int day = from; day < from + count; day++) {
                    instance.getMap(name).put(Arrays.asList("day", LocalDate.ofEpochDay(day)), day);
                    instance.getSet(name).add(LocalDate.ofEpochDay(day));
                }
                break;
            case "topic":
                for (String item : items) {
                    instance.getReliableTopic(name).publish(item);
                }
                break;
            default:
                throw new IllegalArgumentException(kind);
        }
        return "filled";
    }

    /** All that is in it, in its order where it has one; of {@code dates}, a map and a set, how many are found. */
    static String show(HazelcastInstance instance, String kind, String name) throws Exception {
        switch (kind) {
            case "queue":
                IQueue<Object> queue = instance.getQueue(name);
                return new ArrayList<>(queue).toString();
            case "list":
                IList<Object> list = instance.getList(name);
                return new ArrayList<>(list).toString();
            case "set":
                ISet<Object> set = instance.getSet(name);
                return sorted(set);
            case "multimap":
                MultiMap<Integer, Object> multimap = instance.getMultiMap(name);
                Map<Integer, String> values = new TreeMap<>();
                for (Integer key : multimap.keySet()) {
                    values.put(key, sorted(multimap.get(key)));
                }
                return values.toString();
            case "replicatedMap":
                ReplicatedMap<Integer, Object> replicated = instance.getReplicatedMap(name);
                return new TreeMap<>(replicated).toString();
            case "dates":
                IMap<Object, Integer> days = instance.getMap(name);
                return String.valueOf(days.values().stream()
                        .filter(day -> day.equals(days.get(Arrays.asList("day", LocalDate.ofEpochDay(day)))))
                        .filter(day -> instance.getSet(name).contains(LocalDate.ofEpochDay(day))).count());
            case "ringbuffer":
                return show(instance.getRingbuffer(name));
            default:
                throw new IllegalArgumentException(kind);
        }
    }

    private static String show(Ringbuffer<Object> ringbuffer) throws Exception {
        long head = ringbuffer.headSequence();
        List<String> items = new ArrayList<>();
        if (ringbuffer.size() > 0) {
            ringbuffer.readManyAsync(head, 0, 1000, null).toCompletableFuture().get().forEach(item -> items.add(String.valueOf(item)));
        }
        return head + " " + items;
    }

    private static String sorted(Collection<?> items) {
        return items.stream().map(String::valueOf).sorted().collect(Collectors.toList()).toString();
    }

    /** An entry with seconds to live and idle seconds; 0 for none. */
    static String put(IMap<String, String> map, String key, int liveSeconds, int idleSeconds) {
        map.put(key, "value of " + key, liveSeconds, TimeUnit.SECONDS, idleSeconds, TimeUnit.SECONDS);
        return "put";
    }

    static String listen(IMap<Object, Object> map) {
        return ADDED.computeIfAbsent(map.getName(), name -> {
            AtomicInteger count = new AtomicInteger();
            map.addLocalEntryListener((EntryAddedListener<Object, Object>) event -> count.incrementAndGet());
            return count;
        }).toString();
    }

    /** Seconds to live, idle seconds, and how many milliseconds it has left; {@code none} when there is no such entry. */
    static String view(IMap<String, String> map, String key) {
        EntryView<String, String> view = map.getEntryView(key);
        if (view == null) {
            return "none";
        }
        return seconds(view.getTtl()) + " " + seconds(view.getMaxIdle()) + " "
                + (view.getExpirationTime() == Long.MAX_VALUE ? "ever" : view.getExpirationTime() - System.currentTimeMillis());
    }

    private static String seconds(Long millis) {
        return millis == null || millis == Long.MAX_VALUE ? "0" : String.valueOf(millis / 1_000);
    }
}
