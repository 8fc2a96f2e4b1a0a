import static com.hazelcast.jet.Util.entry;
import static com.hazelcast.jet.aggregate.AggregateOperations.*;
import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;
import static com.hazelcast.jet.pipeline.WindowDefinition.tumbling;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.config.Config;
import com.hazelcast.core.*;
import com.hazelcast.function.*;
import com.hazelcast.internal.json.*;
import com.hazelcast.jet.*;
import com.hazelcast.jet.config.*;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.core.JobSuspensionCause;
import com.hazelcast.jet.impl.*;
import com.hazelcast.jet.pipeline.*;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.PartitionAware;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.*;
import jetlauncher.StoredPlan;
import jetlauncher.program.*;

/**
 * Runs each job that gets a restart warning, and the job that its remedy describes, on a real member. It prints the risks
 * that the launcher finds, and the result after an interruption. The input is the numbers from 0 to 199.
 */
public class Risks {
    record Tagged(Set<String> tags) {}

    record Listed(List<String> tags) {}

    record Account(long id) {}

    record RoutedAccount(long id) implements PartitionAware<String> {
        @Override
        public String getPartitionKey() {
            return "region " + id;
        }
    }

    static class Sorted {
        Map<Long, Long> seen = new TreeMap<>();
    }

    static class Unsorted {
        Map<Long, Long> seen = new HashMap<>();
    }

    static HazelcastInstance member;
    static Pipeline pipeline = Pipeline.create();
    static final List<Risk> RISKS = new ArrayList<>();
    static final AtomicLong SEEN = new AtomicLong();
    static volatile long limit;
    static volatile long position;

    public static void main(String[] unused) throws Exception {
        Config config = new Config().setProperty("hazelcast.partition.count", "7");
        config.setProperty("hazelcast.phone.home.enabled", "false").setProperty("hazelcast.logging.type", "none");
        config.setProperty("hazelcast.socket.bind.any", "false");
        config.getNetworkConfig().setPort(0).getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        config.getJetConfig().setEnabled(true).setCooperativeThreadCount(3);
        config.getMapConfig("events").getEventJournalConfig().setEnabled(true);
        member = Hazelcast.newHazelcastInstance(config);
        try {
            keysAndState();
            sinks();
            sources();
            filesAndSockets();
            timestamps();
            timeouts();
            calls();
            order();
            statements();
        } finally {
            member.getLifecycleService().terminate();
        }
    }

    static void keysAndState() throws Exception {
        countBy("a set in a key", number -> new Tagged(tags(number)));
        countBy("a sorted list in a key", number -> new Listed(new ArrayList<>(tags(number))));
        windowBy("a PartitionAware key", number -> new RoutedAccount(number % 20));
        windowBy("an ordinary key", number -> new Account(number % 20));
        numbers().mapStateful(Sorted::new, (state, number) -> {
            state.seen.put(-number, number);
            return entry(number, state.seen.values().iterator().next().equals(number) ? 1L : 0L);
        }).writeTo(Sinks.map("out"));
        print("a TreeMap in plain state", afterRestart());
        numbers().mapStateful(Unsorted::new, (state, number) -> {
            state.seen.put(-number, number);
            return entry(number, new TreeMap<>(state.seen).firstEntry().getValue().equals(number) ? 1L : 0L);
        }).writeTo(Sinks.map("out"));
        print("state that is sorted when it is read", afterRestart());
    }

    static Set<String> tags(long number) {
        return new TreeSet<>(List.of("red", "green", "blue", "size " + number % 20));
    }

    static <K> void countBy(String name, FunctionEx<Long, K> key) throws Exception {
        numbers().groupingKey(key)
                .mapStateful(() -> new long[1], (count, ignored, number) -> entry(number % 20, ++count[0]))
                .writeTo(highest());
        print(name, afterRestart());
    }

    static <K> void windowBy(String name, FunctionEx<Long, K> key) throws Exception {
        numbers().groupingKey(key).window(tumbling(200)).aggregate(counting())
                .map(window -> entry(window.key().toString(), window.result()))
                .writeTo(highest());
        Job job = start();
        suspendAt(job, 100);
        job.resume();
        suspendAt(job, 201);
        print(name, total());
    }

