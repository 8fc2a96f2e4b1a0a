package totals;

import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Properties;

/** The settings of the Kafka clients. Call these methods from main, because members do not see the JetJob's variables. */
final class KafkaSettings {

    /** Each comes from an environment variable. For example, sasl.mechanism comes from KAFKA_SASL_MECHANISM. */
    private static final List<String> CONNECTION_SETTINGS =
            List.of("bootstrap.servers", "security.protocol", "sasl.mechanism", "sasl.jaas.config");

    /** The README explains this value. It must not exceed the brokers' transaction.max.timeout.ms. */
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(5);

    private KafkaSettings() {
    }

    static Properties consumer() {
        Properties settings = connection();
        settings.setProperty("key.deserializer", StringDeserializer.class.getName());
        settings.setProperty("value.deserializer", StringDeserializer.class.getName());
        settings.setProperty("isolation.level", "read_committed");
        // The totals must include the payments from before the job's first start, which "latest" would skip.
        settings.setProperty("auto.offset.reset", "earliest");
        return settings;
    }

    static Properties producer() {
        Properties settings = connection();
        settings.setProperty("key.serializer", StringSerializer.class.getName());
        settings.setProperty("value.serializer", StringSerializer.class.getName());
        settings.setProperty("transaction.timeout.ms", String.valueOf(TRANSACTION_TIMEOUT.toMillis()));
        return settings;
    }

    private static Properties connection() {
        Properties settings = new Properties();
        for (String name : CONNECTION_SETTINGS) {
            String value = System.getenv("KAFKA_" + name.toUpperCase(Locale.ROOT).replace('.', '_'));
            if (value != null) {
                settings.setProperty(name, value.strip());
            }
        }
        if (!settings.containsKey("bootstrap.servers")) {
            throw new IllegalArgumentException("KAFKA_BOOTSTRAP_SERVERS is not set; a list of HOST:PORT is needed");
        }
        return settings;
    }
}
