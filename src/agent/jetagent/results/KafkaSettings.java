package jetagent.results;

import static jetagent.common.Fields.field;

import com.hazelcast.jet.core.Processor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** Tells the defaults of a source's consumer from the settings that the user has given. */
final class KafkaSettings {
    private KafkaSettings() {}

    /** Returns false if the source creates its consumer in a way that hides the settings. */
    static boolean leavesUnset(String setting, KafkaSource source, Processor.Context context)
            throws ReflectiveOperationException {
        List<Properties> settings = settings(source, context);
        return !settings.isEmpty() && settings.stream().noneMatch(each -> each.containsKey(setting));
    }

    /** A consumer does not keep its settings, but the connector's function that creates it does. */
    static List<Properties> settings(KafkaSource source, Processor.Context context)
            throws ReflectiveOperationException {
        Object createConsumer = field(source.processor, "kafkaConsumerFn", null);
        List<Properties> settings = new ArrayList<>();
        if (createConsumer == null) {
            settings.add((Properties) field(source.processor, "properties"));
            return settings;
        }
        for (Field captured : createConsumer.getClass().getDeclaredFields()) {
            Object value = field(createConsumer, captured.getName());
            if (value instanceof Properties) {
                settings.add((Properties) value);
            } else if (captured.getType().getSimpleName().equals("DataConnectionRef")) {
                settings.add(settingsOfConnection((String) field(value, "name"), context));
            }
        }
        return settings;
    }

    /** Jet 4, against which the agent is compiled, has no data connections. */
    private static Properties settingsOfConnection(String name, Processor.Context context)
            throws ReflectiveOperationException {
        Class<?> type = Class.forName("com.hazelcast.dataconnection.DataConnection");
        Method service = Processor.Context.class.getMethod("dataConnectionService");
        Object connection = service.getReturnType()
                .getMethod("getAndRetainDataConnection", String.class, Class.class)
                .invoke(service.invoke(context), name, type);
        try {
            return (Properties) field(type.getMethod("getConfig").invoke(connection), "properties");
        } finally {
            type.getMethod("release").invoke(connection);
        }
    }
}
