package jettls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.Set;
import java.util.UUID;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate from another implementation than the JDK's. The issuer of a root is null. */
public record TestCertificate(X509CertificateHolder certificate, KeyPair keys, TestCertificate issuer) {
    public static final String MEMBER = "jet://shop/orders/member";
    public static final String CLIENT = "jet://shop/orders/client/web";

    private static final Provider PROVIDER = new BouncyCastleProvider();

    public static TestCertificate authority() {
        return new Request(null, null).sign();
    }

    /** Without a URI, the certificate is that of an intermediate CA. */
    public Request request(String uri) {
        return new Request(this, uri);
    }

    public TestCertificate issue(String uri) {
        return request(uri).sign();
    }

    /** Returns the chain with its root. */
    public byte[] crt() {
        return (pem(certificate) + (issuer == null ? "" : new String(issuer.crt(), US_ASCII))).getBytes(US_ASCII);
    }

    /** Returns PKCS#1 or SEC1, as cert-manager writes them. */
    public byte[] key() {
        return pem(keys.getPrivate()).getBytes(US_ASCII);
    }

    public byte[] pkcs8() throws IOException {
        return pem(new JcaPKCS8Generator(keys.getPrivate(), null).generate()).getBytes(US_ASCII);
    }

    public Trust trust() throws Exception {
        return new Trust(crt(), MEMBER, Set.of(CLIENT));
    }

    public Credentials trusting(TestCertificate authority) throws Exception {
        return new Credentials(new OwnCertificate(crt(), key()), authority.trust());
    }

    private static String pem(Object content) {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(content);
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return text.toString();
    }

    public static final class Request {
        private final TestCertificate issuer;
        private final String uri;
        private String algorithm = "EC";
        private int bits = 256;
        private String commonName = UUID.randomUUID().toString();
        private Instant expiry = Instant.now().plus(Duration.ofHours(1));
        private KeyPurposeId[] usages = {};
        private String dnsName;

        private Request(TestCertificate issuer, String uri) {
            this.issuer = issuer;
            this.uri = uri;
        }

        public Request key(String algorithm, int bits) {
            this.algorithm = algorithm;
            this.bits = bits;
            return this;
        }

        public Request named(String commonName) {
            this.commonName = commonName;
            return this;
        }

        public Request serving(String dnsName) {
            this.dnsName = dnsName;
            return this;
        }

        public Request expiringAt(Instant expiry) {
            this.expiry = expiry;
            return this;
        }

        public Request onlyFor(KeyPurposeId... usages) {
            this.usages = Arrays.copyOf(usages, usages.length);
            return this;
        }

        public TestCertificate sign() {
            try {
                KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm, PROVIDER);
                generator.initialize(bits);
                KeyPair keys = generator.generateKeyPair();
                // All roots have one name, so that only the signature tells them apart.
                X500Name name = new X500NameBuilder()
                        .addRDN(BCStyle.CN, issuer == null ? "root" : commonName)
                        .build();
                var builder = new JcaX509v3CertificateBuilder(
                        issuer == null ? name : issuer.certificate.getSubject(),
                        BigInteger.valueOf(System.nanoTime()).abs(),
                        Date.from(expiry.minus(Duration.ofHours(2))),
                        Date.from(expiry),
                        name,
                        keys.getPublic());
                builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(uri == null));
                if (uri != null) {
                    GeneralName identity = new GeneralName(GeneralName.uniformResourceIdentifier, uri);
                    GeneralName[] names = dnsName == null
                            ? new GeneralName[] {identity}
                            : new GeneralName[] {identity, new GeneralName(GeneralName.dNSName, dnsName)};
                    builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
                }
                if (usages.length > 0) {
                    builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usages));
                }
                var signer = new JcaContentSignerBuilder("SHA256withECDSA").setProvider(PROVIDER);
                KeyPair signing = issuer == null ? keys : issuer.keys;
                return new TestCertificate(builder.build(signer.build(signing.getPrivate())), keys, issuer);
            } catch (Exception impossible) {
                throw new AssertionError(impossible);
            }
        }
    }
}
