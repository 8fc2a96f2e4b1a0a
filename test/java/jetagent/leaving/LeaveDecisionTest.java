package jetagent.leaving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jetagent.leaving.LeaveDecision.Action;
import jetagent.leaving.LeaveDecision.Facts;
import jetagent.leaving.LeaveDecision.Instruction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvFileSource;

class LeaveDecisionTest {
    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "test/fixtures/leave-decisions.csv", delimiter = '|')
    void decidesAsTheSharedTableSays(ArgumentsAccessor row) {
        Facts facts = new Facts();
        facts.limitMillis = 600_000;
        facts.waitedMillis = row.getLong(1);
        facts.instruction = row.get(2, Instruction.class);
        facts.instructionAgeMillis = row.getLong(3);
        facts.isHandoverDue = row.getBoolean(4);
        facts.isClusterActive = row.getBoolean(5);
        facts.staying = row.getInteger(6);
        facts.signaled = row.getInteger(7);
        facts.quietMillis = row.getLong(8);
        facts.heapShare = row.getDouble(9);
        assertEquals(row.get(10, Action.class), LeaveDecision.decide(facts), row.getString(0));
    }
}
