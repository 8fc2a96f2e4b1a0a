package jetagent.kafka;

import com.hazelcast.jet.Util;
import com.hazelcast.jet.core.BroadcastKey;
import com.hazelcast.jet.core.Inbox;
import com.hazelcast.jet.core.Outbox;
import com.hazelcast.jet.core.Processor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jetagent.patching.JobNotes;

/**
 * Keeps the position of each Kafka partition from which the job has no record yet. The engine saves none, so each restart
 * would ask Kafka again where to begin, and skip what has arrived (docs/design/kafka.md#positions).
 */
final class KafkaPositions {
    static final String PARTITION_COUNTS = "partitionCounts";
    /** Brokers that are down must not hold up a suspension. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The initial count of a topic that did not exist. The engine ignores it, and 0 means that the count is unknown. */
    private static final int ABSENT = -1;

    private final KafkaSource source;
    private final Processor.Context context;
    /** Null without the duty. */
    private final KafkaGaps gaps;
    /** Has the positions until the first snapshot. */
    private final JobNotes<Long> starts;

    private final Consumer<Map<Object, Long>> onStart;
    private final Set<Object> restored = new HashSet<>();
    private final Set<Object> seen = new HashSet<>();
    /** These wait until their position is known and recorded. */
    private final Set<Object> paused = new HashSet<>();

    /** The job has a position in these, which is {@link KafkaSource#nextOffset}. */
    private final Set<Object> positioned = new HashSet<>();
    /** By topic. A partition beyond this count was added after the job's start, so all its records are input. */
    private final Map<String, Integer> initialCounts = new HashMap<>();

    private final Queue<Map.Entry<Object, long[]>> unsaved = new ArrayDeque<>();
    /** Where the job continues after a failure, and where it will once the current snapshot is complete. */
    private final Map<Object, Long> saved = new HashMap<>();

    private final Map<Object, Long> saving = new HashMap<>();
    /** Null from the first snapshot on, so that a partition which is added later does not move. */
    private KafkaSeek seek;

    /** Null unless the job starts from a time, and has no snapshot yet. */
    private final KafkaReplay replay;

    private boolean hasWaited;
    private boolean hasLookedForTopics;

    /** Calls {@code onStart} with the positions at which partitions begin, or continue after a gap. */
    KafkaPositions(
            KafkaSource source,
            Processor.Context context,
            KafkaGaps gaps,
            KafkaSeek seek,
            KafkaReplay replay,
            Consumer<Map<Object, Long>> onStart) {
        this.source = source;
        this.context = context;
        this.gaps = gaps;
        this.seek = seek;
        this.replay = replay;
        this.onStart = onStart;
        starts = JobNotes.ofJob(context);
    }

    /** Leaves the entries in the inbox. */
    @SuppressWarnings("unchecked")
    void noteRestored(Inbox inbox) {
        for (Object item : inbox) {
            Map.Entry<BroadcastKey<?>, ?> entry = (Map.Entry<BroadcastKey<?>, ?>) item;
            Object key = entry.getKey().key();
            if (PARTITION_COUNTS.equals(key)) {
                initialCounts.putAll((Map<String, Integer>) entry.getValue());
                initialCounts.values().removeIf(count -> count == 0);
            } else {
                restored.add(key);
                long[] value = (long[]) entry.getValue();
                if (KafkaRequests.resetsWatermarksOf(context)) {
                    value[1] = Long.MIN_VALUE;
                }
                if (gaps != null && value.length > 2) {
                    gaps.topicIds().restore(key, value[2]);
                }
            }
        }
    }

    /** Must precede each poll. The poll that follows an assignment at once returns nothing, because it only sends requests. */
    void update(Duration wait) {
        if (!hasLookedForTopics && source.hasMetadata()) {
            hasLookedForTopics = true;
            source.topics().forEach(this::noteIfAbsent);
        }
        if (seen.size() < source.partitions().size()) {
            source.partitions().stream().filter(seen::add).forEach(this::begin);
        }
        if (gaps != null) {
            gaps.findAmong(positioned).forEach(this::pause);
        }
        if (paused.isEmpty()) {
            return;
        }
        Map<Object, Long> found = source.positions(paused, wait);
        found.entrySet().removeIf(each -> gaps != null && !gaps.accept(each.getKey(), each.getValue()));
        found.forEach((partition, position) -> {
            starts.use(map -> map.put(key(partition), position));
            source.setNextOffset(partition, position);
            positioned.add(partition);
            saved.put(partition, position);
            paused.remove(partition);
            source.resume(partition);
        });
        onStart.accept(found);
    }

    private void begin(Object partition) {
        Long start = knownStart(partition);
        if (start == null && replay != null && !isAdded(partition)) {
            start = noteStart(partition, replay.startOf(partition));
        }
        if (seek != null && seek.moves(partition)) {
            start = seek.target(partition, start);
            if (gaps != null) {
                gaps.topicIds().adopt(partition);
            }
        }
        if (start != null) {
            source.moveTo(partition, start);
            positioned.add(partition);
            saved.put(partition, start);
            return;
        }
        if (isAdded(partition)) {
            source.seekToBeginning(partition);
        }
        pause(partition);
    }

