import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.test.TestSources;

import java.util.Collection;
import java.util.Map;
import java.util.stream.IntStream;

import static com.hazelcast.jet.Util.entry;
import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;

/**
 * A job that counts how often it gets each value from the journal of the map with its name, or of the cache named "cache".
 * The commands are {@code journal read name}, {@code journal write name from to keys} and {@code journal counted name}.
 */
final class Journals {
    private Journals() {
    }

    static String answer(JetInstance jet, String[] command) {
        String name = command[2];
        if (command[1].equals("read")) {
            return read(jet, name);
        }
        if (command[1].equals("write")) {
            write(jet, name, IntStream.range(Integer.parseInt(command[3]), Integer.parseInt(command[4])), Integer.parseInt(command[5]));
            return "written";
        }
        Collection<Long> counts = jet.<Integer, Long>getMap("counts-" + name).values();
        return counts.size() + " values, " + counts.stream().filter(count -> count > 1).count() + " repeated";
    }

    private static String read(JetInstance jet, String name) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(name.equals("cache") ? Sources.cacheJournal(name, START_FROM_OLDEST) : Sources.mapJournal(name, START_FROM_OLDEST))
                .withoutTimestamps()
                .groupingKey(Map.Entry::getValue)
                .rollingAggregate(AggregateOperations.counting())
                .writeTo(Sinks.map("counts-" + name));
        return jet.newJob(pipeline, new JobConfig().setName(name).setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)).getIdString();
    }

    private static void write(JetInstance jet, String name, IntStream values, int keys) {
        if (!name.equals("cache")) {
            values.forEach(value -> jet.getMap(name).set(value % keys, value));
            return;
        }
        // This file is compiled without the JCache API.
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.items(values.boxed().toArray(Integer[]::new))).map(value -> entry(value % keys, value)).writeTo(Sinks.cache(name));
        jet.newJob(pipeline).join();
    }
}
