import java.util.logging.ConsoleHandler;
import java.util.logging.LogRecord;

/** Delays the second member as a busy node would. The engine logs its first member list while it completes the join. */
public final class SlowJoin extends ConsoleHandler {
    @Override
    public void publish(LogRecord record) {
        super.publish(record);
        String message = String.valueOf(record.getMessage());
        if (!message.startsWith("[127.0.1.2]") || !message.contains("Members {size:2")) {
            return;
        }
        try {
            Thread.sleep(1_500);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
