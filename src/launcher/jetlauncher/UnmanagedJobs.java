package jetlauncher;

import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.impl.JobRepository;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the jobs that {@code main} has started past the recorder. The engine does not record who submitted a job, so
 * these are the jobs that appeared while a program with its own client or with SQL ran, and that belong to no JetJob.
 */
final class UnmanagedJobs {
    /** It has an entry under the name of each JetJob (job-stamps.ts). */
    static final String STAMPS_MAP = "__jet.operator.jobs";

    private final JobRecorder recorder;
    private final String ownName;
    private final int clientsBefore;
    private final Set<Long> jobsBefore;

    /** Call it before {@code main} starts. */
    UnmanagedJobs(JetInstance jet, JobRecorder recorder, String ownName) throws ReflectiveOperationException {
        this.recorder = recorder;
        this.ownName = ownName;
        clientsBefore = EngineInternals.clientCounter().get();
        jobsBefore = allIds(jet);
    }

    /** Call it before the launcher connects again, which creates a client too. */
    boolean arePossible() throws ReflectiveOperationException {
        return recorder.hasUsedSql() || EngineInternals.clientCounter().get() != clientsBefore;
    }

    List<String> unfinished(JetInstance jet) {
        return describeNew(jet, unfinishedIds(jet));
    }

    List<String> all(JetInstance jet) {
        return describeNew(jet, allIds(jet));
    }

    private List<String> describeNew(JetInstance jet, Set<Long> ids) {
        List<String> jobs = new ArrayList<>();
        for (Long id : ids) {
            Job job = jobsBefore.contains(id) ? null : jet.getJob(id.longValue());
            if (job == null) continue;
            String name = job.getName();
            if (name == null) jobs.add(job.getIdString());
            else if (!belongsToOtherJetJob(jet, name)) jobs.add(name + " (" + job.getIdString() + ")");
        }
        return jobs;
    }

    private boolean belongsToOtherJetJob(JetInstance jet, String name) {
        Map<String, ?> stamps = jet.getMap(STAMPS_MAP);
        return name.endsWith(SqlDryRun.NAME_SUFFIX)
                || (!name.equals(ownName) && (stamps.containsKey(name) || stamps.containsKey("job:" + name)));
    }

    /** Unlike the list of jobs, the engine's maps leave out SQL queries. */
    private static Set<Long> unfinishedIds(JetInstance jet) {
        return new TreeSet<>(
                jet.<Long, Object>getMap(JobRepository.JOB_RECORDS_MAP_NAME).keySet());
    }

    private static Set<Long> allIds(JetInstance jet) {
        Set<Long> ids = unfinishedIds(jet);
        ids.addAll(jet.<Long, Object>getMap(JobRepository.JOB_RESULTS_MAP_NAME).keySet());
        return ids;
    }
}
