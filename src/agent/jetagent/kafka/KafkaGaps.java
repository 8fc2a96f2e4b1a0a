package jetagent.kafka;

import static jetagent.common.Fields.field;
import static jetagent.common.Reflection.call;

import com.hazelcast.jet.core.Processor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Finds the partitions that no longer have a job's next record, moves the job to their oldest one, and reports the gap. The
 * client would silently continue at the end, or at the old offset of a new topic (docs/design/kafka.md#gaps).
 */
final class KafkaGaps {
    private final KafkaSource source;
    private final Processor.Context context;
    private final KafkaTopicIds topicIds;
    private final Object subscriptions;
    private final Method needingReset;
    private final boolean isResetUnset;
    private final boolean resetsToOldest;
    private final Map<Object, Gap> open = new HashMap<>();

    KafkaGaps(KafkaSource source, KafkaTopicIds topicIds, Processor.Context context)
            throws ReflectiveOperationException {
        this.source = source;
        this.context = context;
        this.topicIds = topicIds;
        subscriptions = field(source.consumerState(), "subscriptions");
        needingReset = subscriptions.getClass().getMethod("partitionsNeedingReset", long.class);
        isResetUnset = KafkaSettings.leavesUnset("auto.offset.reset", source, context);
        String strategy = field(subscriptions, "defaultResetStrategy").toString();
        resetsToOldest = strategy.toLowerCase(Locale.ROOT).contains("earliest");
    }

    KafkaTopicIds topicIds() {
        return topicIds;
    }

    /**
     * Returns those of the partitions that have just lost their position. It must precede each poll: one poll gets the brokers'
     * refusal or the new topic's ID, and only the next one acts on it.
     */
    List<Object> findAmong(Set<Object> positioned) {
        Set<Object> displaced = topicIds.recreated();
        displaced.addAll((Collection<?>) call(needingReset, subscriptions, Long.MAX_VALUE));
        List<Object> found = new ArrayList<>();
        for (Object partition : displaced) {
            if (positioned.contains(partition) && !open.containsKey(partition)) {
                open.put(partition, new Gap(source.nextOffset(partition)));
                found.add(partition);
                if (isResetUnset || resetsToOldest) {
                    source.seekToBeginning(partition);
                }
            }
        }
        return found;
    }

    /** Returns false if the partition must not continue at this position, and waits for another. */
    boolean accept(Object partition, long position) {
        Gap gap = open.get(partition);
        if (gap != null) {
            boolean isRecreated = topicIds.isRecreated(partition);
            // The log was cut off at its end, or the brokers are other ones. The job may have read all of it already.
            if (position < gap.expected && !isRecreated && isResetUnset && !gap.isAtEnd) {
                gap.isAtEnd = true;
                source.seekToEnd(partition);
                return false;
            }
            if (isRecreated || position != gap.expected) {
                report(describe(partition, gap.expected, position));
            }
            open.remove(partition);
        }
        topicIds.adopt(partition);
        return true;
    }

    private String describe(Object partition, long expected, long position) {
        boolean isRecreated = topicIds.isRecreated(partition);
        String place = " in " + source.describe(partition);
        if (!isRecreated && position > expected) {
            return "offsets " + expected + " to " + (position - 1) + place;
        }
        return "offsets from " + expected + place + ", which " + (isRecreated ? "was recreated" : "has become shorter")
                + " (continued at " + position + ")";
    }

    private void report(String gap) {
        context.logger().severe("Kafka no longer has records that the job has not read: " + gap + ".");
        KafkaReport.add(context, "lostInput", "", Collections.singleton(gap));
    }

    private static final class Gap {
        final long expected;
        boolean isAtEnd;

        Gap(long expected) {
            this.expected = expected;
        }
    }
}
