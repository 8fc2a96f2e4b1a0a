package jetlauncher.program;

import com.hazelcast.internal.json.JsonObject;

/** A stage whose results a restart or a restore can change. */
public final class Risk {
    public final String stage;
    /** A key of the table in {@code finding-kinds.ts}. Ledgers and manifests have it, so it must not change. */
    public final String kind;
    /** The field, class or map at fault, or an empty string. */
    public final String subject;

    public Risk(String stage, String kind, String subject) {
        this.stage = stage;
        this.kind = kind;
        this.subject = subject;
    }

    public JsonObject toJson() {
        JsonObject json = new JsonObject().add("stage", stage).add("kind", kind);
        return subject.isEmpty() ? json : json.add("subject", subject);
    }

    @Override
    public String toString() {
        return toJson().toString();
    }
}
