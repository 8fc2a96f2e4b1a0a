package jetagent.engine;

import static jetagent.common.Fields.field;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.spi.partitiongroup.MemberGroup;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import jetagent.common.Fields;

/**
 * The engine expects a replica of each partition in every member group, even in that of a member that has handed its data
 * over. It therefore considers the cluster unsafe, and starts no job, until that member has left.
 */
public final class EmptyMembers {
    private EmptyMembers() {}

    /**
     * Sets the master's number of member groups to what it will be after the leave. The number also limits the backups of
     * a write, so it comes from the engine's own grouping, under the lock with which each join and removal recomputes it.
     * Nothing has to be undone, because this master gives these members no partition again.
     *
     * @return false, without a change, unless these members are empty and no other one gives up its data
     */
    public static boolean discount(HazelcastInstance master, Set<Member> leaving) throws ReflectiveOperationException {
        Object partitions = MemberInternals.engineOf(master).getPartitionService();
        Object table = field(partitions, "partitionStateManager");
        Object migrations = field(partitions, "migrationManager");
        Method givingUpData = migrations.getClass().getMethod("getDataDisownRequestedMembers");
        Method isEmpty = table.getClass().getMethod("isAbsentInPartitionTable", Member.class);
        Lock lock = (Lock) field(partitions, "partitionServiceLock");
        lock.lock();
        try {
            if (!leaving.equals(givingUpData.invoke(migrations))) {
                return false;
            }
            for (Member each : leaving) {
                if (!(Boolean) isEmpty.invoke(table, each)) {
                    return false;
                }
            }
            Fields.find(table, "memberGroupsSize").setInt(table, countGroupsWithout(table, leaving));
            return true;
        } finally {
            lock.unlock();
        }
    }

    private static int countGroupsWithout(Object table, Set<Member> excluded) throws ReflectiveOperationException {
        // The overload for a Collection takes the members to include.
        Method createGroups = table.getClass().getDeclaredMethod("createMemberGroups", Set.class);
        createGroups.setAccessible(true);
        int count = 0;
        for (Object group : (Collection<?>) createGroups.invoke(table, excluded)) {
            count += ((MemberGroup) group).size() > 0 ? 1 : 0;
        }
        return count;
    }
}
