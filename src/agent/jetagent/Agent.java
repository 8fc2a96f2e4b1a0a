package jetagent;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import java.lang.instrument.Instrumentation;
import java.security.Security;
import java.util.Set;
import jetagent.engine.BackupQueueDelay;
import jetagent.engine.MemberInternals;
import jetagent.engine.SilentMembers;
import jetagent.engine.Transport;
import jetagent.journals.JournalOverflows;
import jetagent.kafka.ExpiredTransactionsPatch;
import jetagent.leaving.EarlyRestart;
import jetagent.leaving.SigtermHandler;
import jetagent.leaving.StopPreparation;
import jetagent.leaving.Termination;
import jetagent.metrics.AgentMetrics;
import jetagent.restarts.PromptRestart;
import jetagent.restarts.QuorumRequests;
import jetagent.restarts.RescaleDelay;
import jetagent.results.JobClassesPatch;
import jetagent.results.PassiveWaitPatch;
import jetagent.results.ProcessorPatches;
import jetagent.results.SnapshotWriterPatch;
import jetagent.settings.SettingsWatcher;
import jetagent.splits.ResetTolerance;
import jetagent.splits.SplitWatcher;

/** The entry point, which installs each duty that {@link jetagent.common.Duty} lists. */
public final class Agent {
    private Agent() {}

    /** The argument is the number of seconds that the handover of its data may take, and half of the longest wait for a save. */
    public static void premain(String argument, Instrumentation instrumentation) {
        try {
            JobClassesPatch.install(instrumentation);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unsupported) {
            System.out.println("Jobs can lose state whose classes are not Serializable, because of " + unsupported);
        }
        try {
            ProcessorPatches.install(instrumentation);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unsupported) {
            System.out.println("Map sinks, windows and timeouts can give wrong results, because of " + unsupported);
        }
        try {
            SnapshotWriterPatch.install(instrumentation);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unsupported) {
            System.out.println("This member's snapshots can lose entries, because of " + unsupported);
        }
        try {
            SigtermHandler.install(Long.parseLong(argument));
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            System.out.println("Jobs will pause while this member leaves, because of " + unsupported);
        }
        ResetTolerance.install();
        BackupQueueDelay.install();
        SettingsWatcher.install();
        PassiveWaitPatch.install(instrumentation);
        ExpiredTransactionsPatch.install(instrumentation);
        // The agent runs before the member exists, and Hazelcast has no event for a new member.
        Thread registration = new Thread(() -> registerWithMember(instrumentation), "jet-operator-agent");
        registration.setDaemon(true);
        registration.start();
        // Java reads the system property only if the security property is unset, and every JDK sets that one.
        String negativeTtl = System.getProperty("sun.net.inetaddr.negative.ttl");
        if (negativeTtl != null) {
            Security.setProperty("networkaddress.cache.negative.ttl", negativeTtl);
        }
    }

    private static void registerWithMember(Instrumentation instrumentation) {
        try {
            HazelcastInstance proxy = awaitMember();
            Termination.register(proxy);
            HazelcastInstance member = MemberInternals.withoutProxy(proxy);
            Transport.current().register(member);
            BackupQueueDelay.register(member);
            ResetTolerance.register(member);
            SilentMembers.register(member);
            AgentMetrics.register(member);
            SplitWatcher.register(member);
            StopPreparation.register(member);
            JournalOverflows.register(member);
            RescaleDelay.register(member);
            SettingsWatcher.register(member);
            PromptRestart.register(member, instrumentation);
            EarlyRestart.register(member, instrumentation);
            QuorumRequests.register(member);
        } catch (InterruptedException | RuntimeException | LinkageError failure) {
            System.out.println("The agent cannot report to the operator, because of " + failure);
        }
    }

    private static HazelcastInstance awaitMember() throws InterruptedException {
        // An earlier lookup would initialize Hazelcast's classes before the main method has configured them.
        while (Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("hz."))) {
            Thread.sleep(500);
        }
        // The lookup blocks while the member is starting.
        Set<HazelcastInstance> members = Hazelcast.getAllHazelcastInstances();
        return members.iterator().next();
    }
}
