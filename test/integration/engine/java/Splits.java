import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.util.executor.ExecutorType;
import java.util.concurrent.Semaphore;

/**
 * {@code split suspect host} does what the heartbeat timeout does. After {@code split holdMerge}, this member joins the
 * other side of a split, but copies no data until {@code split finishMerge}.
 */
final class Splits {
    private static final Semaphore MERGE = new Semaphore(0);

    private Splits() {
    }

    static String answer(HazelcastInstance member, String[] command) throws Exception {
        Node node = ((HazelcastInstanceImpl) member).node;
        switch (command[1]) {
            case "suspect":
                Address address = new Address(command[2], 5701);
                node.getClusterService().suspectMember(node.getClusterService().getMember(address), "The test suspects it.", false);
                return "suspected";
            case "holdMerge":
                node.nodeEngine.getExecutionService().register("hz:cluster-merge", 1, 1_000, ExecutorType.CACHED)
                        .execute(MERGE::acquireUninterruptibly);
                return "held";
            case "finishMerge":
                MERGE.release();
                return "released";
            default:
                throw new IllegalArgumentException(command[1]);
        }
    }
}
