package matrix;

import com.hazelcast.jet.Job;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.pipeline.Pipeline;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** A job that carries some rows. As the program of a JetJob, it takes the job's name and the comma-separated rows. */
public abstract class MatrixJob<R extends Row> {

    /** The time allowed for a job to restart, load its classes and produce results on a busy machine. */
    private static final int PROGRESS_SECONDS = 240;
    /** A job that loads hundreds of classes after a restart holds up the threads of all jobs. */
    static final int RESULT_SECONDS = 150;

    final String name;
    final List<R> rows;

    MatrixJob(String name, List<Row> rows, Class<R> type) {
        this.name = name;
        this.rows = rows.stream().map(type::cast).collect(Collectors.toList());
    }

    public static void main(String[] args) {
        OfPipeline<?> job = (OfPipeline<?>) of(args[0], Rows.named(args[1]));
        Engine.submitFromLauncher(job.pipeline(), job.config());
    }

    static MatrixJob<?> of(String name, List<Row> rows) {
        if (rows.get(0) instanceof StreamRow) {
            return new StreamJob(name, rows);
        }
        if (rows.get(0) == WrittenJournalJob.ROW) {
            return new WrittenJournalJob(name, rows);
        }
        return rows.get(0) instanceof BatchRow ? new BatchJob(name, rows) : new SqlJob(name, rows);
    }

    /** Creates what the job needs before it is submitted in either way. */
    void prepare() {
    }

    /** @param snapshot null to start without state */
    abstract void submit(String jar, String snapshot);

    final void suspendAndResume() throws Exception {
        await("start", () -> status() == JobStatus.RUNNING);
        Engine.job(name).suspend();
        await("suspension", () -> status() == JobStatus.SUSPENDED);
        Engine.job(name).resume();
        await("restart", () -> status() == JobStatus.RUNNING);
    }

    /**
     * @param passage how the operation before this check has carried the state, as in cells.ts
     * @throws Exception if the job as a whole does not work
     */
    abstract Map<Row, Finding> check(String passage) throws Exception;

    final JobStatus status() {
        Job job = Engine.job(name);
        return job == null ? null : job.getStatus();
    }

    /** Waits for a condition, and fails with the job's own error as soon as it has one. */
    final void await(String what, Callable<Boolean> condition) throws Exception {
        boolean reached = Wait.until(PROGRESS_SECONDS, () -> {
            if (status() == JobStatus.FAILED) {
                Engine.job(name).join();
            }
            return condition.call();
        });
        if (!reached) {
            String cause = status() == JobStatus.SUSPENDED ? ": " + Engine.job(name).getSuspensionCause().description() : "";
            throw new IllegalStateException("no " + what + "; the job is " + status() + cause);
        }
    }

    abstract static class OfPipeline<R extends Row> extends MatrixJob<R> {

        OfPipeline(String name, List<Row> rows, Class<R> type) {
            super(name, rows, type);
        }

        abstract Pipeline pipeline();

        @Override
        final void submit(String jar, String snapshot) {
            Engine.submit(pipeline(), config().setName(name).addJar(jar).setInitialSnapshotName(snapshot));
        }

        /** The engine's default settings, except that the job's own classes are tested in snapshots however it is submitted. */
        private JobConfig config() {
            JobConfig config = new JobConfig();
            String job = rows.get(0).job;
            if (job.startsWith(Row.OWN_CLASSES)) {
                config.getSerializerConfigs().put("matrix.OwnClasses$Registered", "matrix.OwnClasses$Serializer");
            }
            return job.equals(Row.OWN_CLASSES) ? config.setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE) : config;
        }
    }
}
