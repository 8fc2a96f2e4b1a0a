package jetagent.kafka;

import static jetagent.common.Reflection.call;

import com.hazelcast.jet.Traverser;
import com.hazelcast.jet.Traversers;
import com.hazelcast.jet.core.AbstractProcessor;
import com.hazelcast.jet.core.EventTimeMapper;
import com.hazelcast.jet.core.Processor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import jetagent.common.Fields;
import jetagent.common.PrivateField;
import jetagent.common.Reflection;

/** The internals of one of the engine's Kafka sources. A partition is a {@code TopicPartition} of the source's own client. */
final class KafkaSource {
    final Processor processor;

    private final PrivateField<Object> consumer;
    private final PrivateField<Long> nextMetadataCheck;
    private final Map<Object, Integer> assignment;
    private final Map<String, long[]> offsets;
    private final EventTimeMapper<?> eventTimes;
    private final PrivateField<Traverser<?>> polled;
    private final Method emit;
    private final Method assignPartitions;
    private final Method topic;
    private final Method number;
    private final Method position;
    private final Method seek;
    private final Method seekToBeginning;
    private final Method seekToEnd;
    private final Method pause;
    private final Method resume;
    private final Method commitAsync;
    private final Method recordTopic;
    private final Method recordPartition;
    private final Method recordOffset;
    private final Constructor<?> committedOffset;
    private final Constructor<?> newPartition;

    KafkaSource(Processor processor) throws ReflectiveOperationException {
        this.processor = processor;
        consumer = new PrivateField<>(processor, "consumer");
        nextMetadataCheck = new PrivateField<>(processor, "nextMetadataCheck");
        assignment = new PrivateField<Map<Object, Integer>>(processor, "currentAssignment").get();
        offsets = new PrivateField<Map<String, long[]>>(processor, "offsets").get();
        eventTimes = new PrivateField<EventTimeMapper<?>>(processor, "eventTimeMapper").get();
        polled = new PrivateField<>(processor, "traverser");
        emit = AbstractProcessor.class.getDeclaredMethod("emitFromTraverser", Traverser.class);
        emit.setAccessible(true);
        assignPartitions = processor.getClass().getDeclaredMethod("assignPartitions");
        assignPartitions.setAccessible(true);

        Class<?> api = Fields.find(processor, "consumer").getType();
        Class<?> partition = clientClass(api, "common.TopicPartition");
        newPartition = partition.getConstructor(String.class, int.class);
        topic = partition.getMethod("topic");
        number = partition.getMethod("partition");
        position = api.getMethod("position", partition, Duration.class);
        seek = api.getMethod("seek", partition, long.class);
        seekToBeginning = api.getMethod("seekToBeginning", Collection.class);
        seekToEnd = api.getMethod("seekToEnd", Collection.class);
        pause = api.getMethod("pause", Collection.class);
        resume = api.getMethod("resume", Collection.class);
        commitAsync =
                api.getMethod("commitAsync", Map.class, clientClass(api, "clients.consumer.OffsetCommitCallback"));
        Class<?> record = clientClass(api, "clients.consumer.ConsumerRecord");
        recordTopic = record.getMethod("topic");
        recordPartition = record.getMethod("partition");
        recordOffset = record.getMethod("offset");
        committedOffset = clientClass(api, "clients.consumer.OffsetAndMetadata").getConstructor(long.class);
    }

    /** @param name relative to the package {@code org.apache.kafka} */
    Class<?> clientClass(String name) throws ReflectiveOperationException {
        return clientClass(Fields.find(processor, "consumer").getType(), name);
    }

    private static Class<?> clientClass(Class<?> consumerApi, String name) throws ClassNotFoundException {
        String qualified = consumerApi.getName().replaceFirst("clients\\.consumer\\.\\w+$", "") + name;
        return Class.forName(qualified, false, consumerApi.getClassLoader());
    }

    /** Returns the object that has the consumer's fields. Kafka 3.7 has moved them into a delegate. */
    Object consumerState() throws ReflectiveOperationException {
        return Fields.field(consumer.get(), "delegate", consumer.get());
    }

