package jetlauncher.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretsTest {
    private final Secrets secrets = new Secrets();

    @Test
    void masksOverlappingValuesAndTheirSqlLiterals() {
        secrets.addValue("red");
        secrets.addValue("fred's\nsecond");
        assertEquals("[redacted], [redacted], [redacted]", secrets.mask("fred''s, red, second"));
    }

    @Test
    void masksTheValuesInMountedFiles(@TempDir Path mount) throws IOException {
        Files.write(mount.resolve("pin"), "1234\n".getBytes(UTF_8));
        Files.write(mount.resolve("login.json"), "{\n \"login\": \"sesame\",\n \"tls\": true\n}".getBytes(UTF_8));
        Files.createDirectory(mount.resolve("..data"));
        secrets.addFiles(mount.toFile());
        assertEquals("{true} [redacted] [redacted]", secrets.mask("{true} 1234 sesame"));
    }
}
