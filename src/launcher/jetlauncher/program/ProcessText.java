package jetlauncher.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the process's arguments and variables as UTF-8, which is how Kubernetes passes them. The JVM decodes them
 * according to the locale, and so loses non-ASCII characters in an image without a UTF-8 locale.
 */
public final class ProcessText {
    private ProcessText() {}

    public static List<String> arguments(String[] decoded) {
        if (isAscii(String.join("", decoded))) return Arrays.asList(decoded);
        List<String> command = read("cmdline");
        return command.subList(command.size() - decoded.length, command.size());
    }

    /** Returns null if the variable is not set. */
    public static String variable(String name) {
        String decoded = System.getenv(name);
        if (decoded == null || isAscii(decoded)) return decoded;
        for (String entry : read("environ")) {
            if (entry.startsWith(name + "=")) return entry.substring(name.length() + 1);
        }
        return decoded;
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(character -> character < 0x80);
    }

    private static List<String> read(String file) {
        try {
            return Arrays.asList(new String(Files.readAllBytes(Paths.get("/proc/self", file)), UTF_8).split("\0"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
