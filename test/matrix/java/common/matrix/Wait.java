package matrix;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

final class Wait {

    private Wait() {
    }

    /** Returns whether the condition came to hold in time. */
    static boolean until(int seconds, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!condition.call()) {
            if (System.nanoTime() > end) {
                return false;
            }
            Thread.sleep(1_000);
        }
        return true;
    }
}
