package jettls;

import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;

/** The certificate that this process presents, and its key. */
public final class OwnCertificate {
    static final String ALIAS = "own";

    private static final int DNS_NAME = 2;
    /** The key store exists only in memory. */
    private static final char[] NO_PASSWORD = {};

    public final List<X509Certificate> chain;
    final X509ExtendedKeyManager keyManager;

    /** The arguments are the contents of tls.crt and tls.key. */
    public OwnCertificate(byte[] certificateFile, byte[] keyFile) throws GeneralSecurityException, IOException {
        chain = Pem.certificates("tls.crt", certificateFile);
        PublicKey certified = chain.get(0).getPublicKey();
        PrivateKey key = Pem.privateKey(keyFile, certified);
        requirePair(key, certified);
        // PKCS12 would spend a tenth of a second on encrypting the key.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry(ALIAS, key, NO_PASSWORD, chain.toArray(new X509Certificate[0]));
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, NO_PASSWORD);
        keyManager = (X509ExtendedKeyManager) factory.getKeyManagers()[0];
    }

    public List<String> dnsNames() throws CertificateParsingException {
        Collection<List<?>> names = chain.get(0).getSubjectAlternativeNames();
        return names == null
                ? Collections.emptyList()
                : names.stream()
                        .filter(name -> name.get(0).equals(DNS_NAME))
                        .map(name -> (String) name.get(1))
                        .collect(toList());
    }

    /** The two files can be read on different sides of a renewal, and every handshake would then fail. */
    private static void requirePair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        String type = key.getAlgorithm();
        Signature signature = Signature.getInstance(
                type.equals("EC") ? "SHA256withECDSA" : type.equals("RSA") ? "SHA256withRSA" : type);
        String mismatch = "tls.key is not the key of the first certificate in tls.crt";
        try {
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            if (signature.verify(signed)) {
                return;
            }
        } catch (GeneralSecurityException | RuntimeException unusable) {
            throw new InvalidKeyException(mismatch, unusable);
        }
        throw new InvalidKeyException(mismatch);
    }
}
