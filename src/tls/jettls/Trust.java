package jettls;

import static java.util.stream.Collectors.toSet;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXCertPathValidatorResult;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import jettls.Refusal.Reason;

/** Decides who a peer is. Identities are URIs in the subject's alternative names, because pods change their addresses. */
public final class Trust {
    private static final int URI_NAME = 6;
    private static final String ANY_USAGE = "2.5.29.37.0";

    /** The peer's side of the connection. Only members accept connections. */
    public enum Side {
        ACCEPTING("serverAuth", "1.3.6.1.5.5.7.3.1"),
        DIALING("clientAuth", "1.3.6.1.5.5.7.3.2");

        private final String usageName;
        private final String usage;

        Side(String usageName, String usage) {
            this.usageName = usageName;
            this.usage = usage;
        }
    }

    private final List<X509Certificate> authorities;
    private final String member;
    private final Set<String> clients;

    public Trust(byte[] caFile, String member, Set<String> clients) throws CertificateException {
        this.authorities = Pem.authorities(caFile);
        this.member = member;
        this.clients = clients;
    }

    public Trust withAuthorities(byte[] caFile) throws CertificateException {
        return new Trust(caFile, member, clients);
    }

    public Peer identify(List<X509Certificate> chain, Side side) throws Refusal {
        return identify(chain, side, Instant.now());
    }

    /** Checks an open connection as of its start, so that it survives the expiry of a certificate that was renewed. */
    public void confirm(Peer peer) throws Refusal {
        Peer now = identify(peer.chain, peer.side, peer.identifiedAt);
        if (now.isMember != peer.isMember) {
            throw new Refusal(Reason.UNKNOWN_IDENTITY, peer.identity, "the identity has another role now");
        }
    }

    private Peer identify(List<X509Certificate> chain, Side side, Instant time) throws Refusal {
        List<String> uris = urisOf(chain.get(0));
        String claimed = uris.isEmpty() ? chain.get(0).getSubjectX500Principal().getName() : String.join(" ", uris);
        Instant expiry;
        try {
            expiry = validate(chain, time);
            requireUsage(chain.get(0), side);
        } catch (GeneralSecurityException invalid) {
            throw isOutOfDate(invalid)
                    ? new Refusal(Reason.EXPIRED, claimed, "the certificate or its issuer is expired or not yet valid")
                    : new Refusal(Reason.UNTRUSTED, claimed, "the certificate is not trusted: " + invalid.getMessage());
        }
        if (uris.contains(member)) {
            return new Peer(member, true, chain, side, time, expiry);
        }
        if (side == Side.ACCEPTING) {
            throw new Refusal(Reason.UNKNOWN_IDENTITY, claimed, "the certificate lacks the members' URI " + member);
        }
        for (String uri : uris) {
            if (clients.contains(uri)) {
                return new Peer(uri, false, chain, side, time, expiry);
            }
        }
        throw new Refusal(
                Reason.UNKNOWN_IDENTITY, claimed, "the certificate names no member or client of this cluster");
    }

    /** Returns when the path expires. */
    private Instant validate(List<X509Certificate> chain, Instant time) throws GeneralSecurityException {
        // A peer may also send the trusted CA and what is above it, which must not be part of the path.
        int length = 1;
        while (length < chain.size() && !authorities.contains(chain.get(length))) {
            length++;
        }
        // The JDK ignores the expiry of a trusted CA, whereas the TLS libraries of other clients do not.
        Set<TrustAnchor> anchors = authorities.stream()
                .filter(each -> !expiryOf(each).isBefore(time))
                .map(each -> new TrustAnchor(each, null))
                .collect(toSet());
        if (anchors.isEmpty()) {
            throw new CertificateException("every CA in ca.crt has expired");
        }
        PKIXParameters parameters = new PKIXParameters(anchors);
        parameters.setRevocationEnabled(false);
        parameters.setDate(Date.from(time));
        List<X509Certificate> path = new ArrayList<>(chain.subList(0, length));
        PKIXCertPathValidatorResult result = (PKIXCertPathValidatorResult) CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
        path.add(result.getTrustAnchor().getTrustedCert());
        return path.stream().map(Trust::expiryOf).min(Instant::compareTo).get();
    }

    private static Instant expiryOf(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static void requireUsage(X509Certificate leaf, Side side) throws CertificateException {
        List<String> usages = leaf.getExtendedKeyUsage();
        if (usages != null && !usages.contains(side.usage) && !usages.contains(ANY_USAGE)) {
            throw new CertificateException("its extended key usage lacks " + side.usageName);
        }
    }

    private static boolean isOutOfDate(GeneralSecurityException invalid) {
        Object reason = invalid instanceof CertPathValidatorException
                ? ((CertPathValidatorException) invalid).getReason()
                : BasicReason.UNSPECIFIED;
        return reason == BasicReason.EXPIRED || reason == BasicReason.NOT_YET_VALID;
    }

    private static List<String> urisOf(X509Certificate leaf) throws Refusal {
        List<String> uris = new ArrayList<>();
        try {
            Collection<List<?>> names = leaf.getSubjectAlternativeNames();
            if (names != null) {
                names.stream()
                        .filter(name -> name.get(0).equals(URI_NAME))
                        .forEach(name -> uris.add((String) name.get(1)));
            }
        } catch (CertificateParsingException damaged) {
            throw new Refusal(Reason.UNTRUSTED, "", "the certificate's alternative names are damaged");
        }
        return uris;
    }
}