    static void sinks() throws Exception {
        numbers().map(number -> entry(number, 1L)).writeTo(Sinks.mapWithMerging("out", Long::sum));
        print("a merging sink", afterReplay());
        numbers().writeTo(Sinks.<Long, Long, Long>mapWithUpdating("out", number -> number, (old, number) -> old == null ? 1 : old + 1));
        print("an updating sink", afterReplay());
        numbers().writeTo(Sinks.<Long, Long, Long, Long>mapWithEntryProcessor(
                "out", number -> number, number -> old -> old.setValue(old.getValue() == null ? 1 : old.getValue() + 1)));
        print("an entry processor sink", afterReplay());
        numbers().groupingKey(number -> number % 100).rollingAggregate(counting()).writeTo(Sinks.map("out"));
        print("a total in the job's state", afterReplay());
        numbers().writeTo(Sinks.list("list"));
        afterReplay();
        print("a list sink", member.getList("list").size());
        numbers().map(number -> entry(number, 1L)).writeTo(Sinks.map("out"));
        print("a map with a key for each item", afterReplay());

        numbers().map(number -> entry(number, number)).writeTo(Sinks.map("events")).setName("renamed");
        afterReplay();
        count(journal().withoutTimestamps());
        Job reader = start();
        await(() -> SEEN.get() == 300);
        suspend(reader);
        print("the journal of another job's map", total());
        StreamStage<Long> shared = numbers();
        shared.map(number -> entry(number, number)).writeTo(Sinks.map("events"));
        count(shared);
        print("both steps in one job", afterReplay());
    }

    static void sources() throws Exception {
        count(pipeline.readFrom(numberSource().build()).withoutTimestamps());
        print("a source without snapshot functions", afterRestart());
        count(numbers());
        print("a source with snapshot functions", afterRestart());
        member.getMap("table").set(0L, 0L);
        StreamStage<Long> first = pipeline.readFrom(Sources.<Long, Long>map("table")).map(Map.Entry::getKey).addTimestamps(number -> 0, 0);
        count(numbers().filter(number -> number > 0).merge(first));
        print("a merged batch source", afterRestart());
        BatchStage<Map.Entry<Long, Long>> table = pipeline.readFrom(Sources.map("table"));
        count(numbers().hashJoin(table, JoinClause.joinMapEntries((Long number) -> 0L), (number, row) -> row));
        print("a hash join", afterRestart());
    }

