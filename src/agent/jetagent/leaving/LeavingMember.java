package jetagent.leaving;

import com.hazelcast.jet.Job;
import com.hazelcast.version.Version;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** The clock and the engine as {@link Termination} and {@link Demotion} use them, so that their tests need neither. */
interface LeavingMember {
    long millis();

    void sleep(long millis) throws InterruptedException;

    boolean isRunning();

    boolean isLite();

    Version clusterVersion();

    boolean isClusterActive();

    /** Throws if the engine refuses the change. */
    void activateCluster();

    boolean isClusterSafe();

    long countDataMembers();

    /** Asks the other data members, and counts those that respond and have no signal. */
    int countStaying() throws InterruptedException;

    /** The members that {@link #countStaying} has ever found to have a signal. */
    int countSignaled();

    /** Estimates the share of their heaps that the cluster's data would take on this many members. */
    double heapShareOn(int staying);

    List<Job> jobs() throws ReflectiveOperationException;

    boolean hasQuorum(Job job);

    /** Blocks until this member has no data. Returns false if the engine refuses. */
    boolean migratePartitions() throws ReflectiveOperationException;

    /** Asks the master to restart the jobs without this member. Returns whether it has done so, or has given that up. */
    boolean isReleasedByMaster() throws ExecutionException, InterruptedException;
}
