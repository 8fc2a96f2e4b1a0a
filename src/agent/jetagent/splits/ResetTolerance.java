package jetagent.splits;

import com.hazelcast.core.HazelcastInstance;
import jetagent.common.Duty;
import jetagent.engine.DepartedMembers;
import jetagent.engine.EndedProcesses;
import jetagent.engine.LostOperations;

/**
 * By default, the engine removes a member after half a second of connection errors, so a firewall that briefly rejects
 * connections splits the cluster. This leaves such a member to the heartbeat timeout (docs/design/failures.md#resets).
 */
public final class ResetTolerance {
    private static final String MAX_FAULTS = "hazelcast.connection.monitor.max.faults";

    private ResetTolerance() {}

    /**
     * The agent sets the property, because without its other parts each member that leaves would pause the jobs for a
     * minute. A value in the member's configuration takes precedence over a system property.
     */
    public static void install() {
        if (Duty.TOLERATE_RESETS.isEnabled() && System.getProperty(MAX_FAULTS) == null) {
            System.setProperty(MAX_FAULTS, String.valueOf(Integer.MAX_VALUE));
        }
    }

    public static void register(HazelcastInstance member) {
        if (!Duty.TOLERATE_RESETS.isEnabled()) {
            return;
        }
        EndedProcesses.register(member);
        DepartedMembers.register(member);
        try {
            LostOperations.register(member);
        } catch (ReflectiveOperationException unsupported) {
            System.out.println("Jobs can fail after a connection is reset, because of " + unsupported);
        }
    }
}
