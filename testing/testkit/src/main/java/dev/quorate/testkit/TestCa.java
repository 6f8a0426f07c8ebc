package dev.quorate.testkit;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/** A certificate authority with a fresh key. Its certificates are valid for servers and for clients. */
@SuppressWarnings("JavaUtilDate") // BouncyCastle takes dates
public final class TestCa {
    private static final AtomicLong SERIALS = new AtomicLong();
    private static final Duration VALIDITY = Duration.ofDays(90);

    private final KeyPair keys;
    private final X500Principal name;
    private final X509Certificate certificate;

    public TestCa(String commonName) {
        keys = newKeys("EC");
        name = new X500Principal("CN=" + commonName);
        var request = new Request(name.getName());
        request.authority = true;
        certificate = request.sign(keys);
    }

    private TestCa(Request request, KeyPair keys) {
        this.keys = keys;
        name = new X500Principal(request.subject);
        request.authority = true;
        certificate = request.sign(keys);
    }

    /** Returns this authority, with its name and key, under another certificate. A root is its own signer. */
    public TestCa reissuedBy(TestCa signer, Instant from, Instant until) {
        return new TestCa(signer.request(name.getName()).valid(from, until), keys);
    }

    public static TestCa root(String commonName, Instant from, Instant until) {
        var root = new TestCa(commonName);
        return root.reissuedBy(root, from, until);
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /** Returns the content of a {@code ca.crt}. */
    public String pem() {
        return Credential.pem(certificate);
    }

    /**
     * Issues a certificate that is valid now.
     *
     * @param subject a distinguished name, such as {@code CN=alice}
     * @param hosts the DNS names and IP addresses of its subject alternative names
     */
    public Credential issue(String subject, String... hosts) {
        return request(subject).hosts(hosts).issue();
    }

    /** Starts a certificate with other properties than those of {@link #issue}. */
    public Request request(String subject) {
        return new Request(subject);
    }

    /** Returns a certificate revocation list in PEM. */
    public String revocationList(Credential... revoked) {
        var issued = Date.from(Instant.now().minusSeconds(60));
        var list = new JcaX509v2CRLBuilder(name, issued)
                .setNextUpdate(Date.from(Instant.now().plus(VALIDITY)));
        for (var credential : revoked) {
            list.addCRLEntry(credential.certificate().getSerialNumber(), issued, CRLReason.keyCompromise);
        }
        try {
            return Credential.pem(list.build(signer()));
        } catch (OperatorCreationException e) {
            throw new IllegalStateException("Cannot sign a revocation list", e);
        }
    }

    /** Returns a context that trusts this authority and has no certificate of its own. */
    public SSLContext anonymousContext() {
        return context(null);
    }

    /** Returns a context that trusts this authority and presents the credential, whichever authority issued it. */
    public SSLContext context(@Nullable Credential own) {
        try {
            var trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trustStore("PKCS12"));
            var context = SSLContext.getInstance("TLS");
            context.init(
                    own == null ? null : new KeyManager[] {new FixedKeyManager(own)}, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot create a TLS context", e);
        }
    }

    /** @param type {@code PKCS12} or {@code JKS} */
    public Path writeTrustStore(Path file, String type, String password) {
        return Credential.write(trustStore(type), file, password);
    }

    private KeyStore trustStore(String type) {
        try {
            var store = KeyStore.getInstance(type);
            store.load(null, null);
            store.setCertificateEntry("ca", certificate);
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Cannot create a trust store", e);
        }
    }

    private ContentSigner signer() throws OperatorCreationException {
        return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    }

    private static KeyPair newKeys(String algorithm) {
        try {
            var generator = KeyPairGenerator.getInstance(algorithm);
            switch (algorithm) {
                case "EC" -> generator.initialize(256);
                case "RSA" -> generator.initialize(2048);
                default -> {}
            }
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException(algorithm, e);
        }
    }

    /** The properties of a certificate that is not issued yet. */
    public final class Request {
        private final String subject;
        private List<String> hosts = List.of();
        private String keyAlgorithm = "EC";
        private Instant notBefore = Instant.now().minus(Duration.ofHours(1));
        private Instant notAfter = Instant.now().plus(VALIDITY);
        private @Nullable URI crlAddress;
        private boolean authority;

        private Request(String subject) {
            this.subject = subject;
        }

        public Request hosts(String... names) {
            hosts = List.of(names);
            return this;
        }

        /** @param algorithm {@code EC}, {@code RSA} or {@code Ed25519} */
        public Request key(String algorithm) {
            keyAlgorithm = algorithm;
            return this;
        }

        public Request valid(Instant from, Instant until) {
            notBefore = from;
            notAfter = until;
            return this;
        }

        public Request expired() {
            return valid(Instant.now().minus(Duration.ofDays(2)), Instant.now().minus(Duration.ofDays(1)));
        }

        /** Names the address from which the revocation list can be downloaded. */
        public Request crlAt(URI address) {
            crlAddress = address;
            return this;
        }

        /** Issues the certificate of an intermediate authority. */
        public TestCa issueAuthority() {
            return new TestCa(this, newKeys("EC"));
        }

        public Credential issue() {
            var subjectKeys = newKeys(keyAlgorithm);
            return new Credential(sign(subjectKeys), subjectKeys.getPrivate(), TestCa.this);
        }

        private X509Certificate sign(KeyPair subjectKeys) {
            var builder = new JcaX509v3CertificateBuilder(
                    name,
                    BigInteger.valueOf(SERIALS.incrementAndGet()),
                    Date.from(notBefore),
                    Date.from(notAfter),
                    new X500Principal(subject),
                    subjectKeys.getPublic());
            try {
                // Python's strict verification requires the key usage and the key identifiers.
                var identifiers = new JcaX509ExtensionUtils();
                builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(authority))
                        .addExtension(
                                Extension.keyUsage,
                                true,
                                new KeyUsage(
                                        authority
                                                ? KeyUsage.keyCertSign | KeyUsage.cRLSign
                                                : KeyUsage.digitalSignature))
                        .addExtension(
                                Extension.subjectKeyIdentifier,
                                false,
                                identifiers.createSubjectKeyIdentifier(subjectKeys.getPublic()))
                        .addExtension(
                                Extension.authorityKeyIdentifier,
                                false,
                                identifiers.createAuthorityKeyIdentifier(keys.getPublic()));
                if (!hosts.isEmpty()) {
                    builder.addExtension(Extension.subjectAlternativeName, false, alternativeNames());
                }
                if (crlAddress != null) {
                    builder.addExtension(Extension.cRLDistributionPoints, false, distributionPoint(crlAddress));
                }
                return new JcaX509CertificateConverter().getCertificate(builder.build(signer()));
            } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
                throw new IllegalStateException("Cannot issue a certificate for " + subject, e);
            }
        }

        private GeneralNames alternativeNames() {
            return new GeneralNames(hosts.stream()
                    .map(host -> new GeneralName(
                            IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                    .toArray(GeneralName[]::new));
        }

        private static CRLDistPoint distributionPoint(URI address) {
            var names = new GeneralNames(new GeneralName(GeneralName.uniformResourceIdentifier, address.toString()));
            return new CRLDistPoint(
                    new DistributionPoint[] {new DistributionPoint(new DistributionPointName(names), null, null)});
        }
    }
}
