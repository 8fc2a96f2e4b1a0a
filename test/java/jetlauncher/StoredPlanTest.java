package jetlauncher;

import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.hazelcast.internal.serialization.impl.SerializationConstants;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredPlanTest {
    @ParameterizedTest
    @CsvSource({
        "Project, ConstantFunctionEx, []",
        "Stream-Stream Join, Supplier, [Join]",
        "Sliding-Window-AccumulateByKey, KeyFunction, [KeyedWindow]",
        "Sliding-Window-AggregateByKey, ConstantFunctionEx, [UnkeyedWindow]"
    })
    void findsTheKindOfStateRegardlessOfTheNeighbors(String vertex, String content, String expected)
            throws IOException {
        List<String> names = asList("Source", vertex, "Sink");
        ByteArrayOutputStream dag = new ByteArrayOutputStream();
        DataOutputStream output = new DataOutputStream(dag);
        for (String name : names) {
            output.writeInt(SerializationConstants.CONSTANT_TYPE_STRING);
            output.writeInt(name.length());
            output.writeBytes(name + (name.equals(vertex) ? content : "ConstantFunctionEx"));
        }
        String vertices =
                names.stream().map(name -> "{\"name\":\"" + name + "\"}").collect(Collectors.joining(","));
        StoredPlan plan = new StoredPlan("{\"vertices\":[" + vertices + "]}", dag.toByteArray());
        assertEquals(names, plan.vertices);
        assertEquals(expected, plan.kindsOfState().toString());
    }
}
