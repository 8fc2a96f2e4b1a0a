package restarts;

import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.WindowDefinition;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Runs each job in turns with and without the patches on the same three members, so both sides share the compiled code and the noise. */
public final class Throughput {
    private static final int KEYS = 100_000;
    private static final int JOURNAL_EVENTS = 2_000_000;
    private static final LongAdder PROCESSED = new LongAdder();

    private final int rounds;
    private JetInstance jet;

    private Throughput(int rounds) {
        this.rounds = rounds;
    }

    public static void main(String[] arguments) throws Exception {
        try {
            new Throughput(Integer.parseInt(arguments[0])).run();
        } catch (Exception failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private void run() throws Exception {
        start(5701);
        compare("window", 5_000_000, pipeline -> window(numbers(pipeline)));
        compareSinks("");
        fillJournal();
        // The lag covers the engine's batches, so that it drops no events and both sides do the same work.
        compare(
                "window over a journal's backlog",
                JOURNAL_EVENTS,
                pipeline -> window(pipeline.readFrom(Sources.<Long, Long>mapJournal("bench_journal", START_FROM_OLDEST))
                        .withTimestamps(entry -> entry.getValue() / 100, 5_000)
                        .map(Map.Entry::getValue)));
        Hazelcast.getAllHazelcastInstances()
                .forEach(member -> member.getLifecycleService().terminate());
        start(6701);
        compareSinks(", 2 ms between members");
    }

    private void compareSinks(String suffix) throws Exception {
        compare(
                "map sink" + suffix,
                600_000,
                pipeline -> numbers(pipeline).writeTo(Sinks.map("latest", Throughput::key, Throughput::count)));
        compare(
                "merging sink" + suffix,
                100_000,
                pipeline -> numbers(pipeline)
                        .writeTo(Sinks.mapWithMerging("sums", Throughput::key, Throughput::count, Long::sum)));
    }

    /** Members that are addressed by other ports than their own are behind slow links. */
    private void start(int firstPublicPort) throws Exception {
        for (int index = 0; index < 3; index++) {
            Config config = Members.config().setProperty("hazelcast.partition.count", "271");
            config.getMapConfigs()
                    .get("*_journal")
                    .setBackupCount(0)
                    .getEventJournalConfig()
                    .setCapacity(2 * JOURNAL_EVENTS);
            config.getNetworkConfig()
                    .setPublicAddress("127.0.0.1:" + (firstPublicPort + index))
                    .getJoin()
                    .getTcpIpConfig()
                    .setMembers(Collections.singletonList("127.0.0.1:" + firstPublicPort));
            if (firstPublicPort != 5701) {
                SlowLink.open(firstPublicPort + index, 5701 + index);
            }
            jet = Members.start(config);
        }
        while (jet.getCluster().getMembers().size() < 3
                || !jet.getHazelcastInstance().getPartitionService().isClusterSafe()) {
            Thread.sleep(100);
        }
    }

    private void fillJournal() {
        Map<Long, Long> batch = new HashMap<>();
        for (long number = 0; number < JOURNAL_EVENTS; number++) {
            batch.put(key(number), number);
            if (batch.size() == 10_000) {
                jet.getMap("bench_journal").putAll(batch);
                batch.clear();
            }
        }
    }

    private static StreamStage<Long> numbers(Pipeline pipeline) {
        return pipeline.readFrom(SourceBuilder.timestampedStream("numbers", context -> new long[1])
                        .<Long>fillBufferFn((next, buffer) -> {
                            for (int index = 0; index < 1_024; index++) {
                                buffer.add(next[0], next[0]++ / 100);
                            }
                        })
                        .distributed(1)
                        .build())
                .withNativeTimestamps(0);
    }

    private static void window(StreamStage<Long> numbers) {
        numbers.map(Throughput::count)
                .groupingKey(number -> number % 1_000)
                .window(WindowDefinition.sliding(10_000, 1_000))
                .aggregate(counting())
                .writeTo(Sinks.noop());
    }

    private static Long key(Long number) {
        return number % KEYS;
    }

    private static Long count(Long number) {
        PROCESSED.increment();
        return number;
    }

    private void compare(String name, long events, Consumer<Pipeline> stages) throws Exception {
        double[] ratios = new double[rounds];
        double plainSeconds = 0;
        for (int round = -3; round < rounds; round++) {
            Map<String, Double> seconds = new HashMap<>();
            for (String isPatched : round % 2 == 0 ? Arrays.asList("true", "false") : Arrays.asList("false", "true")) {
                for (String duty : Arrays.asList("orderMapWrites", "journalWatermarks", "patchWindows")) {
                    System.setProperty("jetoperator." + duty, isPatched);
                }
                seconds.put(isPatched, measure(events, stages));
            }
            if (round >= 0) {
                ratios[round] = seconds.get("false") / seconds.get("true");
                plainSeconds += seconds.get("false");
            }
        }
        Arrays.sort(ratios);
        System.out.printf(
                "%s: %.2f (quartiles %.2f and %.2f) of the engine's %.0f events per second%n",
                name,
                ratios[rounds / 2],
                ratios[rounds / 4],
                ratios[rounds * 3 / 4],
                0.9 * events * rounds / plainSeconds);
    }

    /** The first tenth of the events fills the queues, and is not timed. */
    private double measure(long events, Consumer<Pipeline> stages) throws Exception {
        Pipeline pipeline = Pipeline.create();
        stages.accept(pipeline);
        PROCESSED.reset();
        Job job = jet.newJob(pipeline);
        long start = timeOf(events / 10);
        long end = timeOf(events);
        job.cancel();
        job.getFuture().exceptionally(canceled -> null).join();
        // The last writes outlive the job.
        Thread.sleep(150);
        return (end - start) / 1e9;
    }

    private static long timeOf(long processed) throws InterruptedException {
        while (PROCESSED.sum() < processed) {
            Thread.sleep(2);
        }
        return System.nanoTime();
    }
}
