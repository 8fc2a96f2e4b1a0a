package jetoperator;

import com.hazelcast.config.InvalidConfigurationException;
import com.hazelcast.config.replacer.spi.ConfigReplacer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/** Puts the content of a mounted Secret where the configuration names it. The YAML is parsed by then: any value stays text. */
public final class SecretReplacer implements ConfigReplacer {
    private String directory;
    private List<String> names;

    @Override
    public void init(Properties properties) {
        directory = properties.getProperty("directory");
        names = Arrays.asList(properties.getProperty("names").split(","));
    }

    @Override
    public String getPrefix() {
        return "SECRET";
    }

    @Override
    public String getReplacement(String name) {
        if (!names.contains(name)) {
            throw new InvalidConfigurationException(
                    "$SECRET{" + name + "} is not in spec.config.secrets, which has " + names);
        }
        try {
            return new String(Files.readAllBytes(Paths.get(directory, name)), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
