package jettls.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import jettls.OwnCertificate;
import jettls.Refusal;
import jettls.Trust;
import jettls.Trust.Side;

/**
 * What the member makes of the user's Secret at one moment. Nothing in that Secret can stop a member: it presents the last
 * usable certificate while that is valid, and otherwise the operator's.
 */
final class UserCertificate {
    /** The other side is src/hazelcast/agent/tls-report.ts, which relies on the numbers. */
    enum Problem {
        NONE(0),
        MISSING(1),
        UNREADABLE(2),
        UNTRUSTED(3),
        EXPIRED(4),
        WRONG_NAMES(5);

        final int metric;

        Problem(int metric) {
            this.metric = metric;
        }
    }

    static final UserCertificate UNUSED = new UserCertificate(null, Instant.EPOCH, null, Problem.NONE, "");

    /** Null while the member presents the operator's certificate. */
    final OwnCertificate inUse;

    final Instant expiry;
    final Problem problem;
    /** For the log. Empty without a problem. */
    final String detail;
    /** The files, if they are in use. */
    private final byte[][] content;

    private UserCertificate(OwnCertificate inUse, Instant expiry, byte[][] content, Problem problem, String detail) {
        this.inUse = inUse;
        this.expiry = expiry;
        this.content = content;
        this.problem = problem;
        this.detail = detail;
    }

    /** Never throws. The user's certificate needs the DNS names of the issued one, because clients check those. */
    UserCertificate reload(Path directory, Trust trust, OwnCertificate issued) {
        Trust issuers = null;
        try {
            byte[][] files = readTogether(directory);
            // The operator lists a CA here only while all members trust it.
            if (files[0].length == 0) {
                return UNUSED;
            }
            if (Arrays.deepEquals(files, content) && Instant.now().isBefore(expiry)) {
                return this;
            }
            issuers = trust.withAuthorities(files[0]);
            if (files[1].length == 0 || files[2].length == 0) {
                return keep(issuers, Problem.MISSING, "the Secret does not exist, or lacks tls.crt or tls.key");
            }
            OwnCertificate loaded = new OwnCertificate(files[1], files[2]);
            requireCommonKey(loaded.chain.get(0).getPublicKey());
            Instant loadedExpiry = expiryAsMember(loaded, issuers);
            List<String> names = issued.dnsNames();
            return loaded.dnsNames().containsAll(names)
                    ? new UserCertificate(loaded, loadedExpiry, files, Problem.NONE, "")
                    : keep(issuers, Problem.WRONG_NAMES, "the certificate lacks the DNS name " + names);
        } catch (Refusal refusal) {
            return keep(issuers, problemOf(refusal), refusal.getMessage() + " (it names " + refusal.identity + ")");
        } catch (IOException | GeneralSecurityException | RuntimeException unusable) {
            boolean isCaDamaged = issuers == null && unusable instanceof CertificateException;
            return keep(issuers, isCaDamaged ? Problem.UNTRUSTED : Problem.UNREADABLE, unusable.toString());
        }
    }

    /** Keeps the certificate in use, if the other members would still accept it. */
    private UserCertificate keep(Trust issuers, Problem found, String cause) {
        String start = "The certificate of spec.tls.secretName cannot be used: " + cause + ". The member presents ";
        try {
            if (inUse != null && issuers != null) {
                Instant keptExpiry = expiryAsMember(inUse, issuers);
                return new UserCertificate(inUse, keptExpiry, null, found, start + "the previous one.");
            }
        } catch (Refusal outdated) {
            // The operator's certificate takes over.
        }
        return new UserCertificate(null, Instant.EPOCH, null, found, start + "the operator's.");
    }

    private static Instant expiryAsMember(OwnCertificate certificate, Trust issuers) throws Refusal {
        issuers.identify(certificate.chain, Side.ACCEPTING);
        return issuers.identify(certificate.chain, Side.DIALING).expiry;
    }

    private static Problem problemOf(Refusal refusal) {
        if (refusal.reason == Refusal.Reason.EXPIRED) {
            return Problem.EXPIRED;
        }
        return refusal.reason == Refusal.Reason.UNKNOWN_IDENTITY ? Problem.WRONG_NAMES : Problem.UNTRUSTED;
    }

    /** With another key, a certificate can be valid and yet fail every handshake between the members. */
    private static void requireCommonKey(PublicKey key) throws InvalidKeyException {
        boolean isCommon = key instanceof ECPublicKey
                ? ((ECPublicKey) key).getParams().toString().matches("secp(256|384|521)r1\\b.*")
                : key.getAlgorithm().equals("RSA")
                        && ((RSAPublicKey) key).getModulus().bitLength() >= 2048;
        if (!isCommon) {
            throw new InvalidKeyException("RSA from 2048 bits, and ECDSA with P-256, P-384 or P-521 are accepted");
        }
    }

    /** The kubelet replaces all files at once, but it can do so between two reads. */
    private static byte[][] readTogether(Path directory) throws IOException {
        byte[][] last = null;
        while (true) {
            byte[][] files = {read(directory, "user-ca.crt"), read(directory, "user.crt"), read(directory, "user.key")};
            if (files[0].length == 0 || Arrays.deepEquals(files, last)) {
                return files;
            }
            last = files;
        }
    }

    private static byte[] read(Path directory, String name) throws IOException {
        try {
            return Files.readAllBytes(directory.resolve(name));
        } catch (NoSuchFileException absent) {
            return new byte[0];
        }
    }
}
