import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.RestartableException;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.Inbox;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.core.ProcessorMetaSupplier;
import com.hazelcast.jet.impl.AbstractJobProxy;
import com.hazelcast.jet.impl.processor.ProcessorWrapper;
import com.hazelcast.jet.impl.util.WrappingProcessorMetaSupplier;
import com.hazelcast.jet.kafka.KafkaProcessors;
import com.hazelcast.jet.kafka.KafkaSinks;
import com.hazelcast.jet.kafka.KafkaSources;
import com.hazelcast.jet.pipeline.*;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;

/** Writes topics and submits jobs that read them. It runs inside a test member. */
public class KafkaJobs {
    private static final Map<String, Producer<Integer, String>> OPEN = new HashMap<>();
    private static final Map<String, Integer> WRITTEN = new HashMap<>();
    private static final Set<String> SLOW = Collections.synchronizedSet(new HashSet<>());

    public static Object run(String[] command) throws Exception {
        switch (command[0]) {
            case "create":
                try (Admin admin = Admin.create(settings())) {
                    NewTopic topic = new NewTopic(command[1], Integer.parseInt(command[2]), (short) 1);
                    if (command.length > 3) topic.configs(Map.of("retention.ms", command[3]));
                    return admin.createTopics(List.of(topic)).all().get();
                }
            case "write":
                return write(command[1], Integer.parseInt(command[2]), command[3].equals("null") ? null : command[3], command.length > 4);
            case "transaction":
                try (Producer<Integer, String> producer =
                        new KafkaProducer<>(settings("transactional.id=closed"), new IntegerSerializer(), new StringSerializer())) {
                    producer.initTransactions();
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>(command[1], 0, "x"));
                    producer.commitTransaction();
                    return "committed";
                }
            case "begin":
                return begin(command[1], Arrays.copyOfRange(command, 2, command.length));
            case "filtered":
                return writeFilteredRecords(command[1]);
            case "commit":
            case "abort":
                try (Producer<Integer, String> producer = OPEN.remove(command[1])) {
                    if (command[0].equals("commit")) producer.commitTransaction();
                    else producer.abortTransaction();
                    return "ended";
                }
            case "grow":
                try (Admin admin = Admin.create(settings())) {
                    return admin.createPartitions(Map.of(command[1], NewPartitions.increaseTo(Integer.parseInt(command[2])))).all().get();
                }
            case "trim":
                try (Admin admin = Admin.create(settings())) {
                    RecordsToDelete before = RecordsToDelete.beforeOffset(Long.parseLong(command[2]));
                    return admin.deleteRecords(Map.of(new TopicPartition(command[1], 0), before)).all().get();
                }
            case "recreate":
                try (Admin admin = Admin.create(settings())) {
                    admin.deleteTopics(List.of(command[1])).all().get();
                    return admin.createTopics(List.of(new NewTopic(command[1], 1, (short) 1))).all().get();
                }
            case "retain":
                try (Admin admin = Admin.create(settings())) {
                    AlterConfigOp change = new AlterConfigOp(new ConfigEntry("retention.ms", command[2]), AlterConfigOp.OpType.SET);
                    return admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, command[1]), List.of(change))).all().get();
                }
            case "allow":
                try (Admin admin = Admin.create(settings())) {
                    ResourcePattern resource = new ResourcePattern(ResourceType.fromString(command[2]), command[3], PatternType.fromString(command[4]));
                    AccessControlEntry entry = new AccessControlEntry(command[1], "*", AclOperation.fromString(command[5]), AclPermissionType.ALLOW);
                    return admin.createAcls(List.of(new AclBinding(resource, entry))).all().get();
                }
            case "sum":
            case "twice":
            case "windows":
            case "expiry":
                return aggregate(command[1], command[0]);
            case "idling":
                return countWithIdleTimeout(command[1], Arrays.copyOfRange(command, 2, command.length));
            case "report":
                return Hazelcast.getAllHazelcastInstances().iterator().next().getMap("__jet.operator.staging").getOrDefault("kafka/" + command[1], "{}");
            case "delete":
                try (Admin admin = Admin.create(settings())) {
                    return admin.deleteTopics(List.of(command[1])).all().get();
                }
            case "append":
                return append(command[1], Integer.parseInt(command[2]), Integer.parseInt(command[3]), command[4].split(",", -1));
            case "transactions":
                try (Admin admin = Admin.create(settings())) {
                    return admin.listTransactions().all().get().size();
                }
            case "timeouts":
                return transactionTimeouts(command[1]);
            case "committed":
                try (Admin admin = Admin.create(settings())) {
                    return admin.listConsumerGroupOffsets(command[1]).partitionsToOffsetAndMetadata().get().values().stream()
                            .mapToLong(each -> each.offset())
                            .sum();
                }
            case "end":
                try (Admin admin = Admin.create(settings())) {
                    return endOffsets(admin, command[1]);
                }
            case "rate":
                return rate(command[1], Long.parseLong(command[2]), Long.parseLong(command[3]));
            case "crash":
                Job crashing = Hazelcast.getAllHazelcastInstances().iterator().next().getJet().getJob(Util.idFromString(command[1]));
                ((AbstractJobProxy<?, ?>) crashing).restart(false);
                return "restarted";
            case "duty":
                return System.setProperty("jetoperator." + command[1], command[2]);
            case "copy":
                return copy(command[1], Long.parseLong(command[2]), Arrays.copyOfRange(command, 3, command.length));
            case "stamped":
                return writeWithTimestamps(command[1], Arrays.copyOfRange(command, 2, command.length));
            case "results":
                return committedValues(command[1]);
            case "stepped":
                return copyInSteps(command[1], command[2], command.length > 3 ? command[3] : null);
            case "permit":
                return Stepped.of(command[1]).permits.addAndGet(Integer.parseInt(command[2]));
            case "failCommit":
                return Stepped.of(command[1]).failsCommit.getAndSet(true);
            case "steps":
                return Stepped.of(command[1]).prepared + " " + Stepped.of(command[1]).read;
            case "cancel":
                Hazelcast.getAllHazelcastInstances().iterator().next().getJet().getJobs().stream()
                        .filter(job -> !job.getStatus().isTerminal())
                        .forEach(job -> job.cancel());
                return "canceled";
            default:
                return read(command[1], Long.parseLong(command[2]), Long.parseLong(command[3]), Arrays.copyOfRange(command, 4, command.length));
        }
    }

    private static long endOffsets(Admin admin, String topic) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions()
                .forEach(each -> latest.put(new TopicPartition(topic, each.partition()), OffsetSpec.latest()));
        return admin.listOffsets(latest).all().get().values().stream().mapToLong(each -> each.offset()).sum();
    }

    /** Returns how many records per second the topic gets, while it grows from a fifth of the count to all of it. */
    private static long rate(String topic, long before, long count) throws Exception {
        try (Admin admin = Admin.create(settings())) {
            long first;
            long last;
            while ((first = endOffsets(admin, topic)) < before + count / 5) Thread.sleep(100);
            long began = System.nanoTime();
            while ((last = endOffsets(admin, topic)) < before + count) Thread.sleep(100);
            return (last - first) * 1_000_000_000 / (System.nanoTime() - began);
        }
    }

    private static Properties settings(String... more) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", "localhost:9092");
        for (String each : more) settings.put(each.split("=", 2)[0], each.split("=", 2)[1].replace('+', ' '));
        return settings;
    }

    /** A # in the value stands for the record's number. An uncommitted transaction stays open for the rest of the test. */
    private static Object write(String topic, int count, String value, boolean isUncommitted) {
        Properties settings = isUncommitted ? settings("transactional.id=open", "transaction.timeout.ms=900000") : settings();
        Producer<Integer, String> producer = new KafkaProducer<>(settings, new IntegerSerializer(), new StringSerializer());
        if (isUncommitted) {
            producer.initTransactions();
            producer.beginTransaction();
        }
        int first = WRITTEN.merge(topic, count, Integer::sum) - count;
        for (int key = first; key < first + count; key++) {
            producer.send(new ProducerRecord<>(topic, key, value == null ? null : value.replace("#", "" + key)));
        }
        producer.flush();
        if (!isUncommitted) producer.close();
        return count;
    }

    /** Writes records, each given as PARTITION:VALUE, in a transaction that stays open until "commit" or "abort". */
    private static Object begin(String topic, String[] records) {
        Properties settings = settings("transactional.id=" + topic, "transaction.timeout.ms=200000");
        Producer<Integer, String> producer = new KafkaProducer<>(settings, new IntegerSerializer(), new StringSerializer());
        OPEN.put(topic, producer);
        producer.initTransactions();
        producer.beginTransaction();
        for (String each : records) {
            String[] parts = each.split(":", 2);
            producer.send(new ProducerRecord<>(topic, Integer.valueOf(parts[0]), 0, parts[1]));
        }
        producer.flush();
        return records.length;
    }

    /** Keeps a transaction with records that are no times open in partition 1 nearly always, until the topic is deleted. */
    private static Object writeFilteredRecords(String topic) {
        Properties settings = settings("transactional.id=" + topic, "delivery.timeout.ms=31000");
        Thread.ofPlatform().daemon().start(() -> {
            try (Producer<Integer, String> producer = new KafkaProducer<>(settings, new IntegerSerializer(), new StringSerializer())) {
                producer.initTransactions();
                while (true) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>(topic, 1, 0, "other"));
                    LockSupport.parkNanos(1_000_000_000);
                    producer.commitTransaction();
                }
            }
        });
        return "writing";
    }

    /** Writes each of the Base64 values to one partition, this many times. */
    private static Object append(String topic, int partition, int times, String[] values) {
        // The first batch for a new partition can be refused, and later ones must not overtake it.
        Properties settings = settings("max.in.flight.requests.per.connection=1");
        try (Producer<Integer, byte[]> producer = new KafkaProducer<>(settings, new IntegerSerializer(), new ByteArraySerializer())) {
            for (int key = 0; key < times * values.length; key++) {
                producer.send(new ProducerRecord<>(topic, partition, key, Base64.getDecoder().decode(values[key % values.length])));
            }
        }
        return "appended";
    }

    /**
     * The source and the sink take this long for each record. The setting "snapshot" gives the job a guarantee, and may name its initial state.
     * The setting "peek" adds that stage.
     */
    private static String read(String topic, long sourceMillis, long sinkMillis, String... more) {
        Properties settings = settings(more);
        String snapshot = (String) settings.remove("snapshot");
        settings.putIfAbsent("auto.offset.reset", "earliest");
        settings.put("key.deserializer", IntegerDeserializer.class.getName());
        settings.put("value.deserializer", StringDeserializer.class.getName());
        Pipeline pipeline = Pipeline.create();
        StreamStage<Long> input = pipeline.readFrom(KafkaSources.kafka(settings, record -> pause(sourceMillis), topic))
                .withoutTimestamps()
                .setName("input")
                .setLocalParallelism(1);
        if (settings.remove("peek") != null) input = input.peek(item -> false, Object::toString);
        input.writeTo(SinkBuilder.sinkBuilder("output", context -> 0).receiveFn((state, item) -> pause(sinkMillis)).build());
        // The class gives the job a class loader of its own.
        JobConfig config = new JobConfig().addClass(KafkaJobs.class);
        if (snapshot != null) {
            config.setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE).setInitialSnapshotName(snapshot.isEmpty() ? null : snapshot);
        }
        return Hazelcast.getAllHazelcastInstances().iterator().next().getJet().newJob(pipeline, config).getIdString();
    }

    private static Object transactionTimeouts(String jobId) throws Exception {
        try (Admin admin = Admin.create(settings())) {
            List<String> ids = new ArrayList<>();
            for (TransactionListing each : admin.listTransactions().all().get()) {
                if (each.transactionalId().contains(jobId) && each.state() != TransactionState.EMPTY) ids.add(each.transactionalId());
            }
            Set<Long> timeouts = new TreeSet<>();
            admin.describeTransactions(ids).all().get().values().forEach(each -> timeouts.add(each.transactionTimeoutMs()));
            return timeouts;
        }
    }

    /** Copies a topic to TOPIC_out. The first record "slow" delays the next snapshot of another sink by ten seconds. */
    private static String copy(String topic, long snapshotMillis, String... more) {
        Properties settings = settings(more);
        settings.put("auto.offset.reset", "earliest");
        settings.put("key.deserializer", IntegerDeserializer.class.getName());
        settings.put("value.deserializer", StringDeserializer.class.getName());
        settings.put("key.serializer", IntegerSerializer.class.getName());
        settings.put("value.serializer", StringSerializer.class.getName());
        Pipeline pipeline = Pipeline.create();
        StreamStage<Map.Entry<Integer, String>> input =
                pipeline.readFrom(KafkaSources.<Integer, String>kafka(settings, topic)).withoutTimestamps().setLocalParallelism(1);
        input.writeTo(KafkaSinks.kafka(settings, topic + "_out")).setLocalParallelism(1);
        input.writeTo(SinkBuilder.sinkBuilder("slow", context -> 0)
                .<Map.Entry<Integer, String>>receiveFn((state, item) -> pause(item.getValue().equals("slow") && SLOW.add(topic) ? 10_000 : 0))
                .build());
        JobConfig config = new JobConfig()
                .setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
                .setSnapshotIntervalMillis(snapshotMillis)
                .setSuspendOnFailure(true);
        return Hazelcast.getAllHazelcastInstances().iterator().next().getJet().newJob(pipeline, config).getIdString();
    }

    /** Writes records, each given as PARTITION:TIMESTAMP:VALUE. */
    private static Object writeWithTimestamps(String topic, String[] records) {
        Properties settings = settings("max.in.flight.requests.per.connection=1");
        try (Producer<Integer, String> producer = new KafkaProducer<>(settings, new IntegerSerializer(), new StringSerializer())) {
            for (String each : records) {
                String[] parts = each.split(":", 3);
                producer.send(new ProducerRecord<>(topic, Integer.valueOf(parts[0]), Long.valueOf(parts[1]), 0, parts[2]));
            }
        }
        return records.length;
    }

    /** Returns what a read_committed consumer finds in a topic with one partition. */
    private static Object committedValues(String topic) {
        Properties settings = settings("isolation.level=read_committed", "fetch.max.wait.ms=20");
        try (KafkaConsumer<Integer, String> consumer = new KafkaConsumer<>(settings, new IntegerDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            List<String> values = new ArrayList<>();
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            return String.join(",", values);
        }
    }

    /** Copies a topic to the topic with the job's name. Each snapshot waits for a permit, with its transaction prepared. */
    private static String copyInSteps(String name, String topic, String snapshot) {
        Properties settings = settings("auto.offset.reset=earliest");
        settings.put("key.deserializer", IntegerDeserializer.class.getName());
        settings.put("value.deserializer", StringDeserializer.class.getName());
        settings.put("key.serializer", IntegerSerializer.class.getName());
        settings.put("value.serializer", StringSerializer.class.getName());
        ProcessorMetaSupplier sink = KafkaProcessors.<String, Integer, String>writeKafkaP(settings, name, value -> 0, value -> value, true);
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(KafkaSources.<Integer, String, String>kafka(settings, record -> record.value(), topic))
                .withoutTimestamps()
                .setLocalParallelism(1)
                .filter(value -> Stepped.of(name).read.incrementAndGet() > 0)
                .setLocalParallelism(1)
                .writeTo(Sinks.fromProcessor("sink", new WrappingProcessorMetaSupplier(sink, each -> new SteppedSink(each, name))))
                .setLocalParallelism(1);
        JobConfig config = new JobConfig()
                .setName(name)
                .setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
                .setSnapshotIntervalMillis(200)
                .setSuspendOnFailure(true)
                .setInitialSnapshotName(snapshot);
        return Hazelcast.getAllHazelcastInstances().iterator().next().getJet().newJob(pipeline, config).getIdString();
    }

    /** The progress of one such job, on a cluster of one member. */
    static class Stepped {
        private static final Map<String, Stepped> JOBS = new ConcurrentHashMap<>();
        final AtomicInteger permits = new AtomicInteger();
        final AtomicInteger prepared = new AtomicInteger();
        final AtomicInteger read = new AtomicInteger();
        final AtomicBoolean failsCommit = new AtomicBoolean();

        static Stepped of(String name) {
            return JOBS.computeIfAbsent(name, any -> new Stepped());
        }
    }

    static class SteppedSink extends ProcessorWrapper {
        private final Stepped job;
        private boolean isPrepared;
        private boolean hasWritten;

        SteppedSink(Processor sink, String name) {
            super(sink);
            job = Stepped.of(name);
        }

        @Override
        public void process(int ordinal, Inbox inbox) {
            super.process(ordinal, inbox);
            hasWritten |= inbox.isEmpty();
        }

        @Override
        public boolean snapshotCommitPrepare() {
            if (!isPrepared && (isPrepared = super.snapshotCommitPrepare())) job.prepared.incrementAndGet();
            return isPrepared && job.permits.get() >= job.prepared.get();
        }

        @Override
        public boolean snapshotCommitFinish(boolean success) {
            if (hasWritten && job.failsCommit.getAndSet(false)) throw new RestartableException("crash");
            isPrepared = false;
            return super.snapshotCommitFinish(success);
        }
    }

    /** Fails on the value "deserializer". For a value that is a URL, it gets the number from there, like a schema from a registry. */
    public static class StrictDeserializer extends StringDeserializer {
        @Override
        public String deserialize(String topic, byte[] data) {
            return requireValid(super.deserialize(topic, data));
        }

        @Override
        public String deserialize(String topic, Headers headers, ByteBuffer data) {
            return requireValid(super.deserialize(topic, headers, data));
        }

        private static String requireValid(String value) {
            if (value.equals("deserializer")) throw new IllegalArgumentException("not valid");
            if (!value.startsWith("http://127.0.0.1:")) return value;
            try (InputStream response = URI.create(value).toURL().openStream()) {
                return new String(response.readAllBytes());
            } catch (IOException failure) {
                throw new SerializationException("Error retrieving the schema", failure);
            }
        }
    }

    /** Counts the times in topics in windows of 100, and filters other values out. Partitions can be idle after two seconds. */
    private static String countWithIdleTimeout(String map, String[] topics) {
        Properties settings = settings("key.deserializer=" + IntegerDeserializer.class.getName(), "auto.offset.reset=earliest");
        settings.put("value.deserializer", StringDeserializer.class.getName());
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(KafkaSources.<Integer, String, Long>kafka(
                                settings, record -> record.value().matches("\\d+") ? Long.valueOf(record.value()) : null, topics)
                        .setPartitionIdleTimeout(2_000))
                .withTimestamps(time -> time, 0)
                .setLocalParallelism(2)
                .window(WindowDefinition.tumbling(100))
                .aggregate(AggregateOperations.counting())
                .writeTo(Sinks.map(map, window -> window.end(), window -> window.result()));
        JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE).setSnapshotIntervalMillis(500);
        return Hazelcast.getAllHazelcastInstances().iterator().next().getJet().newJob(pipeline, config).getIdString();
    }

    /** Adds up a topic's numbers, counts them as times in windows of a second, or lets each expire as a key. The job and its map have the topic's name. */
    private static String aggregate(String topic, String kind) {
        Properties settings = settings("key.deserializer=" + IntegerDeserializer.class.getName());
        settings.put("value.deserializer", StrictDeserializer.class.getName());
        Pipeline pipeline = Pipeline.create();
        StreamSourceStage<Long> numbers =
                pipeline.readFrom(KafkaSources.<Integer, String, Long>kafka(settings, record -> Long.valueOf(record.value()), topic));
        if (kind.equals("windows")) {
            numbers.withTimestamps(time -> time, 0)
                    .setLocalParallelism(1)
                    .window(WindowDefinition.tumbling(1_000))
                    .aggregate(AggregateOperations.counting())
                    .writeTo(Sinks.map(topic, window -> window.end(), window -> window.result()));
        } else if (kind.equals("expiry")) {
            numbers.withTimestamps(time -> time, 0)
                    .setLocalParallelism(1)
                    .groupingKey(time -> time)
                    .<long[], Long>mapStateful(1_000, () -> new long[0], (state, key, time) -> null, (state, key, watermark) -> key)
                    .setLocalParallelism(1)
                    .writeTo(Sinks.map(topic, key -> key, key -> 1));
        } else {
            numbers.withoutTimestamps()
                    .setLocalParallelism(1)
                    .map(number -> {
                        if (number < 0) throw new IllegalArgumentException("negative");
                        return number;
                    })
                    .rollingAggregate(AggregateOperations.summingLong(number -> number))
                    .writeTo(Sinks.map(topic, sum -> "sum", sum -> sum));
        }
        if (kind.equals("twice")) {
            pipeline.readFrom(KafkaSources.<Integer, String>kafka(settings, topic))
                    .withoutTimestamps()
                    .setName("lenient")
                    .setLocalParallelism(1)
                    .rollingAggregate(AggregateOperations.counting())
                    .writeTo(Sinks.map(topic + "_count", count -> "count", count -> count));
        }
        JobConfig config = new JobConfig()
                .setName(topic)
                .setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
                .setSnapshotIntervalMillis(500)
                .setSuspendOnFailure(true);
        return Hazelcast.getAllHazelcastInstances().iterator().next().getJet().newJob(pipeline, config).getIdString();
    }

    private static Long pause(long millis) throws InterruptedException {
        if (millis > 0) Thread.sleep(millis);
        return millis;
    }
}
