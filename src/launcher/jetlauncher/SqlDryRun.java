package jetlauncher;

import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.impl.JobRecord;
import com.hazelcast.jet.impl.JobRepository;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets the engine plan an SQL job without running it, because EXPLAIN does not work for streaming sinks. A job whose
 * initial snapshot does not exist is validated and stored, and is then suspended before it processes anything.
 */
final class SqlDryRun {
    static final String NAME_SUFFIX = ".check";
    private static final String SNAPSHOT_PREFIX = "jet-operator-dry-run-";
    private static final int CANCEL_SECONDS = 60;
    private static final Pattern POSITION = Pattern.compile("(?<=line )\\d{1,9}(?=, column)");

    private final JetInstance jet;
    private final String jobName;

    SqlDryRun(JetInstance jet, String jobName) {
        this.jet = jet;
        this.jobName = jobName;
    }

    JobRecord plan(String statement, Consumer<String> execute) throws InterruptedException {
        removeJob();
        try {
            execute.accept("CREATE JOB \"" + jobName.replace("\"", "\"\"") + "\" OPTIONS ('suspendOnFailure'='true', "
                    + "'initialSnapshotName'='" + SNAPSHOT_PREFIX + UUID.randomUUID() + "') AS\n" + statement);
            Job job = jet.getJob(jobName);
            Map<Long, JobRecord> records = jet.getMap(JobRepository.JOB_RECORDS_MAP_NAME);
            JobRecord record = job == null ? null : records.get(job.getId());
            if (record == null) throw Failure.unavailable("The job " + jobName + " ended before it was checked.", null);
            return record;
        } finally {
            removeJob();
        }
    }

    /** Corrects the positions in an error message for the line that precedes the user's statement. */
    static String withOriginalLines(String message) {
        StringBuffer result = new StringBuffer();
        Matcher line = POSITION.matcher(String.valueOf(message));
        while (line.find()) {
            line.appendReplacement(result, String.valueOf(Math.max(1, Integer.parseInt(line.group()) - 1)));
        }
        return line.appendTail(result).toString();
    }

    /** Cancels the job of this or an earlier attempt, and deletes the empty map that looking for its snapshot created. */
    private void removeJob() throws InterruptedException {
        Job job = jet.getJob(jobName);
        if (job == null || hasEnded(job)) return;
        String snapshot = job.getConfig().getInitialSnapshotName();
        if (snapshot == null || !snapshot.startsWith(SNAPSHOT_PREFIX)) {
            throw new Failure(
                    "The statement cannot be checked, because another job is named " + jobName + ". Cancel that job.");
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CANCEL_SECONDS);
        // The request is repeated, because it may arrive while the engine is suspending the job.
        for (; !hasEnded(job); Thread.sleep(50)) {
            if (System.nanoTime() > deadline)
                throw Failure.unavailable("The job " + jobName + " was not canceled.", null);
            job.cancel();
        }
        jet.getMap(JobRepository.exportedSnapshotMapName(snapshot)).destroy();
    }

    private static boolean hasEnded(Job job) {
        JobStatus status = job.getStatus();
        return status == JobStatus.FAILED || status == JobStatus.COMPLETED;
    }
}
