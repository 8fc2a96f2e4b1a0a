package jetlauncher;

import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hazelcast.core.OperationTimeoutException;
import java.io.FileNotFoundException;
import org.junit.jupiter.api.Test;

class FailureTest {
    @Test
    void reportsTheRootCauseWithItsRemedy() {
        Failure failure =
                Failure.from("Failed", new IllegalStateException("outer", new FileNotFoundException("model.bin")));
        assertTrue(failure.getMessage().matches("Failed: java.io.FileNotFoundException: model.bin.*spec.pod.files.*"));
        assertEquals(1, failure.exitCode);
    }

    @Test
    void findsAnUnavailableClusterInACycleOfCauses() {
        Exception timeout = new OperationTimeoutException("late");
        Exception outer = new IllegalStateException(timeout);
        timeout.initCause(outer);
        assertEquals(75, Failure.from("Failed", outer).exitCode);
    }

    @Test
    void namesOnlyTheFirstUnmanagedJobs() {
        Failure failure = new Failure("No job.").afterStarting(asList("a", "b", "c", "d", "e", "f", "g"));
        assertTrue(failure.getMessage().endsWith(": a, b, c, d, e and 2 more. No job."));
        assertEquals(78, failure.exitCode);
    }
}
