package jettls;

import static java.util.Arrays.asList;

import java.net.Socket;
import java.security.AlgorithmConstraints;
import java.security.AlgorithmParameters;
import java.security.CryptoPrimitive;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import jettls.Trust.Side;

/** What one end needs for a handshake. An instance never changes, so a renewal does not affect open connections. */
public final class Credentials {
    /** Several official clients offer only TLS 1.2 by default. */
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
    /** All have forward secrecy and authenticated encryption. The first is the fastest. */
    private static final String[] CIPHER_SUITES = {
        "TLS_AES_128_GCM_SHA256",
        "TLS_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"
    };
    /** The JDK would keep 20,480 sessions with their certificates for a day. */
    private static final int CACHED_SESSIONS = 64;

    public final OwnCertificate own;
    /** Null unless a member presents the user's certificate instead. */
    public final OwnCertificate user;

    public final Trust trust;

    private final SSLContext context = SSLContext.getInstance("TLS");
    private final SSLParameters parameters;

    public Credentials(OwnCertificate own, Trust trust) throws GeneralSecurityException {
        this(own, null, trust);
    }

    public Credentials(OwnCertificate own, OwnCertificate user, Trust trust) throws GeneralSecurityException {
        this.own = own;
        this.user = user;
        this.trust = trust;
        KeyManager keys = user == null ? own.keyManager : new CertificateChoice(own, user);
        context.init(new KeyManager[] {keys}, new TrustManager[] {new PeerCheck()}, null);
        context.getServerSessionContext().setSessionCacheSize(CACHED_SESSIONS);
        context.getClientSessionContext().setSessionCacheSize(CACHED_SESSIONS);
        SSLParameters supported = context.getSupportedSSLParameters();
        parameters = new SSLParameters(
                common(CIPHER_SUITES, supported.getCipherSuites()), common(PROTOCOLS, supported.getProtocols()));
        parameters.setNeedClientAuth(true);
        parameters.setUseCipherSuitesOrder(true);
        parameters.setAlgorithmConstraints(new CheapKeyExchange());
    }

    private static String[] common(String[] wanted, String[] supported) {
        return Arrays.stream(wanted).filter(asList(supported)::contains).toArray(String[]::new);
    }

    SSLEngine createEngine(Side peerSide) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(peerSide == Side.ACCEPTING);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** A caller needs no certificate to choose the group, and some cost the member a hundred times as much as others. */
    private static final class CheapKeyExchange implements AlgorithmConstraints {
        private static final Pattern COSTLY = Pattern.compile("ffdhe.*|DiffieHellman|x448");

        @Override
        public boolean permits(Set<CryptoPrimitive> uses, String algorithm, AlgorithmParameters parameters) {
            return !COSTLY.matcher(algorithm).matches();
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> uses, String algorithm, Key key, AlgorithmParameters parameters) {
            return permits(uses, algorithm, parameters);
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> uses, Key key) {
            return true;
        }
    }

    /** Refuses a peer within the handshake, so that it gets an alert instead of a closed connection. */
    private final class PeerCheck extends X509ExtendedTrustManager {
        private void check(List<X509Certificate> chain, Side side) throws CertificateException {
            try {
                trust.identify(chain, side);
            } catch (Refusal refusal) {
                throw new CertificateException(refusal.getMessage() + " (it names " + refusal.identity + ")", refusal);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(asList(chain), Side.DIALING);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(asList(chain), Side.ACCEPTING);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        /** Without a list of issuers, a client sends whichever certificate it has, and the audit log can name it. */
        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
