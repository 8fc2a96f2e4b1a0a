package jetagent.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ExpiryBatchTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;

    @Test
    void theTimeToLiveOfAnIdlingEntryCountsFromItsLastUpdate() {
        assertEquals(NOW + HOUR, ExpiryBatch.endOfIdlingEntry(HOUR, NOW, NOW + 60_000));
        assertEquals(NOW + HOUR, ExpiryBatch.endOfIdlingEntry(HOUR, NOW, NOW + HOUR + 1_000));
    }

    @Test
    void anEntryWhoseLastUpdateWasErasedByAMergeDoesNotEnd() {
        assertEquals(Long.MAX_VALUE, ExpiryBatch.endOfIdlingEntry(HOUR, -1, NOW + 60_000));
    }
}
