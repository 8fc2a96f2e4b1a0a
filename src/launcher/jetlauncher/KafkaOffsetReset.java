package jetlauncher;

import com.hazelcast.internal.json.Json;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.core.DAG;
import com.hazelcast.jet.core.Vertex;
import com.hazelcast.sql.SqlResult;
import com.hazelcast.sql.SqlStatement;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.invoke.SerializedLambda;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the Kafka sources that can skip records. A snapshot has no offset for a partition that the job has never read from, so
 * after each restart such a partition begins where {@code auto.offset.reset} says.
 */
final class KafkaOffsetReset {
    private static final String SETTING = "auto.offset.reset";
    /** This is also Kafka's default. */
    private static final String AT_END = "latest";

    private KafkaOffsetReset() {}

    static Set<String> skippingSources(DAG dag, JetInstance jet) {
        Set<String> names = new TreeSet<>();
        for (Vertex vertex : dag) {
            if (!dag.getInboundEdges(vertex.getName()).isEmpty()) continue;
            try {
                if (startsAtEnd(vertex, jet)) names.add(vertex.getName());
            } catch (Exception | LinkageError failure) {
                // A warning is not worth a failed deployment. The message may quote the source's settings.
                System.out.println("The settings of the source " + vertex.getName() + " were not checked, because of "
                        + failure.getClass().getName());
            }
        }
        return names;
    }

    private static boolean startsAtEnd(Vertex source, JetInstance jet)
            throws IOException, ReflectiveOperationException {
        for (Object argument : connectorArguments(source)) {
            if (argument instanceof Properties) return isEnd(((Properties) argument).getOrDefault(SETTING, AT_END));
            if (argument != null && argument.getClass().getName().endsWith(".DataConnectionRef"))
                return isEnd(settingOfConnection(
                        argument.getClass().getMethod("getName").invoke(argument), jet));
        }
        return false;
    }

    private static boolean isEnd(Object setting) {
        return setting.toString().trim().equals(AT_END);
    }

    /** The connector keeps its arguments in lambdas, and may be shaded. Serialization reaches them in any case. */
    private static List<Object> connectorArguments(Vertex source) throws IOException {
        List<Object> arguments = new ArrayList<>();
        try (ObjectOutputStream visitor = new ObjectOutputStream(new ByteArrayOutputStream()) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected Object replaceObject(Object object) {
                if (!(object instanceof SerializedLambda)) return object;
                SerializedLambda lambda = (SerializedLambda) object;
                if (lambda.getImplClass().matches(".*/(KafkaProcessors|StreamKafkaP)")) {
                    for (int i = 0; i < lambda.getCapturedArgCount(); i++) arguments.add(lambda.getCapturedArg(i));
                }
                return object;
            }
        }) {
            visitor.writeObject(source.getMetaSupplier());
        }
        return arguments;
    }

    private static String settingOfConnection(Object name, JetInstance jet) {
        SqlStatement query = new SqlStatement(
                        "SELECT \"options\" FROM information_schema.dataconnections WHERE name = ?")
                .addParameter(name)
                .setTimeoutMillis(30_000);
        try (SqlResult result = jet.getHazelcastInstance().getSql().execute(query)) {
            Object options = result.iterator().next().getObject(0);
            return Json.parse(options.toString()).asObject().getString(SETTING, AT_END);
        }
    }
}
