import static com.hazelcast.jet.aggregate.AggregateOperations.counting;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.config.*;
import com.hazelcast.jet.pipeline.*;

/** Counts the times in the map "input" by session. Its arguments are the gap and, optionally, "broken". */
public class Sessions {
    public static void main(String[] args) {
        boolean isBroken = args.length > 1;
        StreamSource<Long> source = SourceBuilder
                .timestampedStream("input", context -> Util.entry(context.hazelcastInstance(), new long[1]))
                .<Long>fillBufferFn((reader, buffer) -> {
                    Long time = reader.getKey().<Long, Long>getMap("input").get(reader.getValue()[0]);
                    Thread.sleep(100);
                    if (time == null) return;
                    buffer.add(time, time);
                    reader.getValue()[0]++;
                })
                .createSnapshotFn(reader -> reader.getValue()[0])
                .restoreSnapshotFn((reader, saved) -> reader.getValue()[0] = saved.get(0))
                .build();
        Pipeline pipeline = Pipeline.create();
        StreamStage<Long> times = pipeline.readFrom(source).withNativeTimestamps(0).map(time -> {
            if (isBroken) throw new IllegalStateException("broken");
            return time;
        });
        times.rollingAggregate(counting()).rollingAggregate(counting()).writeTo(Sinks.noop());
        times.groupingKey(time -> "all")
                .window(WindowDefinition.session(Long.parseLong(args[0])))
                .aggregate(counting())
                .writeTo(Sinks.map("sessions", session -> session.start(), session -> session.result()));
        JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE);
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline, config.setSnapshotIntervalMillis(2_000));
    }
}
