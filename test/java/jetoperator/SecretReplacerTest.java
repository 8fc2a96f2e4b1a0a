package jetoperator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.hazelcast.config.InvalidConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretReplacerTest {
    @Test
    void insertsOnlyListedSecretsAndLeavesThemUnchanged(@TempDir Path directory) throws IOException {
        for (String name : asList("login", "unlisted"))
            Files.write(directory.resolve(name), "a: 'b'\n".getBytes(UTF_8));
        Properties properties = new Properties();
        properties.setProperty("directory", directory.toString());
        properties.setProperty("names", "token,login");
        SecretReplacer replacer = new SecretReplacer();
        replacer.init(properties);
        assertEquals("a: 'b'\n", replacer.getReplacement("login"));
        assertThrows(InvalidConfigurationException.class, () -> replacer.getReplacement("unlisted"));
    }
}
