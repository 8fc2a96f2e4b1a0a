import com.hazelcast.config.Config;
import com.hazelcast.config.MapConfig;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.jet.Jet;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.SourceBuilder;
import com.hazelcast.jet.pipeline.StreamSource;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

import static com.hazelcast.jet.Util.entry;

/**
 * A real member, of any version, that a test drives over its standard input, one command a line and one answer a line:
 * {@code submit name guarantee protected autoScaling intervalMillis keys stateBytes [suspendOnFailure]},
 * {@code other kind name} (something that no archive saves), {@code light} (a light job), {@code services},
 * {@code fail name}, {@code cancel name}, {@code jobs}, {@code size map}, {@code backups map} (entries that this member has a copy of),
 * {@code damage job} (takes one entry out of each of its snapshots),
 * {@code export map name} (copies a job's snapshot map to an exported snapshot),
 * {@code safe} (whether all partition backups are in place), {@code liveHeapShare} (after a garbage collection),
 * {@code large kind name megabytes}, {@code drain queue items} and {@code churn} (see {@link LargeStructures}),
 * {@code lagBehind replicatedMap} (see {@link OtherStructures}), {@code journal …} (see {@link Journals}), {@code split …} (see {@link Splits}),
 * {@code timedJob name protected autoScaling} (see {@link TimedJob}), {@code memberCount}, {@code disconnect} (closes all connections),
 * {@code stall millis}, {@code stallJob name} and {@code releaseJob} (see {@link Stall}), {@code runs name} (whether the job runs on this member),
 * {@code property name value} (a system property), {@code scaleUpDelay millis} (the agent resets it after the next join),
 * {@code replicatedLookup} (see {@link ReplicatedLookup}), {@code negativeDnsSeconds},
 * {@code ownClusterClient address directory member} (see {@link OwnClusterClient}),
 * {@code leave} (shuts down gracefully), {@code forgetful map}, {@code fill map entries valueBytes}, {@code clear map}, {@code right map valueBytes}, {@code show map},
 * {@code hold kind name from count} and {@code held kind name} (fill and show any structure), {@code put map key liveSeconds idleSeconds},
 * {@code listen map} (adds a local listener, and returns how many entries it has seen added),
 * {@code view map key} (how long it has to live), {@code sample jar autoScaling name=value …} where the sample job is on the class path,
 * {@code lookup millis name=value …} where the versioned job is on the class path,
 * {@code lateBackups command} (see {@link LateBackups}), {@code kafka command …} where KafkaJobs is on the class path,
 * and the commands of {@link Settings}: {@code configure kind name setting…}, {@code configured kind name setting…},
 * {@code index map type attribute…}, {@code indexes map}, {@code keysBelow map key}, {@code recordsRead map key}, {@code orders map count},
 * {@code replicatedOrders replicatedMap count} and {@code sql statement}.
 * What it says of jobs is the engine's own Java API.
 */
public final class TestMember {

    private TestMember() {
    }

