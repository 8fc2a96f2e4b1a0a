package matrix;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.function.SupplierEx;
import com.hazelcast.jet.core.AbstractProcessor;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.pipeline.BatchStage;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.map.IMap;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A batch job that runs slowly until it is checked, so that an operation always finds it unfinished. */
final class BatchJob extends MatrixJob.OfPipeline<BatchRow> {

    /** The key in the job's map that lets it run at full speed. */
    private static final String RELEASED = "released";

    BatchJob(String name, List<Row> rows) {
        super(name, rows, BatchRow.class);
    }

    @Override
    void prepare() {
        HazelcastInstance client = Main.client();
        client.getMap(name).clear();
        if (client.getList(BatchRow.INPUT).isEmpty()) {
            client.getList(BatchRow.INPUT).addAll(BatchRow.numbers(BatchRow.COUNT));
            client.getMap(BatchRow.INPUT).putAll(entries(BatchRow.MAP_COUNT));
        }
        client.getCacheManager().getCache(BatchRow.INPUT).putAll(entries(BatchRow.COUNT));
    }

    @Override
    Pipeline pipeline() {
        String map = name;
        SupplierEx<Processor> throttle = () -> new Throttle(map);
        Pipeline pipeline = Pipeline.create();
        for (BatchRow row : rows) {
            String key = row.name;
            BatchStage<Long> numbers = pipeline.readFrom(row.source.get()).<Long>customTransform("throttle", throttle).setLocalParallelism(1);
            row.stage.apply(numbers).aggregate(BatchRow.sum()).writeTo(Sinks.map(map, sum -> key, sum -> sum));
        }
        return pipeline;
    }

    @Override
    Map<Row, Finding> check(String passage) throws Exception {
        Main.client().getMap(name).set(RELEASED, 1L);
        await("completion", () -> status() == JobStatus.COMPLETED);
        return rows.stream().collect(Collectors.toMap(row -> row, this::compare));
    }

    private Finding compare(BatchRow row) {
        long expected = row.count * (row.count + 1L) / 2;
        long sum = Main.client().<String, Long>getMap(name).getOrDefault(row.name, 0L);
        if (sum == 0) {
            return Finding.lost(row.shortName() + "/" + BatchRow.INPUT, "the job found no input");
        }
        return sum == expected ? Finding.EXACT : Finding.wrong("the sum is " + sum + " and not " + expected);
    }

    private static Map<Long, Long> entries(int count) {
        return BatchRow.numbers(count).stream().collect(Collectors.toMap(n -> n, n -> n));
    }

    /** Passes on one number every two seconds until the job is released. */
    private static final class Throttle extends AbstractProcessor {

        private final String mapName;
        private IMap<String, Long> map;
        private long dueAt;
        private volatile boolean released;

        Throttle(String mapName) {
            this.mapName = mapName;
        }

        @Override
        protected void init(Context context) {
            map = Engine.member(context).getMap(mapName);
        }

        @Override
        protected boolean tryProcess(int ordinal, Object item) {
            if (!released) {
                if (System.currentTimeMillis() < dueAt) {
                    return false;
                }
                dueAt = System.currentTimeMillis() + 2_000;
                map.getAsync(RELEASED).thenAccept(value -> released = value != null);
            }
            return tryEmit(item instanceof Map.Entry ? ((Map.Entry<?, ?>) item).getValue() : item);
        }
    }
}
