package jettls.member;

import jettls.Peer;
import jettls.Refusal;
import jettls.Refusal.Reason;

/** The ground on which a connection is open. It is checked again whenever the settings change. */
final class Admission {
    static final Admission PLAIN_MEMBER = new Admission(null, true, "plain");
    static final Admission PLAIN_CLIENT = new Admission(null, false, "plain");
    static final Admission LOOPBACK = new Admission(null, false, "loopback");

    final boolean isMember;
    final String transport;
    /** Null without TLS. */
    private final Peer peer;

    private Admission(Peer peer, boolean isMember, String transport) {
        this.peer = peer;
        this.isMember = isMember;
        this.transport = transport;
    }

    static Admission byCertificate(Peer peer, String protocol) {
        return new Admission(peer, peer.isMember, protocol);
    }

    boolean isAnonymous() {
        return peer == null && !equals(LOOPBACK);
    }

    String identity() {
        return peer == null ? "" : peer.identity;
    }

    boolean isGated(Settings settings) {
        return !isMember && !equals(LOOPBACK) && settings.gated.contains(peer == null ? Settings.PLAIN : peer.identity);
    }

    void check(Settings settings) throws Refusal {
        if (peer != null) {
            settings.trust.confirm(peer);
        } else if (isMember && settings.mode == Settings.Mode.REQUIRE) {
            throw new Refusal(Reason.PLAIN_TEXT, "", "members must use TLS");
        } else if (equals(PLAIN_CLIENT) && !settings.admitsPlainClients) {
            throw new Refusal(Reason.PLAIN_TEXT, "", "clients must use TLS");
        }
    }
}
