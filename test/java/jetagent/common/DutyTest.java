package jetagent.common;

import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DutyTest {
    private static final String VERSION = "hazelcast.internal.override.version";

    @AfterEach
    void clearProperties() {
        System.clearProperty(VERSION);
        System.clearProperty("jetoperator.journals");
    }

    @Test
    void theManualListsEveryDutyWithItsEngines() throws IOException {
        List<String> page = Files.readAllLines(Paths.get("docs/reference/agent.md"));
        List<String> rest = page.subList(page.indexOf("| Name | Duty | Engines |") + 2, page.size());
        List<String> documented = rest.subList(0, rest.indexOf("")).stream()
                .map(row -> row.replaceAll("^\\| `(\\w+)` \\|.*\\| (.+) \\|$", "$1: $2"))
                .sorted()
                .collect(toList());
        assertEquals(
                Arrays.stream(Duty.values()).map(DutyTest::describe).sorted().collect(toList()), documented);
    }

    private static String describe(Duty duty) {
        String newest = EngineVersion.TESTED.get(EngineVersion.TESTED.size() - 1);
        String range = newest.equals(duty.oldestEngine) ? newest : duty.oldestEngine + " to " + newest;
        return duty.switchName + ": " + (duty.oldestEngine == null ? "All" : range);
    }

    @ParameterizedTest
    @CsvSource({
        "JOURNALS, 4.2.4, true",
        "JOURNALS, 5.1.7, false",
        "JOURNALS, 5.7, true",
        "JOURNALS, 5.70.0, false",
        "PROMPT_RESTART, 4.2.4, false",
        "PROMPT_RESTART, 5.2.5, true",
        "HOLD, 9.0.0, true"
    })
    void aDutyRunsOnlyOnItsEngines(Duty duty, String version, boolean expected) {
        System.setProperty(VERSION, version);
        assertEquals(expected, duty.isEnabled());
    }

    @Test
    void theSwitchTurnsOffOnlyItsOwnDuty() {
        System.setProperty(VERSION, "5.7.0");
        System.setProperty("jetoperator.journals", "false");
        for (Duty duty : Duty.values()) {
            assertEquals(duty != Duty.JOURNALS, duty.isEnabled(), duty.switchName);
        }
    }

    @Test
    void anUntestedEngineIsAnErrorUnlessTheDutyIsSwitchedOff() {
        System.setProperty(VERSION, "9.0.0");
        assertThrows(UnsupportedOperationException.class, Duty.JOURNALS::isEnabledOrThrow);
        System.setProperty("jetoperator.journals", "false");
        assertFalse(Duty.JOURNALS.isEnabledOrThrow());
    }
}
