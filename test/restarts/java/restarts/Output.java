package restarts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.datamodel.KeyedWindowResult;
import com.hazelcast.jet.datamodel.WindowResult;
import com.hazelcast.jet.kafka.KafkaSinks;
import com.hazelcast.jet.pipeline.Sink;
import com.hazelcast.jet.pipeline.SinkBuilder;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.map.EntryProcessor;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** The sink of one run. It returns each result as "KEY=VALUE". */
final class Output {
    private static final Queue<String> RECEIVED = new ConcurrentLinkedQueue<>();

    private final HazelcastInstance member;
    private final String name;
    private final String kind;
    private final File directory;
    /** Null for other sinks. */
    private final CommittedRecords topic;

    Output(HazelcastInstance member, String name, String kind) throws Exception {
        this.member = member;
        this.name = name;
        this.kind = kind;
        directory = Files.createTempDirectory(name).toFile();
        topic = kind.equals("kafka") ? new CommittedRecords(name) : null;
        RECEIVED.clear();
    }

    void write(StreamStage<?> results) {
        if (kind.equals("list")) {
            results.map(Output::line).writeTo(Sinks.list(name));
        } else {
            results.writeTo(sink());
        }
    }

    private Sink<Object> sink() {
        switch (kind) {
            case "map":
                return Sinks.map(name, Output::key, Output::value);
            case "merging":
                return Sinks.mapWithMerging(name, Output::key, Output::value, (old, added) -> old + "+" + added);
            case "entryProcessor":
                return Sinks.mapWithEntryProcessor(name, Output::key, result -> append(value(result)));
            case "slowEntryProcessor":
                return Sinks.mapWithEntryProcessor(name, Output::key, result -> slowly(append(value(result))));
            case "kafka":
                return KafkaSinks.kafka(
                        Topic.settings(),
                        name,
                        result -> 0L,
                        result -> line(result).getBytes(UTF_8));
            case "files":
                return Sinks.filesBuilder(directory.getPath())
                        .toStringFn(Output::line)
                        .build();
            default:
                return SinkBuilder.sinkBuilder("custom", context -> RECEIVED)
                        .receiveFn((received, result) -> received.add(line(result)))
                        .build();
        }
    }

    private static EntryProcessor<String, String, String> append(String added) {
        return entry -> entry.setValue(entry.getValue() == null ? added : entry.getValue() + "+" + added);
    }

    private static EntryProcessor<String, String, String> slowly(EntryProcessor<String, String, String> processor) {
        return entry -> {
            LockSupport.parkNanos(2_000_000);
            return processor.process(entry);
        };
    }

    private static String line(Object result) {
        return key(result) + "=" + value(result);
    }

    private static String key(Object result) {
        if (result instanceof WindowResult) {
            Object key = result instanceof KeyedWindowResult ? ((KeyedWindowResult<?, ?>) result).key() : 0;
            return key + "@" + ((WindowResult<?>) result).end();
        }
        return String.valueOf(result instanceof Event ? ((Event) result).id : ((Map.Entry<?, ?>) result).getKey());
    }

    private static String value(Object result) {
        if (result instanceof WindowResult) {
            return String.valueOf(((WindowResult<?>) result).result());
        }
        return String.valueOf(result instanceof Event ? ((Event) result).value : ((Map.Entry<?, ?>) result).getValue());
    }

    List<String> read() throws IOException {
        List<String> lines = new ArrayList<>(RECEIVED);
        lines.addAll(member.getList(name));
        if (topic != null) {
            lines.addAll(topic.read());
        }
        member.getMap(name).entrySet().forEach(entry -> lines.add(entry.getKey() + "=" + entry.getValue()));
        for (File file : directory.listFiles(each -> !each.getName().endsWith(".tmp"))) {
            lines.addAll(Files.readAllLines(file.toPath()));
        }
        return lines;
    }

    void close() {
        member.getMap(name).destroy();
        member.getList(name).destroy();
        if (topic != null) {
            topic.close();
        }
    }
}
