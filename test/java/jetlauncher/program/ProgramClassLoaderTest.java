package jetlauncher.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.function.IntConsumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class ProgramClassLoaderTest {
    /** Its constant pool has a method handle, and constants that take two indexes. */
    public static final class Exiting {
        private static final StringBuilder CALLS =
                new StringBuilder().append(10_000_000_000L).append(' ').append(0.5);

        public static String run() {
            System.exit(3);
            IntConsumer exit = System::exit;
            exit.accept(4);
            return CALLS + System.lineSeparator();
        }

        public static void exit(int status) {
            CALLS.append(" exit ").append(status);
        }
    }

    @Test
    void redirectsOnlySystemExitAndKeepsTheCodeSource(@TempDir Path directory) throws Exception {
        Path jar = directory.resolve("job.jar");
        String entry = Exiting.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream output = new JarOutputStream(Files.newOutputStream(jar), new Manifest())) {
            output.putNextEntry(new JarEntry(entry));
            Files.copy(Paths.get(getClass().getResource("/" + entry).toURI()), output);
        }
        URL url = jar.toUri().toURL();
        try (ProgramClassLoader loader = new ProgramClassLoader(asList(url), null, Exiting.class)) {
            Class<?> loaded = loader.loadClass(Exiting.class.getName());
            assertEquals(
                    "10000000000 0.5 exit 3 exit 4\n", loaded.getMethod("run").invoke(null));
            assertEquals(url, loaded.getProtectionDomain().getCodeSource().getLocation());
        }
    }

    @Test
    void leavesADamagedClassToTheJvm() {
        assertNull(ExitRedirect.apply("This is not a class file.".getBytes(UTF_8), Exiting.class));
    }
}
