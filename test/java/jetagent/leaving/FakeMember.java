package jetagent.leaving;

import com.hazelcast.jet.Job;
import com.hazelcast.version.Version;
import java.util.ArrayList;
import java.util.List;

/** One of three healthy members, unless a test changes a field. Its clock advances only while it sleeps. */
final class FakeMember implements LeavingMember {
    final List<Job> jobs = new ArrayList<>();
    long now;
    boolean isRunning = true;
    boolean isLite;
    boolean canMigrate = true;
    boolean isActive = true;
    boolean isSafe = true;
    boolean hasQuorum = true;
    Version version = Version.of(5, 7);
    int refusals;
    int dataMembers = 3;
    int signaled;
    double dataInHeaps = 0.1;
    Runnable duringQuestion = () -> {};
    Runnable duringMeasurement = () -> {};
    Long migratedAt;
    long releasedAt;
    private int knownSignaled;

    @Override
    public long millis() {
        return now;
    }

    @Override
    public void sleep(long millis) {
        now += millis;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public boolean isLite() {
        return isLite;
    }

    @Override
    public Version clusterVersion() {
        return version;
    }

    @Override
    public boolean isClusterActive() {
        return isActive;
    }

    @Override
    public void activateCluster() {
        if (refusals-- > 0) {
            throw new IllegalStateException("another change holds the lock");
        }
        isActive = true;
    }

    @Override
    public boolean isClusterSafe() {
        return isSafe;
    }

    @Override
    public long countDataMembers() {
        return dataMembers;
    }

    @Override
    public int countStaying() {
        duringQuestion.run();
        knownSignaled = signaled;
        return dataMembers - 1 - signaled;
    }

    @Override
    public int countSignaled() {
        return knownSignaled;
    }

    @Override
    public double heapShareOn(int staying) {
        duringMeasurement.run();
        return dataInHeaps / staying;
    }

    @Override
    public List<Job> jobs() {
        return jobs;
    }

    @Override
    public boolean hasQuorum(Job job) {
        return hasQuorum;
    }

    @Override
    public boolean migratePartitions() {
        migratedAt = now;
        return canMigrate;
    }

    @Override
    public boolean isReleasedByMaster() {
        return now >= releasedAt;
    }
}
