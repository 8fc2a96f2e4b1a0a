package jetagent.common;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The clock and the time limits of the agent. */
public final class Time {
    private Time() {}

    /** This clock never goes back. Its origin is arbitrary, so only differences have a meaning. */
    public static long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Calls to other members can block for minutes, so they run on a thread that can be abandoned. */
    public static <T> T within(long seconds, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "jet-operator-leave");
        thread.setDaemon(true);
        thread.setContextClassLoader(Time.class.getClassLoader());
        thread.start();
        try {
            return task.get(seconds, TimeUnit.SECONDS);
        } finally {
            task.cancel(true);
        }
    }
}