    /** The engine schedules the next check only after a response. */
    boolean hasMetadata() {
        return nextMetadataCheck.get() != Long.MIN_VALUE;
    }

    /** Waits for up to a second. */
    void requestMetadata() {
        call(assignPartitions, processor);
    }

    /** The partitions of this processor. The set only grows. */
    Set<Object> partitions() {
        return assignment.keySet();
    }

    Set<String> topics() {
        return offsets.keySet();
    }

    int partitionCount(String name) {
        return offsets.get(name).length;
    }

    /** Includes the partitions of the other processors. */
    List<Object> allPartitionsOf(String name) {
        List<Object> all = new ArrayList<>();
        try {
            for (int each = 0; each < partitionCount(name); each++) {
                all.add(newPartition.newInstance(name, each));
            }
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
        return all;
    }

    String topicOf(Object partition) {
        return (String) call(topic, partition);
    }

    int numberOf(Object partition) {
        return (Integer) call(number, partition);
    }

    String topicOfRecord(Object record) {
        return (String) call(recordTopic, record);
    }

    int partitionOfRecord(Object record) {
        return (Integer) call(recordPartition, record);
    }

    long offsetOfRecord(Object record) {
        return (Long) call(recordOffset, record);
    }

    String describe(Object partition) {
        return "partition " + numberOf(partition) + " of topic " + topicOf(partition);
    }

    /** Follows the last record that the engine has emitted or restored. It is 0 if there is none. */
    long nextOffset(Object partition) {
        return offsets.get(topicOf(partition))[numberOf(partition)] + 1;
    }

    /** Does not move the consumer. */
    void setNextOffset(Object partition, long offset) {
        offsets.get(topicOf(partition))[numberOf(partition)] = offset - 1;
    }

    EventTimeMapper<?> eventTimes() {
        return eventTimes;
    }

    /** The partition's place in the arrays of {@link #eventTimes}. */
    int indexOf(Object partition) {
        return assignment.get(partition);
    }

    long watermarkOf(Object partition) {
        return eventTimes.getWatermark(indexOf(partition));
    }

    /** Emits the rest of the last poll, as the engine does before the next one. Returns false if the outbox is full. */
    boolean emitPolled() {
        return (Boolean) call(emit, processor, polled.get());
    }

    /** Requires that {@link #emitPolled} has succeeded. */
    void emitNext(Object item) {
        polled.set(Traversers.singleton(item));
    }

    /** Returns the offset of the next record, for those partitions whose position the consumer knows. */
    Map<Object, Long> positions(Collection<Object> partitions, Duration wait) {
        Map<Object, Long> known = new HashMap<>();
        Duration remaining = wait;
        for (Object partition : partitions) {
            try {
                known.put(partition, (Long) call(position, consumer.get(), partition, remaining));
            } catch (RuntimeException failure) {
                if (!Reflection.isCausedBy(failure, "TimeoutException")) {
                    throw failure;
                }
                remaining = Duration.ZERO;
            }
        }
        return known;
    }

    void moveTo(Object partition, long offset) {
        call(seek, consumer.get(), partition, offset);
        setNextOffset(partition, offset);
    }

    void seekToBeginning(Object partition) {
        call(seekToBeginning, consumer.get(), Collections.singleton(partition));
    }

    void seekToEnd(Object partition) {
        call(seekToEnd, consumer.get(), Collections.singleton(partition));
    }

    void pause(Object partition) {
        call(pause, consumer.get(), Collections.singleton(partition));
    }

    void resume(Object partition) {
        call(resume, consumer.get(), Collections.singleton(partition));
    }

    /** Does not wait. The client logs a failure, as it does for its automatic commits. */
    void commit(Map<Object, Long> positions) {
        Map<Object, Object> request = new HashMap<>();
        try {
            for (Map.Entry<Object, Long> each : positions.entrySet()) {
                request.put(each.getKey(), committedOffset.newInstance(each.getValue()));
            }
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
        call(commitAsync, consumer.get(), request, null);
    }
}
