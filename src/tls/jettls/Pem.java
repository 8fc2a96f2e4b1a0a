package jettls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the files of a Kubernetes TLS Secret. No message contains a part of a key. */
final class Pem {
    private static final Pattern CERTIFICATE = block("CERTIFICATE");
    private static final Pattern KEY = block("(?:RSA |EC )?PRIVATE KEY");

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 4;
    private static final byte[] VERSION_ZERO = {2, 1, 0};

    private Pem() {}

    private static Pattern block(String label) {
        return Pattern.compile("-----BEGIN (" + label + ")-----([A-Za-z0-9+/=\\s]*)-----END \\1-----");
    }

    static List<X509Certificate> certificates(String name, byte[] file) throws CertificateException {
        List<X509Certificate> found = new ArrayList<>();
        Matcher block = CERTIFICATE.matcher(new String(file, ISO_8859_1));
        while (block.find()) {
            try {
                found.add((X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(content(block))));
            } catch (CertificateException | IllegalArgumentException damaged) {
                throw new CertificateException(
                        "certificate " + (found.size() + 1) + " of " + name + " is damaged", damaged);
            }
        }
        if (found.isEmpty()) {
            throw new CertificateException(name + " has no certificate; PEM with BEGIN CERTIFICATE is accepted");
        }
        return found;
    }

    /** Skips what the JDK cannot read, because one of the user's CAs must not keep a member from starting. */
    static List<X509Certificate> authorities(byte[] file) throws CertificateException {
        List<X509Certificate> found = new ArrayList<>();
        Matcher block = CERTIFICATE.matcher(new String(file, ISO_8859_1));
        while (block.find()) {
            try {
                found.addAll(certificates("ca.crt", block.group().getBytes(ISO_8859_1)));
            } catch (CertificateException damaged) {
                // The certificates of this CA are reported as untrusted.
            }
        }
        return found.isEmpty() ? certificates("ca.crt", file) : found;
    }

    /** The JDK reads only PKCS#8, whereas cert-manager writes PKCS#1 and SEC1 by default. */
    static PrivateKey privateKey(byte[] file, PublicKey certified) throws GeneralSecurityException {
        Matcher block = KEY.matcher(new String(file, ISO_8859_1));
        if (!block.find()) {
            throw new InvalidKeySpecException(
                    "tls.key has no key; PEM with an unencrypted key in PKCS#8, PKCS#1 or SEC1 is accepted");
        }
        try {
            byte[] key = block.group(1).equals("PRIVATE KEY") ? content(block) : toPkcs8(content(block), certified);
            return KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(key));
        } catch (GeneralSecurityException | RuntimeException damaged) {
            throw new InvalidKeySpecException(
                    "tls.key is damaged, or is not the " + certified.getAlgorithm() + " key that tls.crt needs",
                    damaged);
        }
    }

    private static byte[] content(Matcher block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    /** PKCS#8 only adds a version and the algorithm, which is also the first element of the encoded public key. */
    private static byte[] toPkcs8(byte[] key, PublicKey certified) {
        byte[] publicKey = certified.getEncoded();
        int start = contentOffset(publicKey, 0);
        byte[] algorithm = Arrays.copyOfRange(publicKey, start, endOffset(publicKey, start));
        return element(SEQUENCE, VERSION_ZERO, algorithm, element(OCTET_STRING, key));
    }

    /** In DER, a tag is followed by a length below 128, or by 128 plus the number of bytes that hold the length. */
    private static int contentOffset(byte[] der, int element) {
        return element + 2 + (der[element + 1] < 0 ? der[element + 1] & 0x7f : 0);
    }

    private static int endOffset(byte[] der, int element) {
        int content = contentOffset(der, element);
        int length = Math.max(0, der[element + 1]);
        for (int index = element + 2; index < content; index++) {
            length = (length << 8) | (der[index] & 0xff);
        }
        return content + length;
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (length >= 256) {
            der.write(0x82);
            der.write(length >> 8);
        } else if (length >= 128) {
            der.write(0x81);
        }
        der.write(length);
        for (byte[] part : parts) {
            der.write(part, 0, part.length);
        }
        return der.toByteArray();
    }
}
