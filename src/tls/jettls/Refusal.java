package jettls;

import java.util.Optional;
import javax.net.ssl.SSLException;

/** Says why a connection is not admitted. */
public final class Refusal extends SSLException {
    private static final long serialVersionUID = 1;
    private static final int MAX_TEXT_LENGTH = 200;

    /** The labels appear in the audit log and in metrics. */
    public enum Reason {
        PLAIN_TEXT("PlainText"),
        HANDSHAKE("Handshake"),
        UNTRUSTED("Untrusted"),
        EXPIRED("Expired"),
        UNKNOWN_IDENTITY("UnknownIdentity"),
        MEMBER_PROTOCOL("MemberProtocol"),
        /** A planned refusal of a client that is admitted at other times. */
        CLOSED("Closed"),
        TIMEOUT("Timeout"),
        OVERLOAD("Overload");

        public final String label;

        Reason(String label) {
            this.label = label;
        }
    }

    public final Reason reason;
    /** What the peer's certificate claims, which may be forged. It is empty without a certificate. */
    public final String identity;

    public Refusal(Reason reason, String identity, String message) {
        super(printable(message));
        this.reason = reason;
        this.identity = printable(identity);
    }

    /** Strangers choose these texts, and must not be able to forge a field, a line or a lookup of the logging library. */
    public static String printable(String text) {
        String shortened = text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "..." : text;
        return shortened.replace('=', ':').replaceAll("[^ -~]|[\"\\\\$]", "?");
    }

    /** Returns nothing for an error of the network or of the engine. */
    public static Optional<Refusal> causing(Throwable error) {
        for (Throwable each = error; each != null; each = each.getCause()) {
            if (each instanceof Refusal) {
                return Optional.of((Refusal) each);
            }
        }
        return error instanceof SSLException
                ? Optional.of(new Refusal(Reason.HANDSHAKE, "", String.valueOf(error.getMessage())))
                : Optional.empty();
    }
}
