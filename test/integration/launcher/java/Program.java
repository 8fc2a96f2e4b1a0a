package programs;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.jet.Jet;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.test.TestSources;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

/** A user's program. The first argument selects how it behaves. Its job writes a running count to the map "counts". */
public final class Program {
    public static void main(String[] args) throws Exception {
        JetInstance jet = Jet.bootstrappedInstance();
        JobConfig config = new JobConfig().setName("own-name").setInitialSnapshotName("own-snapshot")
                .setMetricsEnabled(false).setSnapshotIntervalMillis(300).setProcessingGuarantee(ProcessingGuarantee.AT_LEAST_ONCE);
        switch (args[0]) {
            case "join":
                jet.getMap("arguments").put("given", String.join("|", Arrays.copyOfRange(args, 1, args.length)));
                Job job = jet.newJob(counting(null), config);
                try {
                    job.join();
                } finally {
                    job.cancel();
                }
                break;
            case "replace":
                jet.getJobs().forEach(Job::cancel);
                jet.newJobIfAbsent(counting(null), config).getFuture().get();
                break;
            case "dag":
                Job started = jet.newJob(counting(null).toDag(), config.addClass(Library.class));
                while (started.getStatus() != JobStatus.RUNNING) Thread.sleep(10);
                jet.shutdown();
                jet.getHazelcastInstance().shutdown();
                break;
            case "plain":
                jet.newJob(counting(null));
                break;
            case "plain-dag":
                jet.newJob(counting(null).toDag());
                break;
            case "plain-batch":
                Pipeline batch = Pipeline.create();
                batch.readFrom(Sources.map("arguments")).writeTo(Sinks.noop());
                jet.newJob(batch);
                break;
            case "unprotected":
                JobConfig unprotected = new JobConfig();
                JobConfig.class.getMethod("setSplitBrainProtection", boolean.class).invoke(unprotected, false);
                new JobConfig().setProcessingGuarantee(ProcessingGuarantee.NONE);
                jet.newJob(counting(null), unprotected);
                break;
            case "no-guarantee":
                jet.newJob(counting(null), new JobConfig().setProcessingGuarantee(ProcessingGuarantee.NONE));
                break;
            case "own-jar":
                jet.newJob(counting(null), config.addJar(Program.class.getProtectionDomain().getCodeSource().getLocation()));
                break;
            case "own-member":
                com.hazelcast.config.Config own = new com.hazelcast.config.Config().setProperty("hazelcast.phone.home.enabled", "false");
                own.getNetworkConfig().setPort(5901).getJoin().getAutoDetectionConfig().setEnabled(false);
                com.hazelcast.core.Hazelcast.newHazelcastInstance(own).shutdown();
                throw new ClassCastException("cannot assign a lambda");
            case "builder":
                submitWithBuilder(jet, config);
                break;
            case "class-path":
                jet.getMap("arguments").put("given", Class.forName(args[1]).getName());
                jet.newJob(counting(null), config);
                break;
            case "exit-with":
                Runtime.getRuntime().addShutdownHook(new Thread(jet.newJob(counting(null), config)::cancel));
                System.err.println("The model is missing.");
                System.out.println("Goodbye.");
                HazelcastClient.shutdownAll();
                System.exit(Integer.parseInt(args[1]));
                break;
            case "load-then-stream":
                Pipeline load = Pipeline.create();
                load.readFrom(Sources.map("arguments")).writeTo(Sinks.map("reference"));
                jet.newJob(load).join();
                jet.newJob(counting(null), config);
                break;
            case "ticks-to-table":
                Pipeline ticks = Pipeline.create();
                ticks.readFrom(TestSources.itemStream(5)).withoutTimestamps()
                        .writeTo(Sinks.jdbc(args[1], args[2], (statement, tick) -> statement.setLong(1, tick.timestamp())));
                jet.newJob(ticks, config);
                break;
            case "read-files":
                String model = Files.readString(Path.of(args[1]));
                System.err.println("The model " + model + " rejects " + Files.readString(Path.of(args[2])));
                break;
            case "jdbc":
                Pipeline toDatabase = Pipeline.create();
                toDatabase.readFrom(Sources.map("counts")).writeTo(Sinks.jdbc("SELECT 1", "jdbc:none", (row, item) -> { }));
                jet.newJob(toDatabase, config.setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE));
                break;
            case "own-client":
                submitWithOwnClient(args[1]);
                break;
            case "sql":
                for (int i = 1; i < args.length; i++) jet.getSql().execute(args[i]).close();
                break;
            default:
                misbehave(args[0], jet, config);
        }
    }

    private static void misbehave(String how, JetInstance jet, JobConfig config) throws Exception {
        switch (how) {
            case "throw":
                throw new IllegalStateException("outer", new IOException("no login with " + System.getenv("LOGIN")));
            case "exit":
                System.exit(0);
                break;
            case "runtime-exit":
                Runtime.getRuntime().exit(0);
                break;
            case "halt":
                System.out.println(System.getenv("LOGIN"));
                Runtime.getRuntime().halt(3);
                break;
            case "hang":
                Thread.sleep(Long.MAX_VALUE);
                break;
            case "two":
                jet.newJob(counting(null), config);
                jet.newJob(counting(null), config);
                break;
            case "light":
                jet.getClass().getMethod("newLightJob", Pipeline.class).invoke(jet, counting(null));
                break;
            case "cancel":
                jet.newJob(counting(null), config).cancel();
                break;
            case "large":
                byte[] large = new byte[5 << 20];
                new Random(1).nextBytes(large);
                jet.newJob(counting(large), config);
                break;
            case "unserializable":
                Object[] filledLater = new Object[1];
                Pipeline pipeline = counting(filledLater);
                filledLater[0] = new Object();
                jet.newJob(pipeline, config);
                break;
            case "no-sink":
                Pipeline withoutSink = Pipeline.create();
                withoutSink.readFrom(Sources.map("counts"));
                jet.newJob(withoutSink, config);
                break;
            default:
                // The program defines no job.
        }
    }

    private static void submitWithOwnClient(String address) {
        ClientConfig client = new ClientConfig().setClusterName("orders");
        client.getNetworkConfig().addAddress(address).getAutoDetectionConfig().setEnabled(false);
        Jet.newJetClient(client).newJob(counting(null), new JobConfig().addClass(Program.class));
        HazelcastClient.shutdownAll();
    }

    /** Uses reflection, because the program is compiled against Jet 4.5. */
    private static void submitWithBuilder(JetInstance jet, JobConfig config) throws Exception {
        Class<?> type = Class.forName("com.hazelcast.jet.JetService$JobBuilder");
        Object builder = jet.getClass().getMethod("newJobBuilder", Pipeline.class).invoke(jet, counting(null));
        type.getMethod("withConfig", JobConfig.class).invoke(builder, config.setName("fraud"));
        type.getMethod("startIfAbsent").invoke(builder);
    }

    private static Pipeline counting(Serializable captured) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(SourceBuilder.stream("numbers", context -> new long[1])
                        .<Long>fillBufferFn((next, buffer) -> {
                            buffer.add(next[0]++);
                            Thread.sleep(20);
                        })
                        .createSnapshotFn(next -> next[0])
                        .restoreSnapshotFn((next, saved) -> next[0] = saved.get(0))
                        .build())
                .withoutTimestamps()
                .filter(number -> captured != number)
                .groupingKey(number -> "count")
                .mapStateful(Count::new, (count, key, number) -> Util.entry(key, ++count.value))
                .setName("zählen")
                .writeTo(Sinks.map("counts"));
        return pipeline;
    }

    /** Members can load this class only from the uploaded jar. */
    private static final class Count implements Serializable {
        long value;
    }

    public static final class Library {
    }
}
