package jetlauncher.program;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;

/** Finds the packages of a program's own code, by which its lines in the members' logs are recognized. */
public final class OwnPackages {
    private static final int LIMIT = 32;

    private OwnPackages() {}

    public static List<String> of(String mainClass, List<URL> classPath) {
        List<String> entries = new ArrayList<>();
        for (URL url : classPath) {
            try (ZipFile jar = new ZipFile(new File(url.toURI()))) {
                jar.stream().forEach(entry -> entries.add(entry.getName()));
            } catch (IOException | URISyntaxException | IllegalArgumentException e) {
                // The job does not depend on this list.
            }
        }
        return select(mainClass, entries);
    }

    /** A jar may bundle libraries, so only the main class's organization counts, such as com.example or shop. */
    static List<String> select(String mainClass, List<String> entries) {
        String own = mainClass.substring(0, mainClass.lastIndexOf('.') + 1).replace('.', '/');
        if (own.isEmpty()) return classesWithoutPackage(entries);
        String organization = own.replaceFirst("^(([a-z]{2}/|com/|net/|org/)?[^/]+/).*", "$1");
        return entries.stream()
                .filter(name -> name.startsWith(organization) && name.endsWith(".class"))
                .map(name -> name.substring(0, name.lastIndexOf('/') + 1))
                .distinct()
                .sorted(Comparator.comparing((String name) -> !name.startsWith(own))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(LIMIT)
                .map(name -> name.substring(0, name.length() - 1).replace('/', '.'))
                .collect(Collectors.toList());
    }

    /** The default package has no name, so its top-level classes stand for it. */
    private static List<String> classesWithoutPackage(List<String> entries) {
        return entries.stream()
                .filter(name -> name.matches("\\w+\\.class"))
                .map(name -> name.substring(0, name.indexOf('.')))
                .sorted()
                .limit(LIMIT)
                .collect(Collectors.toList());
    }
}
