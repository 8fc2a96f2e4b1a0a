package jetagent.leaving;

/**
 * Decides what a member does after SIGTERM. The function is pure. The simulation has the same one in
 * test/sim/model/leave-decision.ts, and both must pass the cases in test/fixtures/leave-decisions.csv.
 */
final class LeaveDecision {
    /** The pods of one command get their signals within this time. */
    private static final long SIMULTANEOUS_MILLIS = 1_000;
    /** A working operator needs much less time to object to a leave. */
    static final long OBJECTION_MILLIS = 3_000;
    /** This covers a restart of the operator, which may have been deleted by the same command. */
    private static final long OPERATOR_MILLIS = 30_000;
    /** The operator repeats a hold in every reconcile. */
    private static final long HOLD_MILLIS = 120_000;

    /** The estimate is a lower bound, so a handover beyond this share would exhaust the heaps. */
    private static final double FULL_HEAP_SHARE = 0.8;

    enum Instruction {
        HOLD,
        ALLOW,
        LEAVE
    }

    enum Action {
        /** Keep running, and decide again in a moment. */
        HOLD,
        /** Leave in the way that pauses jobs the least. */
        LEAVE,
        /** A kill may be near and would lose data, so move the data at once. */
        HAND_OVER,
        /** The decision depends on {@link Facts#staying}, which can take a second to find out. */
        ASK_PEERS,
        /** The decision depends on {@link Facts#heapShare}, which can take another second. */
        MEASURE_DATA
    }

    static final class Facts {
        /** The time since this member's signal. */
        long waitedMillis;
        /** The longest wait that the grace period in the pod's spec allows. */
        long limitMillis;
        /** The operator's latest instruction, or null. */
        Instruction instruction;

        long instructionAgeMillis;
        /** Only the operator knows the real grace period, which a deletion can set below that of the pod's spec. */
        boolean isHandoverDue;

        boolean isClusterActive;
        /** The other data members that respond and have no signal, or null if they have not been asked. */
        Integer staying;
        /** The other members that have had a signal, including those that have left since. */
        int signaled;
        /** The time since the latest signal of any member. */
        long quietMillis;
        /** The share of their heaps that the data would take on the staying members, or null if it has not been measured. */
        Double heapShare;
    }

    private LeaveDecision() {}

    static Action decide(Facts facts) {
        Action action = byInstruction(facts);
        return action == Action.HOLD ? byDeadline(facts) : action;
    }

    private static Action byInstruction(Facts facts) {
        if (facts.instruction == Instruction.HOLD) {
            // The save of a quiesced cluster continues without the operator.
            return facts.isClusterActive && facts.instructionAgeMillis > HOLD_MILLIS ? Action.LEAVE : Action.HOLD;
        }
        // The pods of a JetCluster that was deleted without its children keep running after their release.
        if (facts.instruction != null && facts.instructionAgeMillis < OPERATOR_MILLIS) {
            boolean isReleased = facts.instruction == Instruction.LEAVE || facts.waitedMillis >= SIMULTANEOUS_MILLIS;
            return isReleased ? Action.LEAVE : Action.HOLD;
        }
        if (facts.waitedMillis >= OPERATOR_MILLIS) {
            return Action.LEAVE;
        }
        return facts.isClusterActive ? byPeers(facts) : Action.HOLD;
    }

    /**
     * A node that shuts down deletes no pod and may kill this member within 15 seconds, so it must not wait long. Each
     * further signal restarts the wait, because it may come from a command that deletes all pods in turn.
     */
    private static Action byPeers(Facts facts) {
        if (facts.staying == null) {
            return Action.ASK_PEERS;
        }
        if (facts.quietMillis < OBJECTION_MILLIS || facts.staying == 0) {
            return Action.HOLD;
        }
        // The others get the data of a single member in any case, from its backups if it is killed.
        return facts.signaled == 0 ? Action.LEAVE : handOverIfDataFits(facts);
    }

    private static Action byDeadline(Facts facts) {
        if (facts.waitedMillis >= facts.limitMillis) {
            return Action.HAND_OVER;
        }
        return facts.isHandoverDue ? handOverIfDataFits(facts) : Action.HOLD;
    }

    /** If the data has nowhere to go, the rest of the grace period is better spent on the save. */
    private static Action handOverIfDataFits(Facts facts) {
        if (facts.staying == null) {
            return Action.ASK_PEERS;
        }
        if (facts.staying == 0) {
            return Action.HOLD;
        }
        if (facts.heapShare == null) {
            return Action.MEASURE_DATA;
        }
        return facts.heapShare < FULL_HEAP_SHARE ? Action.HAND_OVER : Action.HOLD;
    }
}
