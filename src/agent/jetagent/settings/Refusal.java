package jetagent.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;

/** Why this member does not apply settings in place. */
@SuppressWarnings("serial")
final class Refusal extends Exception {
    private final String kind;

    private Refusal(String kind, String reason, Throwable unexpected) {
        super(reason, unexpected);
        this.kind = kind;
    }

    /** The settings would also do harm after a restart. */
    static Refusal invalid(String subject, Throwable cause) {
        Throwable root = cause;
        for (int depth = 0; root.getCause() != null && depth < 10; depth++) {
            root = root.getCause();
        }
        return invalid(subject + ": " + (root.getMessage() == null ? root : root.getMessage()));
    }

    static Refusal invalid(String reason) {
        return new Refusal("Invalid", reason, null);
    }

    static Refusal needsRestart(String reason) {
        return new Refusal("NeedsRestart", reason, null);
    }

    /** A restart also applies what the agent has unexpectedly failed to apply. The operator repeats a failed check first. */
    static Refusal of(Throwable failure) {
        return failure instanceof Refusal
                ? (Refusal) failure
                : new Refusal("NeedsRestart", "the agent failed with " + failure, failure);
    }

    String toJson() {
        String reason = Base64.getEncoder().encodeToString(getMessage().getBytes(UTF_8));
        String failure = getCause() == null ? "" : ",\"isFailure\":true";
        return "{\"kind\":\"" + kind + "\",\"reason\":\"" + reason + "\"" + failure + "}";
    }
}
