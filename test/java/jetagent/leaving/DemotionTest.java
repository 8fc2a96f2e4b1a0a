package jetagent.leaving;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.hazelcast.jet.Job;
import com.hazelcast.jet.core.JobNotFoundException;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.logging.Logger;
import com.hazelcast.version.Version;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DemotionTest {
    private final FakeMember member = new FakeMember();

    /** Returns when the migration began, or null if there was none. */
    private Long demoteWithJob(Supplier<JobStatus> status) throws Exception {
        InvocationHandler getStatus = (job, method, arguments) -> status.get();
        member.jobs.add(
                (Job) Proxy.newProxyInstance(Job.class.getClassLoader(), new Class<?>[] {Job.class}, getStatus));
        new Demotion(member, Logger.noLogger()).call();
        return member.migratedAt;
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, 2000", "STARTING, 5000", "NOT_RUNNING, 5000", "COMPLETING, 5000", "SUSPENDED,", "FAILED,"})
    void theDataMovesOnlyForAnActiveJobAndOnlyOnceItRuns(JobStatus before, Long expected) throws Exception {
        assertEquals(expected, demoteWithJob(() -> member.now < 5_000 ? before : JobStatus.RUNNING));
    }

    @Test
    void aJobThatNeverStartsGetsTenSeconds() throws Exception {
        assertEquals(12_200, demoteWithJob(() -> JobStatus.STARTING));
    }

    @Test
    void theShutdownWaitsForAJobThatAnotherMemberHasInterrupted() throws Exception {
        demoteWithJob(
                () -> member.migratedAt != null && member.now < 6_000 ? JobStatus.NOT_RUNNING : JobStatus.RUNNING);
        assertEquals(6_000, member.now);
    }

    @Test
    void aJobWithoutItsQuorumIsNotWaitedFor() throws Exception {
        member.hasQuorum = false;
        assertEquals(2_000, demoteWithJob(() -> JobStatus.NOT_RUNNING));
    }

    @Test
    void noJobIsWaitedForInAnUnsafeCluster() throws Exception {
        member.isSafe = false;
        assertEquals(0, demoteWithJob(() -> JobStatus.NOT_RUNNING));
    }

    @Test
    void anExpiredJobCountsAsEnded() throws Exception {
        assertNull(demoteWithJob(() -> {
            throw new JobNotFoundException(1);
        }));
    }

    @ParameterizedTest
    @CsvSource({
        "5.4, 3, false, 2000, true",
        "5.3, 3, false, 2000, false",
        "4.2, 3, false, 4000, false",
        "5.7, 2, false, 2000, false",
        "5.7, 3, true, 2000, false"
    })
    void jobsGetTimeToStartEvenIfTheEngineCannotDemote(
            String version, int dataMembers, boolean isLite, long waited, boolean migrates) throws Exception {
        member.version = Version.of(version);
        member.dataMembers = dataMembers;
        member.isLite = isLite;
        assertEquals(migrates, demoteWithJob(() -> JobStatus.RUNNING) != null);
        assertEquals(waited, member.now);
    }

    @ParameterizedTest
    @CsvSource({
        "5.7.0, true, true, RUNNING, 60000",
        "5.6.0, true, true, RUNNING, 2000",
        "5.7.0, false, true, RUNNING, 2000",
        "5.7.0, true, false, RUNNING, 2000",
        "5.7.0, true, false, NOT_RUNNING, 12200",
        "5.6.0, true, false, NOT_RUNNING, 22400"
    })
    void from57OnAnEmptyMemberWaitsForTheMasterInsteadOfTheJobs(
            String engine, String isOn, boolean canMigrate, JobStatus status, long waited) throws Exception {
        System.setProperty("hazelcast.internal.override.version", engine);
        System.setProperty("jetoperator.earlyRestart", isOn);
        member.releasedAt = 60_000;
        member.canMigrate = canMigrate;
        try {
            demoteWithJob(() -> status);
            assertEquals(waited, member.now);
        } finally {
            System.clearProperty("hazelcast.internal.override.version");
            System.clearProperty("jetoperator.earlyRestart");
        }
    }

    @Test
    void theSwitchTurnsOffTheWaitToo() throws Exception {
        System.setProperty("jetoperator.demote", "false");
        try {
            assertNull(demoteWithJob(() -> JobStatus.RUNNING));
            assertEquals(0, member.now);
        } finally {
            System.clearProperty("jetoperator.demote");
        }
    }
}
