package jetagent.splits;

import static java.util.stream.Collectors.toList;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleListener;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import jetagent.common.Duty;
import jetagent.common.EngineVersion;
import jetagent.engine.Suspicions;

/**
 * Reports what the engine's health does not show: a running merge, the last split, and the members that this one
 * suspects. The report is a system property, because a metric would be seconds old (docs/design/failures.md#splits).
 */
public final class SplitWatcher extends MembershipAdapter implements LifecycleListener {
    private static final String PROPERTY = "jetoperator.splitReport";
    private static final long POLL_MILLIS = 1_000;

    private final HazelcastInstance member;
    private final SplitHistory<Address> history = new SplitHistory<>();
    private volatile List<UUID> suspects = Collections.emptyList();

    private SplitWatcher(HazelcastInstance member) {
        this.member = member;
    }

    /** Merges need only the public API, so they are reported on untested engines too. */
    public static void register(HazelcastInstance member) {
        if (!Duty.SPLITS.isEnabled()) {
            return;
        }
        SplitWatcher watcher = new SplitWatcher(member);
        member.getCluster().addMembershipListener(watcher);
        member.getLifecycleService().addLifecycleListener(watcher);
        watcher.publish();
        if (EngineVersion.isTested()) {
            Thread thread = new Thread(watcher::watchSuspicions, "jet-operator-suspicions");
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        history.memberRemoved(event.getMember().getAddress(), System.currentTimeMillis());
    }

    @Override
    public void stateChanged(LifecycleEvent event) {
        try {
            if (event.getState() == LifecycleState.MERGING) {
                history.mergeBegan(addresses(), System.currentTimeMillis());
            } else if (event.getState() == LifecycleState.MERGED || event.getState() == LifecycleState.MERGE_FAILED) {
                history.mergeEnded(addresses(), System.currentTimeMillis());
            }
            publish();
        } catch (Throwable failure) {
            // The merge calls this itself. An exception would abort it, and leave this side FROZEN for good.
            System.out.println("The agent cannot report a merge, because of " + failure);
        }
    }

    private List<Address> addresses() {
        return member.getCluster().getMembers().stream().map(Member::getAddress).collect(toList());
    }

    private void watchSuspicions() {
        try {
            Suspicions suspicions = new Suspicions(member);
            while (true) {
                Collection<Member> current = suspicions.list();
                suspects = current.stream().map(Member::getUuid).collect(toList());
                publish();
                suspicions.heal(current);
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException | ReflectiveOperationException | RuntimeException | LinkageError failure) {
            System.out.println("The agent no longer reports or heals suspicions, because of " + failure);
        } finally {
            // An outdated list would hold up the operator for good.
            suspects = Collections.emptyList();
            publish();
        }
    }

    private synchronized void publish() {
        System.setProperty(PROPERTY, history.toJson(suspects));
    }
}
