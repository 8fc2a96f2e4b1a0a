package jetlauncher.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramOutputTest {
    private final ProgramOutput output = new ProgramOutput();
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();

    @Test
    void quotesTheRootCauseOfAPrintedStackTrace() throws IOException {
        PrintStream errors = output.watchStandardError(new PrintStream(log));
        new IllegalStateException("outer", new IOException("no model")).printStackTrace(errors);
        errors.println("Jan 01, 2026 9:00:00 AM com.hazelcast.core.LifecycleService\nINFO: The client is SHUTDOWN");
        assertTrue(output.quote().endsWith("IOException: no model"), output.quote());
    }

    @ParameterizedTest
    @CsvSource({"12:00 ERROR no model, 12:00 ERROR no model", "Hello, Goodbye"})
    void prefersALoggedErrorToTheLastLine(String first, String quoted) throws IOException {
        output.watchStandardOutput(new PrintStream(log)).print(first + "\nGoodbye\n");
        assertTrue(output.quote().endsWith(": " + quoted), output.quote());
        assertEquals(first + "\nGoodbye\n", log.toString());
    }

    @Test
    void neverQuotesAPartOfALine() throws IOException {
        output.watchStandardError(new PrintStream(log)).println(String.join("", Collections.nCopies(9_000, "x")));
        assertEquals("", output.quote());
    }
}
