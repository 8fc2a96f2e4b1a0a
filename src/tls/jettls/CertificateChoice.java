package jettls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Presents the user's certificate to everyone but the operator, which asks for its own by a server name. No property of the
 * user's certificate can then keep the operator from saving the cluster's state.
 */
final class CertificateChoice extends X509ExtendedKeyManager {
    /** The other side is src/engine/open-connection.ts. */
    private static final SNIHostName OPERATOR = new SNIHostName("jet-operator.invalid");

    private final OwnCertificate issued;
    private final OwnCertificate user;

    CertificateChoice(OwnCertificate issued, OwnCertificate user) {
        this.issued = issued;
        this.user = user;
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        ExtendedSSLSession session = (ExtendedSSLSession) engine.getHandshakeSession();
        boolean isOperator = session.getRequestedServerNames().contains(OPERATOR);
        OwnCertificate chosen = isOperator ? issued : user;
        if (chosen.keyManager.chooseEngineServerAlias(keyType, issuers, engine) == null) {
            return null;
        }
        return isOperator ? "issued" : "user";
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return user.keyManager.chooseEngineClientAlias(keyTypes, issuers, engine) == null ? null : "user";
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return named(alias).keyManager.getCertificateChain(OwnCertificate.ALIAS);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return named(alias).keyManager.getPrivateKey(OwnCertificate.ALIAS);
    }

    private OwnCertificate named(String alias) {
        return alias.equals("issued") ? issued : user;
    }

    // An SSLEngine calls none of the following methods.

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return null;
    }
}
