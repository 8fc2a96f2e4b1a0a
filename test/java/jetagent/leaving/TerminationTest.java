package jetagent.leaving;

import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jetagent.leaving.LeaveDecision.Action;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class TerminationTest {
    private static final long LIMIT = 600_000;

    private final FakeMember member = new FakeMember();
    private final Termination termination = new Termination(member);

    private void instruct(String label) {
        termination.instruct(asList("other", "jet-operator.io/" + label));
    }

    private Action decideAt(long millis) throws InterruptedException {
        member.now = millis;
        return termination.decide(millis, LIMIT);
    }

    @Test
    void theLatestInstructionCounts() throws Exception {
        instruct("allow");
        instruct("hold");
        assertEquals(Action.HOLD, decideAt(5_000));
        instruct("leave");
        assertEquals(Action.LEAVE, decideAt(5_000));
    }

    @Test
    void repeatingAHoldExtendsIt() throws Exception {
        instruct("hold");
        member.now = 100_000;
        instruct("hold");
        assertEquals(Action.HOLD, decideAt(220_000));
        assertEquals(Action.LEAVE, decideAt(220_001));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"postpone-rescale", "LEAVE", "handover-in-millis=-1", "handover-in-millis=99999999999999999999"})
    void otherLabelsChangeNothing(String label) throws Exception {
        instruct("hold");
        instruct(label);
        assertEquals(Action.HOLD, decideAt(5_000));
    }

    @Test
    void theTimeUntilTheHandoverCountsFromItsLabel() throws Exception {
        member.now = 1_000;
        instruct("hold");
        instruct("handover-in-millis=5000");
        assertEquals(Action.HOLD, decideAt(5_999));
        assertEquals(Action.HAND_OVER, decideAt(6_000));
    }

    @Test
    void theSignalOfAnotherMemberRestartsTheWait() throws Exception {
        member.signaled = 1;
        assertEquals(Action.HOLD, decideAt(2_000));
        assertEquals(Action.HOLD, decideAt(4_999));
        assertEquals(Action.HAND_OVER, decideAt(5_000));
    }

    @Test
    void theDataIsMeasuredForTheMembersThatStay() throws Exception {
        member.signaled = 1;
        member.dataInHeaps = 1;
        decideAt(0);
        assertEquals(Action.HOLD, decideAt(3_000));
        member.dataMembers = 4;
        assertEquals(Action.HAND_OVER, decideAt(3_000));
    }

    @Test
    void aHoldThatArrivesWhileThePeersAreAskedIsObeyed() throws Exception {
        member.duringQuestion = () -> instruct("hold");
        assertEquals(Action.HOLD, decideAt(3_000));
    }

    @Test
    void aHoldThatArrivesWhileTheDataIsMeasuredIsObeyed() throws Exception {
        member.signaled = 1;
        decideAt(0);
        member.duringMeasurement = () -> instruct("hold");
        assertEquals(Action.HOLD, decideAt(3_000));
    }

    @Test
    void theWaitLastsUntilTheDecisionChanges() throws Exception {
        member.duringQuestion = () -> member.sleep(3_000);
        assertEquals(Action.LEAVE, termination.await(LIMIT));
        assertEquals(6_000, member.now);
    }

    @Test
    void aHandoverMakesTheClusterActiveDespiteRefusals() throws Exception {
        member.isActive = false;
        member.refusals = 2;
        assertEquals(Action.HAND_OVER, termination.await(0));
        assertTrue(member.isActive);
    }

    @Test
    void theClusterStaysQuiescedIfNoMemberStays() throws Exception {
        member.isActive = false;
        member.signaled = 2;
        assertEquals(Action.HAND_OVER, termination.await(0));
        assertFalse(member.isActive);
    }

    @Test
    void theClusterStaysQuiescedAfterARelease() throws Exception {
        member.isActive = false;
        instruct("leave");
        assertEquals(Action.LEAVE, termination.await(LIMIT));
        assertFalse(member.isActive);
    }

    @Test
    void aMemberThatHasShutDownIsNotHeld() throws Exception {
        instruct("hold");
        member.isRunning = false;
        assertEquals(Action.LEAVE, termination.await(LIMIT));
    }
}
