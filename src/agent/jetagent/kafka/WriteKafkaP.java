package jetagent.kafka;

import com.hazelcast.function.FunctionEx;
import com.hazelcast.jet.JetException;
import com.hazelcast.jet.RestartableException;
import com.hazelcast.jet.core.Inbox;
import com.hazelcast.jet.core.Outbox;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.processor.TwoPhaseSnapshotCommitUtility.TransactionalResource;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jetagent.common.PrivateField;
import jetagent.common.Reflection;
import jetagent.patching.ProcessorPatch;

/**
 * Keeps Kafka from aborting the transactions of an exactly-once sink, and reports those that it has aborted anyway. The
 * engine only logs that, and continues without their records (docs/design/kafka.md#transactions).
 */
final class WriteKafkaP extends ProcessorPatch {
    /** By default, brokers look for expired transactions this often. */
    private static final long BROKER_CHECK_MILLIS = 10_000;

    private final PrivateField<Object> pool;
    private final Method recoverTransaction;
    /** Null if the pool lacks a field. */
    private TransactionTimeout timeout;

    private PrivateField<Object> preparedId;
    private PendingCommits pending;
    private long intervalMillis;
    /** In the open transaction. */
    private long records;

    private long openedAt;
    /** By the clock, just before the first record was sent. */
    private long firstWriteMillis;

    WriteKafkaP(Processor original) throws ReflectiveOperationException {
        super(original);
        pool = new PrivateField<>(original, "snapshotUtility");
        recoverTransaction = Arrays.stream(original.getClass().getDeclaredMethods())
                .filter(method -> method.getName().equals("recoverTransaction") && method.getParameterCount() == 2)
                .findAny()
                .orElseThrow(() -> new NoSuchMethodException("recoverTransaction"));
        recoverTransaction.setAccessible(true);
    }

    @Override
    protected void initWrapper(Outbox outbox, Context context) {
        try {
            PrivateField<FunctionEx<Object, TransactionalResource<?>>> create =
                    new PrivateField<>(pool.get(), "createTxnFn");
            PrivateField<Consumer<Object>> recover = new PrivateField<>(pool.get(), "recoverAndCommitFn");
            preparedId = new PrivateField<>(pool.get(), "preparedTxnId");
            pending = new PendingCommits(context);
            intervalMillis = context.jobConfig().getSnapshotIntervalMillis();
            timeout = new TransactionTimeout(create.get(), intervalMillis);
            create.set(id -> TransactionProtocol.keepFirstVersion(timeout.createTransaction(id)));
            Consumer<Object> commitAgain = recover.get();
            recover.set(id -> {
                commitIfPending(id);
                commitAgain.accept(id);
            });
        } catch (NoSuchFieldException unsupported) {
            context.logger().warning("Kafka can abort this sink's transactions unnoticed.", unsupported);
        }
    }

    /** The job continues after a loss, because no restart can bring the records back. */
    private void commitIfPending(Object id) {
        Long count = pending.recordsOf(id);
        if (count == null) {
            return;
        }
        try {
            Reflection.call(recoverTransaction, getWrapped(), id, true);
        } catch (RuntimeException failure) {
            if (Reflection.isCausedBy(failure, "InvalidPidMappingException")) {
                // ExpiredTransactionsPatch decides.
                return;
            }
            if (!Reflection.isCausedBy(failure, "ProducerFencedException")) {
                throw failure;
            }
            pending.reportLoss(id, count);
        }
        pending.remove(id);
    }

    @Override
    public void process(int ordinal, Inbox inbox) {
        requireUnexpired();
        int offered = inbox.size();
        if (records == 0) {
            firstWriteMillis = System.currentTimeMillis();
        }
        super.process(ordinal, inbox);
        if (records == 0) {
            openedAt = System.nanoTime();
        }
        records += offered - inbox.size();
    }

    @Override
    public boolean tryProcess() {
        requireUnexpired();
        return super.tryProcess();
    }

    @Override
    public boolean snapshotCommitPrepare() {
        if (!super.snapshotCommitPrepare()) {
            return false;
        }
        requireUnexpired();
        if (timeout != null && preparedId.get() != null) {
            pending.add(preparedId.get(), records, TransactionContent.describe(pool.get(), firstWriteMillis));
        }
        records = 0;
        return true;
    }

    @Override
    public boolean snapshotCommitFinish(boolean success) {
        Object id = timeout == null ? null : preparedId.get();
        boolean isDone = super.snapshotCommitFinish(success);
        if (isDone && id != null) {
            pending.remove(id);
        }
        return isDone;
    }

    /** Keeps an expired transaction out of the snapshot, so that the job writes its records again from the previous one. */
    private void requireUnexpired() {
        if (records == 0 || timeout == null) {
            return;
        }
        long overdueMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - openedAt) - timeout.millis();
        if (overdueMillis < 0) {
            return;
        }
        String expired = "A Kafka transaction was open for longer than its timeout of " + timeout.millis() + " ms";
        if (intervalMillis <= timeout.millis() / 2) {
            throw new RestartableException(expired + ", because a snapshot was late.");
        }
        // Each restart would end here again. A job whose commits mostly come before the brokers' check must keep
        // running.
        if (overdueMillis < BROKER_CHECK_MILLIS) {
            return;
        }
        throw new JetException(expired + ", because the snapshot interval is " + intervalMillis
                + " ms. Use an interval of at most half the timeout, or raise the sink's transaction.timeout.ms "
                + "and the brokers' transaction.max.timeout.ms.");
    }
}