    /** The engine also has an offset if the program names one, but the time of a replay takes precedence over that. */
    private Long knownStart(Object partition) {
        if (restored.contains(partition) || (replay == null && source.nextOffset(partition) > 0)) {
            return source.nextOffset(partition);
        }
        return starts.use(map -> map.get(key(partition)));
    }

    /** A later search would give a quiet partition another end. */
    private long noteStart(Object partition, long offset) {
        starts.use(map -> map.put(key(partition), offset));
        if (gaps != null) {
            gaps.topicIds().adopt(partition);
        }
        return offset;
    }

    private boolean isAdded(Object partition) {
        return source.numberOf(partition) >= initialCount(source.topicOf(partition));
    }

    private void pause(Object partition) {
        source.pause(partition);
        paused.add(partition);
    }

    /** A source finds a new topic seconds after its first records, which {@code latest} would skip. */
    private void noteIfAbsent(String topic) {
        try {
            if (source.partitionCount(topic) == 0
                    && (replay != null || KafkaSettings.leavesUnset("auto.offset.reset", source, context))) {
                recordInitialCount(topic, ABSENT);
            }
        } catch (ReflectiveOperationException unsupported) {
            context.logger().warning("This source can skip the first records of the topic " + topic + ".", unsupported);
        }
    }

    /** Returns 0 while the topic is unknown. */
    private int initialCount(String topic) {
        if (source.partitionCount(topic) > 0) {
            recordInitialCount(topic, source.partitionCount(topic));
        }
        return initialCounts.getOrDefault(topic, 0);
    }

    /** The first processor to record a count decides for all of them. */
    private void recordInitialCount(String topic, int count) {
        if (!initialCounts.containsKey(topic)) {
            Long recorded = starts.use(map -> map.putIfAbsent(key(topic + "/count"), (long) count));
            initialCounts.put(topic, recorded == null ? count : recorded.intValue());
        }
    }

    /**
     * Returns what the snapshot holds in place of the current counts. A processor finds an added partition up to five minutes
     * after the one that saves the counts, and a restore would take that partition for one that had always existed.
     */
    Map<String, Integer> initialCounts(Set<String> topics) {
        Map<String, Integer> counts = new HashMap<>();
        topics.forEach(topic -> counts.put(topic, initialCount(topic)));
        return counts;
    }

    /**
     * The first snapshot may come before the brokers have responded, and be the last one before a suspension.
     *
     * @return false if the snapshot must wait, because it would end a replay that has not begun
     */
    boolean awaitPositionsOnce() {
        long start = System.nanoTime();
        while (!hasWaited) {
            if (!source.hasMetadata()) {
                source.requestMetadata();
            }
            update(Duration.ofMillis(200));
            if (replay != null && !source.hasMetadata()) {
                return false;
            }
            hasWaited = (source.hasMetadata() && paused.isEmpty()) || System.nanoTime() - start > MAX_WAIT_NANOS;
        }
        return true;
    }

    /**
     * Requires that the engine has emitted all records of the last poll. An entry has the engine's own form, which is the offset
     * before the next record and the watermark, so any member can restore it. The engine ignores what follows them.
     */
    void beginSaving() {
        update(Duration.ZERO);
        seek = null;
        Set<Object> active = new HashSet<>(positioned);
        active.removeAll(paused);
        // Otherwise the marker that ends a transaction would count as an unread record once retention has deleted it.
        source.positions(active, Duration.ZERO).forEach(source::setNextOffset);
        for (Object partition : positioned) {
            long topicId =
                    gaps == null ? KafkaTopicIds.UNKNOWN : gaps.topicIds().of(partition);
            long[] value = {source.nextOffset(partition) - 1, source.watermarkOf(partition), topicId};
            saving.put(partition, source.nextOffset(partition));
            unsaved.add(Util.entry(BroadcastKey.broadcastKey(partition), value));
        }
    }

    /** Returns false if the outbox is full. */
    boolean saveTo(Outbox outbox) {
        while (!unsaved.isEmpty()
                && outbox.offerToSnapshot(
                        unsaved.peek().getKey(), unsaved.peek().getValue())) {
            unsaved.remove();
        }
        return unsaved.isEmpty();
    }

    void snapshotCompleted() {
        saved.putAll(saving);
    }

    /** Returns the offset of the next record, by partition. */
    Map<Object, Long> current() {
        Map<Object, Long> offsets = new HashMap<>();
        positioned.forEach(partition -> offsets.put(partition, source.nextOffset(partition)));
        return offsets;
    }

    Map<Object, Long> saved() {
        return saved;
    }

    /** If a later stage has failed on a record, it is among these. */
    List<String> describeReadSinceSnapshot() {
        List<String> ranges = new ArrayList<>();
        saved.forEach((partition, first) -> {
            long last = source.nextOffset(partition) - 1;
            if (last >= first) {
                ranges.add("offsets " + first + " to " + last + " in " + source.describe(partition));
            }
        });
        return ranges;
    }

    private String key(Object subject) {
        return "kafka/" + context.vertexName() + "/" + subject;
    }
}