    /** Half of the input arrives while the job is suspended, except for its last item, which shows that the job reads again. */
    static void filesAndSockets() throws Exception {
        Path directory = Files.createTempDirectory("lines");
        count(pipeline.readFrom(Sources.fileWatcher(directory.toString())).withoutTimestamps());
        print("a file watcher", afterPause(lines -> Files.writeString(directory.resolve("file-" + lines), "line\n".repeat(lines))));
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            count(pipeline.readFrom(Sources.socket("127.0.0.1", server.getLocalPort())).withoutTimestamps());
            Deque<Socket> connections = new ArrayDeque<>();
            print("a socket", afterPause(lines -> {
                if (lines != 99) connections.push(server.accept());
                connections.peek().getOutputStream().write("line\n".repeat(lines).getBytes(UTF_8));
            }));
        }
        count(journal().withoutTimestamps());
        print("a journal", afterPause(lines -> IntStream.range(0, lines).forEach(line -> events().set(0L, 0L))));
    }

    static long afterPause(ConsumerEx<Integer> send) throws Exception {
        Job job = start();
        awaitSnapshot(job);
        send.accept(100);
        await(() -> SEEN.get() == 100);
        suspend(job);
        send.accept(99);
        job.resume();
        awaitSnapshot(job);
        send.accept(1);
        await(() -> SEEN.get() > 100);
        awaitSnapshot(job);
        suspend(job);
        return total();
    }

    static void timestamps() throws Exception {
        countBacklog("ingestion time", journal().withIngestionTimestamps());
        countBacklog("timestamps after the source", journal().withoutTimestamps().addTimestamps(Map.Entry::getValue, 0));
        countBacklog("timestamps in the source", journal().withTimestamps(Map.Entry::getValue, 0));
    }

    /** Counts the events of a pause that end up in the window of the time at which they were written. */
    static void countBacklog(String name, StreamStage<Map.Entry<Long, Long>> stream) throws Exception {
        stream.filter(event -> SEEN.incrementAndGet() > 0).writeTo(Sinks.noop());
        stream.window(tumbling(10)).aggregate(toList())
                .flatMap(window -> Traversers.traverseIterable(window.result())
                        .filter(event -> event.getKey() < 200 && event.getValue() >= window.start()))
                .map(event -> entry(event.getKey(), 1L))
                .writeTo(Sinks.map("out"));
        Job job = start();
        suspend(job);
        for (long key = 0; key < 300; key++) {
            events().set(key, System.currentTimeMillis());
            Thread.sleep(1);
        }
        job.resume();
        await(() -> SEEN.get() == 300);
        for (long key = 300; key < 400; key++) events().set(key, System.currentTimeMillis());
        await(() -> SEEN.get() == 400);
        suspend(job);
        print(name, total());
    }

    /** Every event of the backlog comes long after the previous one of its key, and should begin a visit. */
    static void timeouts() throws Exception {
        for (boolean comparesTimes : List.of(false, true)) {
            StreamStage<Map.Entry<Long, Long>> visits = journal().withTimestamps(Map.Entry::getValue, 0)
                    .groupingKey(Map.Entry::getKey)
                    .mapStateful(10, () -> new long[1], (last, key, event) -> {
                        boolean isNew = last[0] == 0 || (comparesTimes && event.getValue() - last[0] > 10);
                        last[0] = event.getValue();
                        SEEN.incrementAndGet();
                        return isNew ? entry(event.getValue(), 1L) : null;
                    }, (last, key, watermark) -> null);
            visits.writeTo(Sinks.map("out"));
            Job job = start();
            suspend(job);
            for (long number = 1; number <= 200; number++) events().set(number % 20, number);
            job.resume();
            await(() -> SEEN.get() == 200);
            suspend(job);
            print(comparesTimes ? "a timeout that also compares times" : "a timeout in a backlog", total());
        }
    }

    static void calls() throws Exception {
        for (boolean isOrdered : List.of(false, true)) {
            numbers().mapUsingServiceAsync(ServiceFactories.sharedService(context -> 0), 256, isOrdered, (service, number) -> {
                SEEN.incrementAndGet();
                CompletableFuture<Long> response = new CompletableFuture<>();
                // A snapshot waits for the responses to ordered calls.
                return isOrdered ? response.completeOnTimeout(number, 500, TimeUnit.MILLISECONDS) : response;
            }).writeTo(Sinks.noop());
            afterRestart();
            print(isOrdered ? "ordered calls" : "unordered calls", SEEN.get());
        }
    }

    static void order() throws Exception {
        for (boolean isOrdered : List.of(false, true)) {
            pipeline.setPreserveOrder(isOrdered);
            numbers().rollingAggregate(counting()).mapUsingService(ServiceFactories.sharedService(context -> 0).toNonCooperative(), (service, count) -> {
                if (count == 199) Thread.sleep(2_000);
                return entry(0, count);
            }).writeTo(Sinks.map("out"));
            print(isOrdered ? "a preserved order" : "a parallel stage before a map", afterRestart());
        }
        for (boolean isCorrected : List.of(false, true)) {
            // The flatMap holds a result back without blocking its thread, which other processors may share.
            numbers().rollingAggregate(counting()).flatMap(count -> Traversers.traverseStream(
                    LongStream.range(0, count == 199 ? 300_000 : 1).mapToObj(copy -> entry(0, count)))).writeTo(Sinks.map("out"));
            if (isCorrected) OrderedUpdates.correct(pipeline);
            print(isCorrected ? "the launcher's correction" : "a plain function before a map", afterRestart());
        }
    }

    static void statements() throws Exception {
        execute("CREATE MAPPING results EXTERNAL NAME \"out\" TYPE IMap OPTIONS ('keyFormat'='bigint', 'valueFormat'='bigint')");
        execute("CREATE VIEW numbers AS SELECT * FROM TABLE(IMPOSE_ORDER((SELECT v FROM TABLE(generate_stream(200))), DESCRIPTOR(v), 0))");
        for (String verb : List.of("INSERT", "SINK")) {
            Job job = startSql(verb + " INTO results SELECT v, 1 FROM TABLE(generate_stream(200)) WHERE v < 200");
            await(() -> total() == 200);
            suspend(job);
            // Only a stream that starts again at 0 brings this entry back.
            member.getMap("out").delete(199L);
            job.resume();
            if (verb.equals("INSERT")) await(() -> hasFailed(job));
            print(verb + " INTO", sqlOutcome(job));
        }
        String windows = "(SELECT window_end, MOD(v, 200) AS x FROM TABLE(TUMBLE(TABLE numbers, DESCRIPTOR(v), 400)))";
        print("COUNT(DISTINCT)", sqlOutcome(startSql("SINK INTO results SELECT 0, COUNT(DISTINCT x) FROM " + windows + " GROUP BY window_end")));
        Job job = startSql("SINK INTO results SELECT window_end * 1000 + x, window_end FROM " + windows + " GROUP BY window_end, x");
        await(() -> member.getMap("out").size() >= 200);
        suspend(job);
        long rows = member.getSql().execute("SELECT COUNT(*) FROM results WHERE this = 400").iterator().next().getObject(0);
        print("a row for each distinct value", rows);
        print("MAX(DISTINCT)", sqlOutcome(startSql("SINK INTO results SELECT 0, MAX(DISTINCT x) + 1 FROM " + windows + " GROUP BY window_end")));
    }

    static void execute(String statement) {
        member.getSql().execute(statement).close();
    }

    static Job startSql(String statement) {
        String name = UUID.randomUUID().toString();
        String options = "'processingGuarantee'='exactlyOnce', 'snapshotIntervalMillis'='100', 'suspendOnFailure'='true'";
        execute("CREATE JOB \"" + name + "\" OPTIONS (" + options + ") AS " + statement);
        Job job = member.getJet().getJob(name);
        RISKS.addAll(new StoredPlan(records().get(job.getId())).sqlRisks());
        return job;
    }

    static Object sqlOutcome(Job job) throws Exception {
        await(() -> hasFailed(job) || total() == 200);
        return hasFailed(job) ? execution(job).getSuspensionCause().errorCause() : total();
    }

    static boolean hasFailed(Job job) {
        JobSuspensionCause cause = execution(job) == null ? null : execution(job).getSuspensionCause();
        return cause != null && cause.dueToError();
    }

    static SourceBuilder<long[]>.TimestampedStream<Long> numberSource() {
        return SourceBuilder.timestampedStream("numbers", context -> new long[1]).<Long>fillBufferFn((next, buffer) -> {
            position = next[0];
            for (; next[0] < limit; next[0]++) buffer.add(next[0], next[0]);
        });
    }

    static StreamStage<Long> numbers() {
        return pipeline.readFrom(numberSource().createSnapshotFn(next -> next[0]).restoreSnapshotFn((next, saved) -> next[0] = saved.get(0)).build())
                .withNativeTimestamps(0);
    }

    static StreamSourceStage<Map.Entry<Long, Long>> journal() {
        return pipeline.readFrom(Sources.<Long, Long>mapJournal("events", START_FROM_OLDEST));
    }

    static void count(StreamStage<?> items) {
        items.filter(item -> SEEN.incrementAndGet() > 0).groupingKey(item -> 0).rollingAggregate(counting()).writeTo(highest());
    }

    static <K> Sink<Map.Entry<K, Long>> highest() {
        return Sinks.mapWithMerging("out", Math::max);
    }

    static JobConfig jobConfig() {
        return new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE).setSnapshotIntervalMillis(100);
    }

    static Job start() {
        RISKS.addAll(RestartRisks.of(pipeline, jobConfig(), Risks.class.getClassLoader(), map -> StoredPlan.isOutputOfAnotherJob(map, "", records())));
        limit = 0;
        Job job = member.getJet().newJob(pipeline, jobConfig());
        pipeline = Pipeline.create();
        return job;
    }

    static long afterRestart() throws Exception {
        Job job = start();
        suspendAt(job, 100);
        job.resume();
        suspendAt(job, 200);
        return total();
    }

    /** Continues from a snapshot that is older than the maps, as a job does after a crash or the restore of a backup. */
    static long afterReplay() throws Exception {
        Pipeline same = pipeline;
        Job job = start();
        suspendAt(job, 100);
        String snapshot = JobRepository.snapshotDataMapName(job.getId(), execution(job).dataMapIndex());
        member.getMap(JobRepository.exportedSnapshotMapName(job.getIdString())).putAll(new HashMap<>(member.getMap(snapshot)));
        job.resume();
        suspendAt(job, 200);
        suspendAt(member.getJet().newJob(same, jobConfig().setInitialSnapshotName(job.getIdString())), 200);
        return total();
    }

    static void suspendAt(Job job, long number) throws Exception {
        position = -1;
        limit = number;
        await(() -> position == number);
        suspend(job);
    }

    static void suspend(Job job) throws Exception {
        awaitSnapshot(job);
        job.suspend();
        await(() -> job.getStatus() == JobStatus.SUSPENDED && execution(job).getSuspensionCause() != null);
    }

    static void awaitSnapshot(Job job) throws Exception {
        await(() -> job.getStatus() == JobStatus.RUNNING && execution(job) != null);
        long last = execution(job).snapshotId();
        await(() -> execution(job).snapshotId() > last);
    }

    static void await(Callable<Boolean> condition) throws Exception {
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60); !condition.call(); Thread.sleep(20)) {
            if (System.nanoTime() > end) throw new TimeoutException();
        }
    }

    static JobExecutionRecord execution(Job job) {
        return new JobRepository(member).getJobExecutionRecord(job.getId());
    }

    static IMap<Long, JobRecord> records() {
        return member.getMap(JobRepository.JOB_RECORDS_MAP_NAME);
    }

    static IMap<Long, Long> events() {
        return member.getMap("events");
    }

    static long total() {
        return member.<Object, Long>getMap("out").values().stream().mapToLong(value -> value).sum();
    }

    /** Reports a case, and removes what it has left. */
    static void print(String name, Object result) throws Exception {
        JsonArray risks = new JsonArray();
        RISKS.forEach(risk -> risks.add(risk.toJson()));
        System.out.println(new JsonObject().add("name", name).add("result", result.toString()).add("risks", risks));
        for (long id : records().keySet()) member.getJet().getJob(id).cancel();
        await(() -> records().isEmpty());
        member.getMap("out").clear();
        events().destroy();
        RISKS.clear();
        SEEN.set(0);
    }
}
