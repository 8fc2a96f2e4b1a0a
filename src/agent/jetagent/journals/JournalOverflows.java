package jetagent.journals;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Util;
import com.hazelcast.logging.LogEvent;
import com.hazelcast.logging.LogListener;
import com.hazelcast.map.IMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import jetagent.common.Duty;
import jetagent.engine.JobExecution;
import jetagent.engine.MemberInternals;

/**
 * Counts the events that left a journal before a job read them, which the engine only logs. A listener gets the warning
 * at any log level. The count is kept in a map, because the job's metrics end with each restart and a member's with the member.
 */
public final class JournalOverflows implements LogListener {
    /** src/engine/jobs/lost-journal-events.ts reads these entries. */
    private static final String MAP = "__jet.operator.staging";

    private static final String KEY_PREFIX = "lost-events/";
    private static final long REPORT_HOURS = 1;
    /** A journal that a restore could not fill begins at a multiple of this, far beyond the position of any job. */
    private static final long RESTART_STEP = 1L << 30;

    private static final Pattern WARNING =
            Pattern.compile("(\\d+) events lost for partition .*nextSequenceToReadFrom=(\\d+), readCount=(\\d+)");

    private final HazelcastInstance member;
    /** By job ID. */
    private final Map<String, Long> unreported = new ConcurrentHashMap<>();

    private JournalOverflows(HazelcastInstance member) {
        this.member = member;
    }

    public static void register(HazelcastInstance member) {
        try {
            if (!Duty.JOURNALS.isEnabledOrThrow()) {
                return;
            }
            JournalOverflows overflows = new JournalOverflows(member);
            member.getLoggingService().addLogListener(Level.WARNING, overflows);
            new MemberInternals(member).runEverySecond(overflows::report);
        } catch (Exception | LinkageError unsupported) {
            System.out.println("Overflows of event journals are not reported, because of " + unsupported);
        }
    }

    /** This runs on the job's own thread, so it must neither block nor throw. */
    @Override
    public void log(LogEvent event) {
        String message = event.getLogRecord().getMessage();
        if (message == null || !message.contains("due to journal overflow")) {
            return;
        }
        try {
            long lost = lostEvents(message);
            if (lost > 0) {
                unreported.merge(findJob(message), lost, Long::sum);
            }
        } catch (ReflectiveOperationException | RuntimeException | LinkageError failure) {
            System.out.println("This overflow is not reported, because of " + failure);
        }
    }

    private static long lostEvents(String message) {
        Matcher warning = WARNING.matcher(message);
        if (!warning.find()) {
            return 0;
        }
        long skipped = Long.parseLong(warning.group(1));
        long firstRead = Long.parseLong(warning.group(2)) - Long.parseLong(warning.group(3));
        return skipped < RESTART_STEP ? skipped : firstRead % RESTART_STEP;
    }

    /** The message has "[job/stage#0]". Names can contain slashes, so the longest match counts. */
    private String findJob(String message) throws ReflectiveOperationException {
        String found = null;
        int longest = -1;
        for (JobExecution execution : JobExecution.listIn(member)) {
            String id = Util.idToString(execution.jobId());
            String name = execution.jobName() == null ? id : execution.jobName();
            if (name.length() > longest && message.contains("[" + name + "/")) {
                found = id;
                longest = name.length();
            }
        }
        return found;
    }

    private void report() {
        unreported.forEach((job, lost) -> {
            try {
                add(KEY_PREFIX + job, lost);
                unreported.computeIfPresent(job, (same, now) -> now.equals(lost) ? null : now - lost);
            } catch (RuntimeException rejected) {
                // The cluster takes no writes at the moment, and the next run tries again.
            }
        });
    }

    private void add(String key, long lost) {
        IMap<String, Long> reports = member.getMap(MAP);
        reports.lock(key, 30, TimeUnit.SECONDS);
        try {
            reports.set(key, reports.getOrDefault(key, 0L) + lost, REPORT_HOURS, TimeUnit.HOURS);
        } finally {
            reports.unlock(key);
        }
    }
}
