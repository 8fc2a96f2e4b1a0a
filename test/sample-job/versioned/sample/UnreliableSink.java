package sample;

import com.hazelcast.function.SupplierEx;
import com.hazelcast.jet.core.AbstractProcessor;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.core.ProcessorMetaSupplier;
import com.hazelcast.jet.pipeline.Sink;
import com.hazelcast.jet.pipeline.Sinks;

import java.util.Map;

/**
 * Writes to a map, unless the map {@code failures} has an outage under the key {@code MAP/VERSION}. With {@code retry},
 * it returns and tries again, as the JDBC sink does. With {@code wait}, it stays in the call until it is interrupted.
 */
final class UnreliableSink extends AbstractProcessor {

    private final String map;
    private final String outageKey;
    private Map<Object, Object> results;
    private Map<Object, Object> failures;

    private UnreliableSink(String map, String version) {
        this.map = map;
        this.outageKey = map + "/" + version;
    }

    static Sink<Map.Entry<String, String>> of(String map, String version) {
        SupplierEx<Processor> supplier = () -> new UnreliableSink(map, version);
        return Sinks.fromProcessor("unreliable-sink", ProcessorMetaSupplier.of(1, supplier));
    }

    @Override
    public boolean isCooperative() {
        return false;
    }

    @Override
    @SuppressWarnings("deprecation")
    protected void init(Context context) {
        results = context.jetInstance().getMap(map);
        failures = context.jetInstance().getMap("failures");
    }

    @Override
    protected boolean tryProcess(int ordinal, Object item) throws InterruptedException {
        Object outage = failures.get(outageKey);
        if ("retry".equals(outage) || "wait".equals(outage)) {
            Thread.sleep("retry".equals(outage) ? 500 : Long.MAX_VALUE);
            return false;
        }
        Map.Entry<?, ?> result = (Map.Entry<?, ?>) item;
        results.put(result.getKey(), result.getValue());
        return true;
    }
}
