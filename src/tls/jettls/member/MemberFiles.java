package jettls.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import jettls.Credentials;
import jettls.OwnCertificate;
import jettls.Peer;
import jettls.Refusal;
import jettls.Trust;
import jettls.Trust.Side;

/**
 * Follows the member's files. The settings and the certificate are loaded separately, so that a deleted Secret cannot
 * keep a client admitted, and a damaged ConfigMap cannot prevent a renewal.
 */
final class MemberFiles {
    private final Path directory;
    private byte[][] settingsContent;
    private byte[][] certificateContent;
    private OwnCertificate own;
    private Instant ownExpiry;

    private volatile Settings settings;
    private volatile Credentials credentials;
    private volatile Instant expiry;
    private volatile UserCertificate user = UserCertificate.UNUSED;
    private volatile String problem = "";

    /** Throws unless all files of the operator are usable. */
    MemberFiles(Path directory) throws IOException, GeneralSecurityException {
        this.directory = directory;
        loadSettings();
        loadCertificate();
        user = user.reload(directory, settings.trust, own);
        renewCredentials();
    }

    Settings settings() {
        return settings;
    }

    /** These can lag behind the settings for a moment, so every admitted connection is also checked against those. */
    Credentials credentials() {
        return credentials;
    }

    UserCertificate user() {
        return user;
    }

    /** Returns when the operator's certificate or one of its CAs expires. */
    Instant expiry() {
        return expiry;
    }

    /** Says why a file is not in use, and is empty if all are. */
    String problem() {
        return problem;
    }

    /** Keeps the last usable version of whatever cannot be used. Only one thread may call this. */
    void reload() {
        String found = "";
        try {
            loadSettings();
        } catch (IOException | GeneralSecurityException | RuntimeException unusable) {
            found = "The previous settings stay in effect: " + unusable + ". ";
        }
        try {
            loadCertificate();
        } catch (IOException | GeneralSecurityException | RuntimeException unusable) {
            found += "The previous certificate stays in use: " + unusable + ". ";
        }
        user = user.reload(directory, settings.trust, own);
        try {
            if (!credentials.own.equals(own)
                    || !Objects.equals(credentials.user, user.inUse)
                    || !credentials.trust.equals(settings.trust)) {
                renewCredentials();
            }
        } catch (GeneralSecurityException unusable) {
            found += "Handshakes use the previous files: " + unusable + ". ";
        }
        problem = (found + user.detail).trim();
    }

    private void renewCredentials() throws GeneralSecurityException {
        credentials = new Credentials(own, user.inUse, settings.trust);
        expiry = ownExpiry;
    }

    private void loadSettings() throws IOException, CertificateException {
        byte[][] content = read("tls.properties", "ca.crt");
        if (!Arrays.deepEquals(content, settingsContent)) {
            settings = new Settings(content[0], content[1]);
            settingsContent = content;
            // The own certificate must be checked against the new CAs.
            certificateContent = null;
        }
    }

    private void loadCertificate() throws IOException, GeneralSecurityException {
        byte[][] content = read("tls.crt", "tls.key");
        if (!Arrays.deepEquals(content, certificateContent)) {
            OwnCertificate loaded = new OwnCertificate(content[0], content[1]);
            ownExpiry = identifyMember(loaded, settings.trust).expiry;
            own = loaded;
            certificateContent = content;
        }
    }

    /** The other members would refuse any other certificate, and this one would then form a cluster of its own. */
    private static Peer identifyMember(OwnCertificate certificate, Trust trust) throws CertificateException {
        try {
            trust.identify(certificate.chain, Side.ACCEPTING);
            return trust.identify(certificate.chain, Side.DIALING);
        } catch (Refusal refusal) {
            throw new CertificateException(
                    "tls.crt, which names " + refusal.identity + ", cannot be used: " + refusal.getMessage(), refusal);
        }
    }

    /** The kubelet replaces all files at once, but it can do so between two reads. */
    private byte[][] read(String first, String second) throws IOException {
        while (true) {
            byte[][] content = {read(first), read(second)};
            if (Arrays.equals(content[0], read(first))) {
                return content;
            }
        }
    }

    private byte[] read(String name) throws IOException {
        return Files.readAllBytes(directory.resolve(name));
    }
}
