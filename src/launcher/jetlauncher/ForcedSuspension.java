package jetlauncher;

import com.hazelcast.function.SupplierEx;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.core.AbstractProcessor;
import com.hazelcast.jet.core.DAG;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.TerminationMode;
import com.hazelcast.jet.impl.deployment.JetClassLoader;
import com.hazelcast.jet.impl.execution.ProcessorTasklet;
import com.hazelcast.jet.impl.processor.ProcessorWrapper;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * Suspends a job whose final snapshot never finishes. The master rejects every request for such a job, so this class
 * runs as a short job in each member. It uses reflection, because it is compiled against Jet 4.5 and needs internals of
 * Hazelcast 5.3 or later.
 */
final class ForcedSuspension extends AbstractProcessor {
    /** A stage that returns from its calls ends within this time, and is not interrupted. */
    private static final int GRACE_MILLIS = 3_000;

    private final long jobId;
    private final long snapshotId;
    private Object jetService;

    private ForcedSuspension(long jobId, long snapshotId) {
        this.jobId = jobId;
        this.snapshotId = snapshotId;
    }

    /** Takes only types that the members have, because no other class of the launcher is uploaded. */
    static void run(JetInstance jet, String name, String job, long snapshotId) {
        long jobId = Util.idFromString(job);
        SupplierEx<Processor> supplier = () -> new ForcedSuspension(jobId, snapshotId);
        DAG dag = new DAG();
        dag.newVertex("force-suspension", supplier).localParallelism(1);
        jet.newJob(dag, new JobConfig().setName(name).addClass(ForcedSuspension.class))
                .join();
    }

    @Override
    public boolean isCooperative() {
        return false;
    }

    @Override
    protected void init(Context context) throws ReflectiveOperationException {
        Object member = Context.class.getMethod("hazelcastInstance").invoke(context);
        Object engine = Class.forName("com.hazelcast.jet.impl.util.Util")
                .getMethod("getNodeEngine", com.hazelcast.core.HazelcastInstance.class)
                .invoke(null, member);
        jetService = call(engine, "getService", "hz:impl:jetService");
    }

    @Override
    public boolean complete() {
        try {
            Object master =
                    call(call(jetService, "getJobCoordinationService"), "getMasterContext", Long.valueOf(jobId));
            if (master != null) abandonFinalSnapshot(master);
            Thread.sleep(GRACE_MILLIS);
            Object execution = findCanceledExecution();
            if (execution == null) return true;
            interruptStages();
            for (Object tasklet : (Collection<?>) field(execution, "tasklets")) {
                if (tasklet instanceof ProcessorTasklet) abortConnections(field(tasklet, "processor"));
            }
            return true;
        } catch (ReflectiveOperationException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The pod may run late, so a job that has moved on since the operator's observation is left alone. */
    private void abandonFinalSnapshot(Object master) throws ReflectiveOperationException {
        Object job = call(master, "jobContext");
        call(master, "lock");
        try {
            Optional<?> mode = (Optional<?>) call(job, "requestedTerminationMode");
            if (!mode.isPresent() || !((TerminationMode) mode.get()).isWithTerminalSnapshot()) return;
            if (!Long.valueOf(snapshotId).equals(call(call(master, "jobExecutionRecord"), "snapshotId"))) return;
            // This drops the queued final snapshot, which would otherwise begin while the execution ends.
            call(call(master, "snapshotContext"), "onExecutionTerminated");
            call(job, "handleTermination", TerminationMode.SUSPEND_FORCEFUL);
        } finally {
            call(master, "unlock");
        }
    }

    /** A canceled execution completes no snapshot, so an item that an interrupted stage drops is read again. */
    private Object findCanceledExecution() throws ReflectiveOperationException {
        for (Object execution :
                (Collection<?>) call(call(jetService, "getJobExecutionService"), "getExecutionContexts")) {
            if (belongsToJob(execution) && ((Future<?>) field(execution, "cancellationFuture")).isDone())
                return execution;
        }
        return null;
    }

    /** The engine waits for a call that blocks. Cooperative threads serve all jobs, and must not be interrupted. */
    private void interruptStages() throws ReflectiveOperationException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            ClassLoader loader = thread.getContextClassLoader();
            boolean isStage = thread.getName().contains(".jet.blocking.thread-") && loader instanceof JetClassLoader;
            if (isStage && belongsToJob(loader)) thread.interrupt();
        }
    }

    /** A JDBC call that waits for a lock or a silent server ignores interrupts, but fails when its connection is aborted. */
    private void abortConnections(Object processor) throws ReflectiveOperationException {
        if (processor instanceof ProcessorWrapper) abortConnections(((ProcessorWrapper) processor).getWrapped());
        // A connection in the user's own processor may be shared with other jobs.
        if (!processor.getClass().getName().equals("com.hazelcast.jet.impl.connector.WriteJdbcP")) return;
        Connection connection = (Connection) field(processor, "connection");
        try {
            if (connection != null) connection.abort(Runnable::run);
        } catch (SQLException e) {
            getLogger().warning("The connection of a blocked JDBC sink could not be aborted", e);
        }
    }

    private boolean belongsToJob(Object owner) throws ReflectiveOperationException {
        return Long.valueOf(jobId).equals(field(owner, "jobId"));
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        for (Class<?> type = target.getClass(); type != null; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                if (!method.getName().equals(name) || method.getParameterCount() != arguments.length) continue;
                method.setAccessible(true);
                return method.invoke(target, arguments);
            }
        }
        throw new NoSuchMethodException(target.getClass().getName() + "." + name);
    }
}
