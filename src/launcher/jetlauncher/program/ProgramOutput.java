package jetlauncher.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Remembers the line that most likely explains why a program has given up without throwing an exception. */
public final class ProgramOutput {
    /** A longer line is ignored instead of being cut, because a part of a secret could not be masked. */
    private static final int MAX_LINE_BYTES = 8_192;

    private static final Pattern STACK_FRAME = Pattern.compile("\\s+(at |\\.\\.\\. \\d+ )");
    /** Loggers usually write their errors to the standard output. */
    private static final Pattern ERROR = Pattern.compile("(ERROR|SEVERE|FATAL|Exception|Error)\\b");
    /** The two lines that java.util.logging writes to the standard error for a message that is no error. */
    private static final Pattern ROUTINE = Pattern.compile("\\b(INFO|WARNING|WARN|DEBUG)\\b|\\d:\\d\\d:\\d\\d.[AP]M ");

    private volatile String lastError;
    private volatile String lastLine;

    public PrintStream watchStandardOutput(PrintStream target) throws IOException {
        return new PrintStream(
                new LineWatcher(target, line -> ERROR.matcher(line).find()), true, UTF_8.name());
    }

    public PrintStream watchStandardError(PrintStream target) throws IOException {
        return new PrintStream(
                new LineWatcher(target, line -> !ROUTINE.matcher(line).find()), true, UTF_8.name());
    }

    /** Returns a sentence to append to a message, or nothing if the program has printed nothing. */
    public String quote() {
        if (lastError != null) return " Its last error line: " + lastError;
        return lastLine == null ? "" : " Its last output: " + lastLine;
    }

    private final class LineWatcher extends OutputStream {
        private final PrintStream target;
        private final Predicate<String> isError;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        LineWatcher(PrintStream target, Predicate<String> isError) {
            this.target = target;
            this.isError = isError;
        }

        @Override
        public void write(int next) {
            target.write(next);
            if (next == '\n') endLine();
            else if (line.size() <= MAX_LINE_BYTES) line.write(next);
        }

        @Override
        public void flush() {
            target.flush();
        }

        private void endLine() {
            String text = line.size() > MAX_LINE_BYTES ? "" : new String(line.toByteArray(), UTF_8);
            line.reset();
            if (text.trim().isEmpty() || STACK_FRAME.matcher(text).lookingAt()) return;
            String plain = text.replaceAll("\\e\\[[\\d;]*m", "").trim();
            lastLine = plain;
            if (isError.test(plain)) lastError = plain;
        }
    }
}
