package jetagent.engine;

import static jetagent.common.Fields.field;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.MemberLeftException;
import com.hazelcast.internal.nio.Connection;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.jet.RestartableException;
import com.hazelcast.jet.impl.operation.InitExecutionOperation;
import com.hazelcast.jet.impl.operation.StartExecutionOperation;
import com.hazelcast.jet.impl.operation.TerminateExecutionOperation;
import com.hazelcast.map.impl.operation.MapOperation;
import com.hazelcast.spi.exception.RetryableIOException;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.executionservice.ExecutionService;
import com.hazelcast.spi.impl.operationservice.Operation;
import com.hazelcast.spi.impl.operationservice.OperationFactory;
import com.hazelcast.spi.impl.operationservice.ReadonlyOperation;
import com.hazelcast.spi.impl.operationservice.impl.Invocation;
import com.hazelcast.spi.impl.operationservice.impl.operations.PartitionIteratingOperation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The engine drops requests and responses while it has no connection to a member, and then waits two minutes for them.
 * A job stands still meanwhile, and the timeout makes it fail. This ends those waits after a reconnection. A single
 * write fails instead of being repeated, because it may have been applied (docs/design/failures.md#resets).
 */
public final class LostOperations implements ConnectionListener<ServerConnection> {
    /** The engine keeps trying to send a packet for 1.5 s, so a recent one can still be answered. */
    private static final long DELAY_SECONDS = 2;

    private static final String SHORT_BATCHES =
            "com.hazelcast.map.impl.operation.(PutAll|MultipleEntry|Clear|MapGetAll|Size|IsEmpty)\\w*Factory";

    private final NodeEngineImpl engine;
    private final Method notifyError = Invocation.class.getDeclaredMethod("notifyError", Object.class);
    private final Set<Member> disconnected = ConcurrentHashMap.newKeySet();

    private LostOperations(NodeEngineImpl engine) throws ReflectiveOperationException {
        this.engine = engine;
        notifyError.setAccessible(true);
    }

    public static void register(HazelcastInstance member) throws ReflectiveOperationException {
        NodeEngineImpl engine = MemberInternals.engineOf(member);
        engine.getNode().getServer().addConnectionListener(new LostOperations(engine));
    }

    @Override
    public void connectionRemoved(ServerConnection connection) {
        Member other = engine.getClusterService().getMember(connection.getRemoteAddress());
        if (other != null) {
            disconnected.retainAll(engine.getClusterService().getMembers());
            disconnected.add(other);
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The task handles its failures.
    public void connectionAdded(ServerConnection connection) {
        Member other = engine.getClusterService().getMember(connection.getRemoteAddress());
        if (other != null && disconnected.remove(other)) {
            ExecutionService executor = engine.getExecutionService();
            // This check makes the partition backups fetch the writes that they have missed.
            executor.execute(ExecutionService.IO_EXECUTOR, engine.getPartitionService()::isMemberStateSafe);
            executor.schedule(() -> endWaits(other), DELAY_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void endWaits(Member other) {
        try {
            if (!engine.getClusterService().getMembers().contains(other)) {
                return;
            }
            List<Invocation<?>> lost = sentWithoutLiveConnection(other.getAddress());
            Set<Object> endingExecutions = new HashSet<>();
            for (Invocation<?> each : lost) {
                if (each.op instanceof TerminateExecutionOperation) {
                    endingExecutions.add(field(each.op, "executionId"));
                }
            }
            for (Invocation<?> each : lost) {
                Exception outcome = outcomeOf(each.op, other, endingExecutions);
                if (outcome != null) {
                    notifyError.invoke(each, outcome);
                }
            }
        } catch (ReflectiveOperationException | RuntimeException failure) {
            engine.getLogger(LostOperations.class).warning("Lost operations wait for their timeout.", failure);
        }
    }

    private List<Invocation<?>> sentWithoutLiveConnection(Address address) throws ReflectiveOperationException {
        List<Invocation<?>> lost = new ArrayList<>();
        for (Invocation<?> each : engine.getOperationService().getInvocationRegistry()) {
            Connection connection = (Connection) field(each, "connection");
            if (address.equals(field(each, "targetAddress")) && (connection == null || !connection.isAlive())) {
                lost.add(each);
            }
        }
        return lost;
    }

    /** Returns null for an operation that may still be running and get its response, such as a migration or a lock. */
    private static Exception outcomeOf(Operation operation, Member other, Set<Object> endingExecutions)
            throws ReflectiveOperationException {
        String cause = "The connection to " + other + " was interrupted";
        if (operation instanceof ReadonlyOperation || operation instanceof TerminateExecutionOperation) {
            return new RetryableIOException(cause);
        }
        if (operation instanceof InitExecutionOperation
                || (operation instanceof StartExecutionOperation
                        && endingExecutions.contains(field(operation, "executionId")))) {
            // This is the exception after which the master restarts a job.
            return new MemberLeftException(cause);
        }
        if (operation instanceof MapOperation || isShortBatch(operation)) {
            return new IndeterminateOperationStateException(cause, new RestartableException(cause));
        }
        return null;
    }

    /**
     * The engine repeats a batch after any error. If it did so after the timeout, it would overwrite newer values. Other
     * batches, such as an entry processor for a whole map, may still be running and must not be applied twice.
     */
    private static boolean isShortBatch(Operation operation) {
        if (!(operation instanceof PartitionIteratingOperation)) {
            return false;
        }
        OperationFactory factory = ((PartitionIteratingOperation) operation).getOperationFactory();
        return factory.getClass().getName().matches(SHORT_BATCHES);
    }
}
