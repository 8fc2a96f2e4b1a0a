package jetagent.splits;

import static java.util.Arrays.asList;
import static java.util.Collections.emptyList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.UUID;
import org.junit.jupiter.api.Test;

class SplitHistoryTest {
    private final SplitHistory<String> history = new SplitHistory<>();

    private void assertLastSplit(long since, long until) {
        String times = "{\"since\":" + since + ",\"until\":" + until + "}";
        assertEquals("{\"isMerging\":false,\"suspects\":[],\"lastSplit\":" + times + "}", history.toJson(emptyList()));
    }

    @Test
    void reportsARunningMergeAndTheSuspects() {
        UUID suspect = new UUID(1, 2);
        history.mergeBegan(asList("a"), 10);
        assertEquals("{\"isMerging\":true,\"suspects\":[\"" + suspect + "\"]}", history.toJson(asList(suspect)));
    }

    @Test
    void datesASplitOnlyByTheMembersOfTheOtherSide() {
        history.memberRemoved("scaled down", 1);
        history.memberRemoved("restarted", 2);
        history.memberRemoved("b", 50);
        history.memberRemoved("c", 55);
        history.mergeBegan(asList("a", "restarted"), 90);
        history.mergeEnded(asList("a", "restarted", "b", "c"), 99);
        assertLastSplit(50, 99);
    }

    @Test
    void datesASplitByItsMergeIfTheSidesNeverMet() {
        history.mergeBegan(asList("a"), 90);
        history.mergeEnded(asList("a", "b"), 99);
        assertLastSplit(90, 99);
    }
}
