package jettls.member;

import static java.util.concurrent.TimeUnit.MINUTES;

import com.hazelcast.logging.ILogger;

/** Applies changed files, ends overdue connections and sums up the audit log. */
final class Upkeep implements Runnable {
    private static final long PERIOD_MILLIS = 1_000;

    private final Gates gates;
    private final ILogger logger;
    private String loggedState = "";
    private String loggedProblem = "";
    private long summarizedNanos = System.nanoTime();

    Upkeep(Gates gates, ILogger logger) {
        this.gates = gates;
        this.logger = logger;
    }

    @Override
    public void run() {
        try {
            while (true) {
                tick();
                Thread.sleep(PERIOD_MILLIS);
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /** Never throws. Without this thread, the certificate would expire and removed clients would stay. */
    void tick() {
        try {
            applyChanges();
            logChanges();
        } catch (RuntimeException | Error failure) {
            try {
                logger.warning(
                        "The TLS files and connections could not be checked. The next attempt is in a second.",
                        failure);
            } catch (RuntimeException | Error heapStillFull) {
                // The next attempt reports the failure if it persists.
            }
        }
    }

    private void applyChanges() {
        long now = System.nanoTime();
        gates.dropOverdue(now);
        gates.files.reload();
        gates.enforceSettings();
        if (now - summarizedNanos >= MINUTES.toNanos(1)) {
            summarizedNanos = now;
            gates.audit.summarize();
        }
    }

    private void logChanges() {
        Settings settings = gates.enforced();
        String state =
                "TLS settings of generation " + settings.generation + " are in effect: the mode is " + settings.mode
                        + ", plain clients are " + (settings.admitsPlainClients ? "admitted" : "refused")
                        + ", the gate is " + settings.gate + ", and the certificate expires at "
                        + gates.files.expiry() + ".";
        UserCertificate user = gates.files.user();
        if (user.inUse != null) {
            state += " The user's certificate expires at " + user.expiry + ".";
        }
        if (!state.equals(loggedState)) {
            logger.info(state);
        }
        String problem = gates.files.problem();
        if (!problem.isEmpty() && !problem.equals(loggedProblem)) {
            logger.warning(problem);
        }
        loggedState = state;
        loggedProblem = problem;
    }
}
