package jetlauncher.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpringBootJarTest {
    @TempDir
    Path directory;

    private JarFile jarWith(String... entries) throws IOException {
        Path jar = directory.resolve("job.jar");
        try (JarOutputStream output = new JarOutputStream(Files.newOutputStream(jar))) {
            output.putNextEntry(new JarEntry(JarFile.MANIFEST_NAME));
            output.write("Start-Class: shop.Main\n".getBytes(UTF_8));
            for (String entry : entries) output.putNextEntry(new JarEntry(entry));
        }
        return new JarFile(jar.toFile());
    }

    @Test
    void unpacksTheApplicationAndItsLibrariesWithoutTheLoaderOrTheEngine() throws IOException {
        try (JarFile jar = jarWith(
                "META-INF/services/java.nio.file.spi.FileSystemProvider",
                "META-INF/spring.factories",
                "org/springframework/boot/loader/Launcher.class",
                "BOOT-INF/classes/",
                "BOOT-INF/classes/shop/",
                "BOOT-INF/classes/shop/Main.class",
                "BOOT-INF/lib/z.jar",
                "BOOT-INF/lib/hazelcast-5.7.0.jar",
                "BOOT-INF/lib/hazelcast-jet-kafka-5.7.0.jar",
                "BOOT-INF/lib/../outside.jar")) {
            assertTrue(SpringBootJar.hasLayout(jar));
            List<File> files = SpringBootJar.unpack(jar, directory).stream()
                    .map(url -> new File(url.getPath()))
                    .collect(Collectors.toList());
            assertEquals(
                    asList("z.jar", "hazelcast-jet-kafka-5.7.0.jar"),
                    files.stream().skip(1).map(File::getName).collect(Collectors.toList()));
            try (JarFile application = new JarFile(files.get(0))) {
                assertEquals(
                        asList(JarFile.MANIFEST_NAME, "META-INF/spring.factories", "shop/", "shop/Main.class"),
                        application.stream().map(JarEntry::getName).collect(Collectors.toList()));
            }
        }
    }

    @Test
    void aShadedJarWithTheSameManifestIsAnOrdinaryOne() throws IOException {
        try (JarFile jar = jarWith("shop/Main.class", "BOOT-INF/classes/shop/Main.class")) {
            assertFalse(SpringBootJar.hasLayout(jar));
        }
    }
}
