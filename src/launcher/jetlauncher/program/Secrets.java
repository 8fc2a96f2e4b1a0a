package jetlauncher.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/** The values that the program has from Secrets, which must not appear in a JetJob's status. */
public final class Secrets {
    /** Shorter parts of a configuration file, such as a brace or "true", would mask ordinary text. */
    private static final int MIN_PART_LENGTH = 6;

    /** A secret that contains another one is masked first, so that no part of it remains. */
    private final Set<String> values =
            new TreeSet<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    /** An error may quote a single line of the value, or the SQL literal that contains it. */
    public void addValue(String value) {
        for (String line : value.split("[\r\n]+")) {
            if (line.trim().isEmpty()) continue;
            values.add(line.trim());
            values.add(line.trim().replace("'", "''"));
        }
    }

    /** Adds a mounted Secret, which is one file or a directory of them. Binary files are left out. */
    public void addFiles(File mount) throws IOException {
        File[] children = mount.listFiles();
        for (File file : children == null ? new File[] {mount} : children) {
            if (!file.isFile() || !file.canRead()) continue;
            String content = new String(Files.readAllBytes(file.toPath()), UTF_8).trim();
            if (!content.contains("\0")) addText(content);
        }
    }

    private void addText(String content) {
        if (!content.contains("\n")) addValue(content);
        for (String line : content.split("[\r\n]+")) {
            String assigned = line.replaceFirst("^[^=:]*[=:][\\s\"']*", "").replaceFirst("[\"']?,?\\s?$", "");
            if (line.trim().length() >= MIN_PART_LENGTH) addValue(line);
            if (assigned.trim().length() >= MIN_PART_LENGTH) addValue(assigned);
        }
    }

    public String mask(String text) {
        String result = text;
        // The placeholder keeps a short secret from matching inside the word that replaces another one.
        for (String secret : values) result = result.replace(secret, "\0");
        return result.replace("\0", "[redacted]");
    }
}
