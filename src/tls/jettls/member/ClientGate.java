package jettls.member;

import java.util.UUID;
import java.util.function.Supplier;
import jettls.Refusal;
import jettls.Refusal.Reason;

/** Keeps the users' clients out while a stop or a restore would lose their writes. Only gated callers are affected. */
final class ClientGate {
    private volatile Supplier<UUID> clusterId = () -> null;
    /** A member loses its cluster's ID in a merge and may get another, but it keeps its data. */
    private volatile String matchedId = "";

    /** The source returns null while the member belongs to no cluster. */
    void follow(Supplier<UUID> source) {
        clusterId = source;
    }

    /** Must also be called regularly, so that a match is remembered although no client connects. */
    void rememberMatch(Settings settings) {
        if (settings.gate.equals(String.valueOf(clusterId.get()))) {
            matchedId = settings.gate;
        }
    }

    void check(Admission admission, Settings settings) throws Refusal {
        rememberMatch(settings);
        if (!admission.isGated(settings) || settings.gate.equals(Settings.OPEN) || settings.gate.equals(matchedId)) {
            return;
        }
        String cause = settings.gate.equals(Settings.CLOSED)
                ? "the cluster is being stopped, started or restored"
                : "this member has not joined the cluster " + settings.gate + ", whose restore would discard writes";
        throw new Refusal(Reason.CLOSED, admission.identity(), cause);
    }
}
