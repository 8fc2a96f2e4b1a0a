package jetagent.settings;

import com.hazelcast.core.HazelcastInstance;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Answers the operator's question about edited settings. A new index is tried on every entry, which can outlast a request. */
public final class SettingsCheck {
    private static final long WAIT_MILLIS = 1_500;

    private static String checkedText;
    private static FutureTask<?> running;

    private SettingsCheck() {}

    /** Each result is returned once, because the maps in use and their entries change. */
    public static synchronized String answer(HazelcastInstance member, String text) throws InterruptedException {
        if (!text.equals(checkedText)) {
            start(member, text);
        }
        try {
            running.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
            checkedText = null;
            return "{\"kind\":\"Accepted\"}";
        } catch (ExecutionException failure) {
            checkedText = null;
            return Refusal.of(failure.getCause()).toJson();
        } catch (TimeoutException unfinished) {
            return "{\"kind\":\"Checking\"}";
        }
    }

    private static void start(HazelcastInstance member, String text) {
        if (running != null) {
            running.cancel(true);
        }
        checkedText = text;
        running = new FutureTask<>(() -> {
            SettingsChange.check(member, new SettingsFile(text));
            return null;
        });
        Thread thread = new Thread(running, "jet-operator-settings-check");
        thread.setDaemon(true);
        thread.start();
    }
}
