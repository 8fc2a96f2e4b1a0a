package jetlauncher.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.test.TestSources;
import org.junit.jupiter.api.Test;

class StateShapeTest {
    @Test
    void theSwitchForAggregatesKeepsTheOtherAspects() {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.items("a"))
                .groupingKey(String::length)
                .rollingAggregate(AggregateOperations.counting())
                .setName("count");
        ClassFields classes = new ClassFields(new JobConfig(), getClass().getClassLoader());
        JsonObject whole = StateShape.of(pipeline, classes).get("count").asObject();
        assertNotNull(whole.get("aggregates"));
        System.setProperty("jetoperator.aggregates", "false");
        try {
            assertEquals(
                    whole.remove("aggregates").remove("functions"),
                    StateShape.of(pipeline, classes).get("count"));
        } finally {
            System.clearProperty("jetoperator.aggregates");
        }
    }
}
