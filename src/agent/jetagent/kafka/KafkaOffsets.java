package jetagent.kafka;

import static jetagent.common.Fields.field;
import static jetagent.common.Reflection.call;

import com.hazelcast.jet.JetException;
import com.hazelcast.jet.core.Processor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Asks the brokers for the offsets of a source's partitions. For the source's own consumer, a partition ends at its first
 * open transaction, so this class has another one. That and its thread exist from the first question until {@link #close}.
 */
final class KafkaOffsets {
    private final KafkaSource source;
    private final Processor.Context context;
    private final Method partitionsFor;
    private final Method beginningOffsets;
    private final Method endOffsets;
    private final Method offsetsForTimes;
    private final Method offsetAtTime;

    private ExecutorService thread;
    private AutoCloseable consumer;

    KafkaOffsets(KafkaSource source, Processor.Context context) throws ReflectiveOperationException {
        this.source = source;
        this.context = context;
        Class<?> api = source.clientClass("clients.consumer.Consumer");
        partitionsFor = api.getMethod("partitionsFor", String.class);
        beginningOffsets = api.getMethod("beginningOffsets", Collection.class);
        endOffsets = api.getMethod("endOffsets", Collection.class);
        offsetsForTimes = api.getMethod("offsetsForTimes", Map.class);
        offsetAtTime = source.clientClass("clients.consumer.OffsetAndTimestamp").getMethod("offset");
    }

    Map<Object, Long> oldest(Collection<Object> partitions) {
        return await(beginningOffsets, partitions);
    }

    Map<Object, Long> ends(Collection<Object> partitions) {
        return await(endOffsets, partitions);
    }

    /** Leaves out the partitions that have no record from that time on. */
    Map<Object, Long> firstSince(Collection<Object> partitions, long millis) {
        Map<Object, Long> times = new HashMap<>();
        partitions.forEach(partition -> times.put(partition, Math.max(0, millis)));
        Map<Object, Long> found = new HashMap<>();
        await(offsetsForTimes, times).forEach((partition, record) -> {
            if (record != null) {
                found.put(partition, (Long) call(offsetAtTime, record));
            }
        });
        return found;
    }

    /** A partition that no longer exists ends before every position. */
    @SuppressWarnings("unchecked")
    Future<Map<Object, Long>> requestEnds(Collection<Object> partitions) {
        return submit(() -> {
            Map<Object, Long> ends = new HashMap<>();
            List<Object> existing = new ArrayList<>();
            for (Object partition : partitions) {
                List<?> all = (List<?>) call(partitionsFor, consumer(), source.topicOf(partition));
                if (all != null && source.numberOf(partition) < all.size()) {
                    existing.add(partition);
                } else {
                    ends.put(partition, Long.MIN_VALUE);
                }
            }
            ends.putAll((Map<Object, Long>) call(endOffsets, consumer(), existing));
            return ends;
        });
    }

    /** Waits for the brokers, and throws after the client's timeout. */
    @SuppressWarnings("unchecked")
    private <V> Map<Object, V> await(Method query, Object argument) {
        try {
            return submit(() -> (Map<Object, V>) call(query, consumer(), argument))
                    .get();
        } catch (ExecutionException failure) {
            throw new JetException(failure.getCause());
        } catch (InterruptedException canceled) {
            Thread.currentThread().interrupt();
            throw new JetException(canceled);
        }
    }

    /** The thread inherits the job's class loader, which the consumer needs for its deserializers. */
    private <T> Future<T> submit(Callable<T> question) {
        if (thread == null) {
            thread = Executors.newSingleThreadExecutor(task -> {
                Thread created = new Thread(task, "jet-operator-kafka-offsets");
                created.setDaemon(true);
                return created;
            });
        }
        return thread.submit(question);
    }

    private Object consumer() throws ReflectiveOperationException {
        if (consumer == null) {
            consumer = (AutoCloseable) consumers().apply(context);
        }
        return consumer;
    }

    @SuppressWarnings("unchecked")
    private Function<Processor.Context, Object> consumers() throws ReflectiveOperationException {
        try {
            return KafkaSettings.consumers(source, "read_uncommitted");
        } catch (NoSuchMethodException hiddenSettings) {
            return (Function<Processor.Context, Object>) field(source.processor, "kafkaConsumerFn");
        }
    }

    /** Interrupts a question that is waiting for the brokers. */
    void close() throws Exception {
        if (thread != null) {
            thread.shutdownNow();
            if (thread.awaitTermination(10, TimeUnit.SECONDS) && consumer != null) {
                consumer.close();
            }
        }
    }
}
