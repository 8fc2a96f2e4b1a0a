package jetagent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Arrays.asList;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests read the class files, which also name what a source file uses without an import. */
class PackagesTest {
    private static final Path CLASSES = Paths.get("target/classes/jetagent");

    @Test
    void onlyAdaptersPatchesAndOperationsNameInternalsOfTheEngine() throws IOException {
        assertEquals(
                asList(
                        "OtherMembers",
                        "RestoreJournal",
                        "WriteJournalOperation",
                        "engine",
                        "kafka",
                        "patching",
                        "results"),
                usersOf("com[./]hazelcast[./](\\w+[./])*(impl|internal)[./]|hz:impl:"));
    }

    @ParameterizedTest
    @CsvSource({
        "journals, Agent",
        "kafka, Agent metrics results",
        "leaving, Agent OtherMembers",
        "metrics, Agent leaving",
        "restarts, Agent",
        "results, Agent metrics",
        "settings, Agent CheckSettings",
        "splits, Agent"
    })
    void aGroupOfDutiesHasOnlyItsKnownUsers(String group, String expected) throws IOException {
        List<String> users = usersOf("jetagent/" + group + "/");
        users.remove(group);
        assertEquals(expected, String.join(" ", users));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CheckSettings",
                "FetchWithExpiry",
                "FindExpiringKeys",
                "OtherMembers$HasSigterm",
                "OtherMembers$MayShutDown",
                "RestoreJournal",
                "SkipBadRecords",
                "SurveyMaps",
                "WriteJournalOperation"
            })
    void aClassThatOtherReleasesOrUsersNameCanBeCreatedByThatName(String name) throws ReflectiveOperationException {
        Object created = Class.forName("jetagent." + name).getConstructor().newInstance();
        assertEquals("jetagent." + name, created.getClass().getName());
    }

    /** Returns the packages, and the classes of the root package, that contain the pattern. */
    private static List<String> usersOf(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        Set<String> users = new TreeSet<>();
        try (Stream<Path> files = Files.walk(CLASSES)) {
            for (Path file : files.filter(Files::isRegularFile).collect(toList())) {
                if (pattern.matcher(new String(Files.readAllBytes(file), ISO_8859_1))
                        .find()) {
                    users.add(CLASSES.relativize(file).getName(0).toString().replaceFirst("[$.].*", ""));
                }
            }
        }
        return new ArrayList<>(users);
    }
}
