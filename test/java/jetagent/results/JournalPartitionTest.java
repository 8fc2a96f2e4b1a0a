package jetagent.results;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.hazelcast.internal.journal.EventJournalInitialSubscriberState;
import com.hazelcast.internal.serialization.impl.HeapData;
import com.hazelcast.ringbuffer.impl.ReadResultSetImpl;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class JournalPartitionTest {
    private long newest = 9;
    private int matchingEvents = 1;
    private long probedOffset;
    private final JournalPartition partition = new JournalPartition(
            offset -> {
                probedOffset = offset;
                return completedFuture(new ReadResultSetImpl<>(
                        1, Collections.nCopies(matchingEvents, new HeapData()), new long[1], newest + 1));
            },
            () -> completedFuture(new EventJournalInitialSubscriberState(0, newest)));

    private long watermarkAfterProbe(long offset, long highest) {
        partition.probe(offset, highest);
        partition.collectProbes(offset);
        return partition.watermark();
    }

    @Test
    void aBusyPartitionWithAStoppedClockAdvancesWhenItsBacklogIsRead() {
        partition.onEvent(1);
        assertEquals(1, watermarkAfterProbe(0, 100));
        assertEquals(1, watermarkAfterProbe(5, 200));
        newest = 50;
        assertEquals(1, watermarkAfterProbe(9, 300));
        assertEquals(200, watermarkAfterProbe(10, 400));
    }

    @Test
    void filteredEventsHoldNothingUpAndAreScannedOnce() {
        matchingEvents = 0;
        assertEquals(100, watermarkAfterProbe(0, 100));
        assertEquals(200, watermarkAfterProbe(0, 200));
        assertEquals(10, probedOffset);
    }
}
