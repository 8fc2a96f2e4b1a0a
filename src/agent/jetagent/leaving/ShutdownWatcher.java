package jetagent.leaving;

import java.util.Arrays;
import jetagent.common.Duty;

/** A shutdown hook that waits for Hazelcast's own hook, frees it from blocked jobs, and then delays the exit. */
final class ShutdownWatcher extends Thread {
    /**
     * The master removes a member only after four failed connection attempts, and starts no job until then. An attempt is
     * refused at once while the pod has its address, but takes the whole connect timeout afterwards.
     */
    static final long LINGER_MILLIS = 1_500;

    private static final long CHECK_MILLIS = 5_000;

    private final long lingerMillis;

    ShutdownWatcher(long lingerMillis) {
        super("jet-operator-shutdown");
        this.lingerMillis = lingerMillis;
    }

    @Override
    public void run() {
        try {
            // The JVM starts the hooks in no particular order.
            sleep(200);
            for (Thread thread : getAllStackTraces().keySet()) {
                if (thread.getName().endsWith(".ShutdownThread")) {
                    await(thread);
                }
            }
            sleep(lingerMillis);
        } catch (InterruptedException interrupted) {
            interrupt();
        }
    }

    /**
     * After the member has left the cluster, Jet waits without limit for the threads of its jobs, and a call such as a JDBC
     * write to a locked table never returns. An interrupt ends only that wait. Halting the JVM would also skip the
     * remaining services, which flush write-behind queues.
     */
    private static void await(Thread hook) throws InterruptedException {
        boolean wasWaiting = false;
        while (hook.isAlive()) {
            hook.join(CHECK_MILLIS);
            boolean isWaiting = Arrays.stream(hook.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("awaitWorkerTermination"));
            if (wasWaiting && isWaiting && Duty.UNBLOCK_SHUTDOWN.isEnabled()) {
                System.out.println(
                        "A job is blocked in a call that ignores interrupts. The shutdown continues without it.");
                hook.interrupt();
            }
            wasWaiting = isWaiting;
        }
    }
}
