package jetlauncher.program;

import com.hazelcast.internal.nio.IOUtil;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;

/** Unpacks an executable Spring Boot jar into ordinary jars, because the members cannot load classes from its layout. */
public final class SpringBootJar {
    /** The package of the classes that start such a jar. They are not needed once it is unpacked. */
    public static final String LOADER_PACKAGE = "org.springframework.boot.loader.";

    private static final String CLASSES = "BOOT-INF/classes/";
    /** Spring Boot also packages a provided engine, which would only fill the members' heaps. */
    private static final Pattern LIBRARY = Pattern.compile("BOOT-INF/lib/(?!hazelcast(-jet|-sql)?-\\d)[^/]+\\.jar");
    /** The application's metadata stays at the top, next to the signature and a service of the loader. */
    private static final Pattern METADATA = Pattern.compile(
            "META-INF/(?![^/]+\\.(SF|RSA|DSA|EC)$|services/java\\.nio\\.file\\.spi\\.FileSystemProvider$).*");

    private SpringBootJar() {}

    public static boolean hasLayout(JarFile jar) throws IOException {
        String startClass = startClass(jar);
        return startClass != null
                && jar.getEntry(startClass.replace('.', '/') + ".class") == null
                && jar.stream().anyMatch(entry -> entry.getName().startsWith("BOOT-INF/"));
    }

    /** Returns the application's own main class, or null. */
    public static String startClass(JarFile jar) throws IOException {
        return jar.getManifest() == null
                ? null
                : jar.getManifest().getMainAttributes().getValue("Start-Class");
    }

    /** Returns the class path: a jar of the application's classes, and then its libraries in their order. */
    public static List<URL> unpack(JarFile jar, Path directory) throws IOException {
        List<URL> classPath = new ArrayList<>();
        classPath.add(writeApplication(jar, directory.resolve("BOOT-INF-classes.jar")));
        for (JarEntry entry : Collections.list(jar.entries())) {
            if (!LIBRARY.matcher(entry.getName()).matches()) continue;
            Path library =
                    directory.resolve(entry.getName().substring(entry.getName().lastIndexOf('/') + 1));
            try (InputStream content = jar.getInputStream(entry)) {
                Files.copy(content, library);
            }
            classPath.add(library.toUri().toURL());
        }
        return classPath;
    }

    /** Directories are copied too, because Spring's component scan looks for them. */
    private static URL writeApplication(JarFile jar, Path target) throws IOException {
        Set<String> written = new HashSet<>();
        try (JarOutputStream output = new JarOutputStream(Files.newOutputStream(target))) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                String name = nameInApplication(entry.getName());
                if (name.isEmpty() || !written.add(name)) continue;
                output.putNextEntry(new JarEntry(name));
                try (InputStream content = jar.getInputStream(entry)) {
                    IOUtil.drainTo(content, output);
                }
            }
        }
        return target.toUri().toURL();
    }

    /** Returns an empty name for an entry that is left out. */
    private static String nameInApplication(String name) {
        if (name.startsWith(CLASSES)) return name.substring(CLASSES.length());
        return METADATA.matcher(name).matches() ? name : "";
    }
}