    public static void main(String[] args) throws Exception {
        JetInstance jet = Jet.newJetInstance();
        System.out.println("> member is up");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            try {
                System.out.println("> " + answer(jet, line.split(" ")));
            } catch (Exception e) {
                System.out.println("> error " + e);
            }
        }
    }

    /** Counts the jobs that run on this member. The service's class differs between engine versions. */
    private static int executions(JetInstance jet) throws ReflectiveOperationException {
        Object service = com.hazelcast.jet.impl.util.Util.class.getMethod("getNodeEngine", com.hazelcast.core.HazelcastInstance.class)
                .invoke(null, jet.getHazelcastInstance());
        service = ((com.hazelcast.spi.impl.NodeEngine) service).getService("hz:impl:jetService");
        Object executions = service.getClass().getMethod("getJobExecutionService").invoke(service);
        return ((java.util.Collection<?>) executions.getClass().getMethod("getExecutionContexts").invoke(executions)).size();
    }

    private static String answer(JetInstance jet, String[] command) throws Exception {
        switch (command[0]) {
            case "submit":
                return submit(jet, command).getIdString();
            case "other":
                return OtherStructures.hold(jet.getHazelcastInstance(), command[1], command[2]);
            case "services":
                return OtherStructures.services(jet.getHazelcastInstance());
            case "light":
                return OtherStructures.lightJob(jet);
            case "fail":
                return jet.newJob(failing(), new JobConfig().setName(command[1]).setSuspendOnFailure(true)).getIdString();
            case "cancel":
                jet.getJob(command[1]).cancel();
                return "canceled";
            case "jobs":
                return jobs(jet);
            case "executions":
                return String.valueOf(executions(jet));
            case "size":
                return String.valueOf(jet.getMap(command[1]).size());
            case "backups":
                return String.valueOf(jet.getMap(command[1]).getLocalMapStats().getBackupEntryCount());
            case "damage":
                return String.valueOf(damage(jet.getMap("__jet.snapshot." + command[1] + ".0"))
                        + damage(jet.getMap("__jet.snapshot." + command[1] + ".1")));
            case "export":
                return export(jet, jet.getMap(command[1]), command[2]);
            case "safe":
                return String.valueOf(jet.getHazelcastInstance().getPartitionService().isClusterSafe());
            case "liveHeapShare":
                System.gc();
                Runtime runtime = Runtime.getRuntime();
                return String.valueOf((runtime.totalMemory() - runtime.freeMemory()) / (double) runtime.maxMemory());
            case "stall":
                return Stall.nextSnapshot(jet.getHazelcastInstance(), Long.parseLong(command[1]));
            case "stallJob":
                return Stall.untilReleased(jet.getHazelcastInstance(), command[1]);
            case "releaseJob":
                return Stall.release();
            case "runs":
                return String.valueOf(Stall.executionOf(jet.getHazelcastInstance(), command[1]) != null);
            case "property":
                return String.valueOf(System.setProperty(command[1], command[2]));
            case "scaleUpDelay":
                Object jetConfig = Config.class.getMethod("getJetConfig").invoke(jet.getHazelcastInstance().getConfig());
                jetConfig.getClass().getMethod("setScaleUpDelayMillis", long.class).invoke(jetConfig, Long.parseLong(command[1]));
                return "set";
            case "lateBackups":
                return LateBackups.answer(jet, command[1]);
            case "ownClusterClient":
                return OwnClusterClient.run(jet, command[1], command[2], command[3]);
            case "replicatedLookup":
                return ReplicatedLookup.submit(jet);
            case "timedJob":
                return TimedJob.submit(jet, command[1], command[2], command[3]);
            case "journal":
                return Journals.answer(jet, command);
            case "split":
                return Splits.answer(jet.getHazelcastInstance(), command);
            case "lagBehind":
                return OtherStructures.lagBehind(jet.getHazelcastInstance(), command[1]);
            case "negativeDnsSeconds":
                return Class.forName("sun.net.InetAddressCachePolicy").getMethod("getNegative").invoke(null).toString();
            case "memberCount":
                return String.valueOf(jet.getCluster().getMembers().size());
            case "disconnect":
                ((HazelcastInstanceImpl) jet.getHazelcastInstance()).node.getServer().getConnections()
                        .forEach(connection -> connection.close("The test closed it.", null));
                return "disconnected";
            case "leave":
                jet.shutdown();
                return "left";
            case "fill":
                return fill(jet, command[1], Integer.parseInt(command[2]), Integer.parseInt(command[3]));
            case "large":
                return LargeStructures.fill(jet.getHazelcastInstance(), command[1], command[2], Integer.parseInt(command[3]));
            case "drain":
                return LargeStructures.drain(jet.getHazelcastInstance(), command[1], Integer.parseInt(command[2]));
            case "churn":
                return LargeStructures.churn();
            case "clear":
                jet.getMap(command[1]).clear();
                return "cleared";
            case "forgetful":
                jet.getHazelcastInstance().getConfig().addMapConfig(new MapConfig(command[1]).setTimeToLiveSeconds(3_600));
                return "configured";
            case "right":
                return String.valueOf(right(jet, command[1], Integer.parseInt(command[2])));
            case "show":
                return jet.getMap(command[1]).entrySet().toString();
            case "hold":
                return Structures.fill(jet.getHazelcastInstance(), command[1], command[2], Integer.parseInt(command[3]),
                        Integer.parseInt(command[4]));
            case "bulk":
                return Bulk.fill(jet.getHazelcastInstance(), command[1], command[2], Integer.parseInt(command[3]),
                        Integer.parseInt(command[4]));
            case "destroy":
                return Bulk.destroy(jet.getHazelcastInstance(), command[1]);
            case "held":
                return Structures.show(jet.getHazelcastInstance(), command[1], command[2]);
            case "put":
                return Structures.put(jet.getMap(command[1]), command[2], Integer.parseInt(command[3]),
                        Integer.parseInt(command[4]));
            case "listen":
                return Structures.listen(jet.getMap(command[1]));
            case "view":
                return Structures.view(jet.getMap(command[1]), command[2]);
            case "configure":
                return Settings.configure(jet.getHazelcastInstance(), command[1], command[2], from(3, command));
            case "configured":
                return Settings.show(jet.getHazelcastInstance(), command[1], command[2], from(3, command));
            case "index":
                return Settings.addIndex(jet.getMap(command[1]), command[2], from(3, command));
            case "indexes":
                return Settings.indexes(jet.getMap(command[1]));
            case "keysBelow":
                return Settings.keysBelow(jet.getMap(command[1]), Integer.parseInt(command[2]));
            case "recordsRead":
                return Settings.recordsRead(jet.getMap(command[1]), Integer.parseInt(command[2]));
            case "orders":
                return Settings.putOrders(jet.getMap(command[1]), Integer.parseInt(command[2]));
            case "replicatedOrders":
                return Settings.putOrders(jet.getReplicatedMap(command[1]), Integer.parseInt(command[2]));
            case "sql":
                return Settings.sql(jet.getHazelcastInstance(), String.join(" ", from(1, command)));
            case "lookup":
                return lookup(jet, Long.parseLong(command[1]), from(2, command));
            case "kafka":
                return String.valueOf(Class.forName("KafkaJobs").getMethod("run", String[].class).invoke(null, (Object) from(1, command)));
            case "sample":
                return sample(jet, from(1, command));
            default:
                throw new IllegalArgumentException(command[0]);
        }
    }

    private static String[] from(int start, String[] command) {
        return Arrays.copyOfRange(command, start, command.length);
    }

    /** Entries whose content follows from the key. */
    private static String fill(JetInstance jet, String name, int entries, int valueBytes) {
        Map<Integer, byte[]> some = new HashMap<>();
        for (int key = 0; key < entries; key++) {
            some.put(key, content(key, valueBytes));
            if (some.size() == 1_000 || key == entries - 1) {
                jet.<Integer, byte[]>getMap(name).putAll(some);
                some.clear();
            }
        }
        return "filled";
    }

    /** How many entries have the content that follows from their key. */
    private static long right(JetInstance jet, String name, int valueBytes) {
        return jet.<Integer, byte[]>getMap(name).entrySet().stream()
                .filter(entry -> Arrays.equals(entry.getValue(), content(entry.getKey(), valueBytes)))
                .count();
    }

    private static byte[] content(int key, int bytes) {
        byte[] content = new byte[bytes];
        new Random(key).nextBytes(content);
        return content;
    }

    /** By reflection: members of a restored cluster have the job from its records alone. */
    private static String sample(JetInstance jet, String[] arguments) throws Exception {
        return (String) Class.forName("sample.Samples").getMethod("submit", JetInstance.class, String[].class)
                .invoke(null, jet, arguments);
    }

    /** Submits the versioned job, whose jar must be on the class path, and returns its ID. */
    private static String lookup(JetInstance jet, long lookupMillis, String[] arguments) throws Exception {
        Pipeline pipeline = (Pipeline) Class.forName("sample.VersionedJob").getMethod("withLookup", String[].class, long.class)
                .invoke(null, arguments, lookupMillis);
        return jet.newJob(pipeline, new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)).getIdString();
    }

    private static Job submit(JetInstance jet, String[] command) {
        JobConfig config = new JobConfig()
                .setProcessingGuarantee(ProcessingGuarantee.valueOf(command[2]))
                .setSplitBrainProtection(Boolean.parseBoolean(command[3]))
                .setAutoScaling(Boolean.parseBoolean(command[4]))
                .setSnapshotIntervalMillis(Long.parseLong(command[5]))
                .setSuspendOnFailure(command.length < 9 || Boolean.parseBoolean(command[8]));
        if (!command[1].equals("-")) {
            config.setName(command[1]);
        }
        return jet.newJob(counting(Long.parseLong(command[6]), Integer.parseInt(command[7])), config);
    }

    private static String jobs(JetInstance jet) {
        StringBuilder text = new StringBuilder();
        for (Job job : jet.getJobs()) {
            text.append(job.getIdString()).append(' ').append(job.getName()).append(' ').append(job.getStatus()).append(';');
        }
        return text.toString();
    }

    private static String export(JetInstance jet, Map<Object, Object> snapshot, String name) {
        jet.getMap("__jet.exportedSnapshot." + name).putAll(new HashMap<>(snapshot));
        // Looking the snapshot up also adds it to the engine's list.
        return jet.getJobStateSnapshot(name).name();
    }

    private static int damage(Map<Object, Object> snapshot) {
        // The engine's own record of the snapshot has a number as its key; the state itself has not.
        for (Object key : snapshot.keySet()) {
            if (!(key instanceof Number)) {
                snapshot.remove(key);
                return 1;
            }
        }
        return 0;
    }

    /** As many keys as wanted, each with as much state as wanted, all of it in every snapshot. */
    private static Pipeline counting(long keys, int stateBytes) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(numbers())
                .withoutTimestamps()
                .groupingKey(number -> number % keys)
                .mapStateful(() -> new byte[Math.max(1, stateBytes)], (state, key, number) -> {
                    Arrays.fill(state, number.byteValue());
                    return entry(key, number);
                })
                .writeTo(Sinks.map("out"));
        return pipeline;
    }

    private static StreamSource<Long> numbers() {
        return SourceBuilder.stream("numbers", context -> new long[1])
                .<Long>fillBufferFn((next, buffer) -> {
                    for (int i = 0; i < 100; i++) {
                        buffer.add(next[0]++);
                    }
                    Thread.sleep(1);
                })
                .createSnapshotFn(next -> next[0])
                .restoreSnapshotFn((next, saved) -> next[0] = saved.get(0))
                .build();
    }

    private static Pipeline failing() {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(numbers())
                .withoutTimestamps()
                .map(number -> {
                    // If it failed before every member had started it, the engine could report that as the cause.
                    if (number < 100_000) {
                        return number;
                    }
                    throw new IllegalStateException("broken on purpose, password=hunter2");
                })
                .writeTo(Sinks.noop());
        return pipeline;
    }
}
