import static com.hazelcast.jet.Util.entry;
import static com.hazelcast.jet.aggregate.AggregateOperations.counting;
import static com.hazelcast.jet.aggregate.AggregateOperations.summingLong;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.ServiceFactories;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.test.TestSources;
import com.hazelcast.map.IMap;
import java.util.Collections;
import java.util.List;
import java.util.Map.Entry;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** A client whose jobs bring their own classes. Its arguments are an address and {@code scenario=runs}, and it prints one result for each scenario. */
public final class OwnClasses {
    record Key(String account) {}

    record Rate(int percent) {}

    record Price(long cents) {}

    /** The engine creates a class without a default constructor in another way. */
    static final class Count {
        long value;

        Count(long value) {
            this.value = value;
        }
    }

    private static HazelcastInstance client;

    public static void main(String[] args) {
        ClientConfig config = new ClientConfig().setClusterName("orders");
        config.getNetworkConfig().addAddress(args[0]);
        client = HazelcastClient.newHazelcastClient(config);
        client.getMap("prices").set(7L, new Price(7));
        for (int index = 1; index < args.length; index++) {
            String[] scenario = args[index].split("=");
            try {
                System.out.println(run(scenario[0], Integer.parseInt(scenario[1])) ? "exact" : "wrong");
            } catch (RuntimeException failure) {
                System.out.println(failure.toString().replace('\n', ' '));
            }
        }
        client.shutdown();
    }

    private static boolean run(String scenario, int runs) {
        return switch (scenario) {
            case "key" -> stream(runs, in -> in.groupingKey(n -> new Key("a")).rollingAggregate(counting()).map(Entry::getValue));
            case "state" -> stream(runs, in -> in.groupingKey(n -> new Key("a")).mapStateful(() -> new Count(0), (count, key, n) -> ++count.value));
            case "batch" -> batch(runs);
            case "lookup" -> lookUpUnloadedClass(runs);
            default -> throw new IllegalArgumentException(scenario);
        };
    }

    /** The stage counts its input, so its highest result must equal the last number. */
    private static boolean stream(int runs, Function<StreamStage<Long>, StreamStage<Long>> count) {
        IMap<String, Long> latest = client.getMap("latest");
        Pipeline pipeline = Pipeline.create();
        StreamStage<Long> numbers = pipeline.readFrom(SourceBuilder.stream("numbers", context -> new long[1])
                .<Long>fillBufferFn((last, buffer) -> {
                    Thread.sleep(10);
                    buffer.add(++last[0]);
                })
                .createSnapshotFn(last -> last[0])
                .restoreSnapshotFn((last, saved) -> last[0] = saved.get(0))
                .build()).withoutTimestamps();
        numbers.map(n -> entry("input", n)).setLocalParallelism(1).writeTo(Sinks.map("latest"));
        count.apply(numbers).writeTo(Sinks.list("counts"));
        latest.clear();
        client.getList("counts").clear();
        Job job = client.getJet().newJob(pipeline, jobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE));
        for (int run = 1; run <= runs; run++) {
            await(job, () -> latest.containsKey("input") && job.getStatus() == JobStatus.RUNNING);
            job.suspend();
            await(job, () -> job.getStatus() == JobStatus.SUSPENDED);
            if (run < runs) {
                latest.clear();
                job.resume();
            }
        }
        job.cancel();
        return client.<Long>getList("counts").stream().max(Long::compare).orElseThrow().equals(latest.get("input"));
    }

    /** The lookup finishes on a thread that belongs to no job. */
    private static boolean batch(int runs) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(Sources.<Long, Price>map("prices"))
                .map(price -> price.getValue().cents())
                .mapUsingIMap("prices", cents -> cents, (Long cents, Price price) -> price.cents())
                .aggregate(summingLong(cents -> cents))
                .writeTo(Sinks.list("sums"));
        for (int run = 0; run < runs; run++) {
            client.getJet().newJob(pipeline, jobConfig()).join();
            if (!client.getList("sums").remove(0).equals(7L)) {
                return false;
            }
        }
        return true;
    }

    /** An operation thread delivers the result, and must not be the one that loads its class. */
    private static boolean lookUpUnloadedClass(int runs) {
        client.getMap("rates").set(1, new Rate(1));
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.items(1))
                .mapUsingService(ServiceFactories.iMapService("rates").toNonCooperative(), (rates, key) -> {
                    var lookups = Stream.generate(() -> rates.getAsync(key).toCompletableFuture()).limit(20).toList();
                    return lookups.stream().allMatch(lookup -> lookup.join() instanceof Record);
                })
                .writeTo(Sinks.list("found"));
        for (int run = 0; run < runs; run++) {
            client.getJet().newJob(pipeline, jobConfig()).join();
        }
        return List.copyOf(client.getList("found")).equals(Collections.nCopies(runs, true));
    }

    private static JobConfig jobConfig() {
        return new JobConfig().addJar(OwnClasses.class.getProtectionDomain().getCodeSource().getLocation());
    }

    private static void await(Job job, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (job.getStatus() == JobStatus.FAILED) {
                job.join();
            }
            LockSupport.parkNanos(20_000_000);
        }
    }
}
