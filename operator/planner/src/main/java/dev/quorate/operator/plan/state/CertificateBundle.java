package dev.quorate.operator.plan.state;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.admin.tls.Pem;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.desired.tls.TlsObjects;
import io.fabric8.kubernetes.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates the certificates of a TLS Secret with {@code tls.crt}, {@code tls.key} and {@code ca.crt}, and
 * encodes certificates and keys for such a Secret. The record holds no private key.
 *
 * @param chain starts with the certificate to which the key belongs
 * @param authorities the trusted CAs
 * @param issuer the trusted CA to which the chain leads
 * @param firstToExpire the certificate that limits the chain's validity
 */
public record CertificateBundle(
        List<X509Certificate> chain,
        List<X509Certificate> authorities,
        X509Certificate issuer,
        X509Certificate firstToExpire) {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final int PEM_LINE_LENGTH = 64;
    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    /**
     * Reads the certificates. The private key is left to {@link #keyEntry}, which costs a signature.
     *
     * @throws GeneralSecurityException if they are missing, damaged or do not belong together
     */
    public static CertificateBundle parse(Secret secret) throws GeneralSecurityException {
        List<X509Certificate> chain = certificates(secret, TlsObjects.CERTIFICATE);
        List<X509Certificate> authorities = certificates(secret, TlsObjects.CA);
        return new CertificateBundle(chain, authorities, issuer(chain, authorities), firstToExpire(chain, authorities));
    }

    /** Reads the certificates under one key of a Secret. */
    public static List<X509Certificate> certificates(Secret secret, String key) throws GeneralSecurityException {
        byte[] file = file(secret, key);
        try {
            return Pem.certificates(file);
        } catch (GeneralSecurityException e) {
            throw new CertificateException(key + " is unusable: " + e.getMessage(), e);
        }
    }

    /** Reads a certificate and its private key from a Secret. */
    public static KeyStore.PrivateKeyEntry keyEntry(Secret secret, String certificate, String key)
            throws GeneralSecurityException {
        byte[] certificateFile = file(secret, certificate);
        byte[] keyFile = file(secret, key);
        try {
            return Pem.keyEntry(certificateFile, keyFile, new char[0]);
        } catch (GeneralSecurityException e) {
            throw new CertificateException(key + " is unusable: " + e.getMessage(), e);
        }
    }

    private static byte[] file(Secret secret, String key) throws CertificateException {
        String data = Objects.requireNonNullElse(secret.getData(), Map.<String, String>of())
                .get(key);
        if (data == null) {
            throw new CertificateException("the key " + key + " is missing");
        }
        return Base64.getDecoder().decode(data);
    }

    private static X509Certificate issuer(List<X509Certificate> chain, List<X509Certificate> authorities)
            throws CertificateException {
        for (int i = 0; i < chain.size() && (i == 0 || isIssuedBy(chain.get(i - 1), chain.get(i))); i++) {
            for (X509Certificate authority : authorities) {
                if (isIssuedBy(chain.get(i), authority)) {
                    return authority;
                }
            }
        }
        throw new CertificateException("the chain in tls.crt does not lead to a CA in ca.crt");
    }

    private static boolean isIssuedBy(X509Certificate certificate, X509Certificate authority) {
        if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /** Returns the members' certificate. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /** Returns when the members' certificate, or a CA that it depends on, expires. */
    public Instant notAfter() {
        return firstToExpire.getNotAfter().toInstant();
    }

    /**
     * Of several paths to a trusted CA, as with a renewed or
     * cross-signed root, the one that lasts longest counts. All that members present counts on each.
     */
    private static X509Certificate firstToExpire(List<X509Certificate> chain, List<X509Certificate> authorities) {
        var limits = new ArrayList<X509Certificate>();
        for (int i = 0; i < chain.size() && (i == 0 || isIssuedBy(chain.get(i - 1), chain.get(i))); i++) {
            List<X509Certificate> trusted = trustedIssuers(chain.get(i), authorities);
            if (!trusted.isEmpty()) {
                var path = new ArrayList<>(chain);
                path.addAll(trusted);
                limits.add(Collections.min(path, BY_EXPIRY));
            }
        }
        return Collections.max(limits, BY_EXPIRY);
    }

    /** Follows the issuers in ca.crt up to a root, because OpenSSL does not stop at a trusted intermediate CA. */
    private static List<X509Certificate> trustedIssuers(
            X509Certificate certificate, List<X509Certificate> authorities) {
        var path = new ArrayList<X509Certificate>();
        X509Certificate next = trustedIssuer(certificate, authorities);
        while (next != null && !path.contains(next)) {
            path.add(next);
            next = trustedIssuer(next, authorities);
        }
        return path;
    }

    private static @Nullable X509Certificate trustedIssuer(
            X509Certificate certificate, List<X509Certificate> authorities) {
        return authorities.stream()
                .filter(authority -> isIssuedBy(certificate, authority))
                .max(BY_EXPIRY)
                .orElse(null);
    }

    /**
     * Returns why members cannot use the certificate in these modes now, or empty if they can. An expired CA in ca.crt is
     * no defect, because Java accepts it.
     */
    public Optional<String> defect(ResourceNames names, TlsModes modes, Instant now) {
        for (X509Certificate link : chain) {
            String name = link.equals(certificate())
                    ? "the certificate"
                    : "the CA " + link.getSubjectX500Principal().getName();
            if (now.isAfter(link.getNotAfter().toInstant())) {
                return Optional.of(
                        name + " in tls.crt expired at " + link.getNotAfter().toInstant());
            }
            if (now.isBefore(link.getNotBefore().toInstant())) {
                return Optional.of(name + " in tls.crt is not valid before "
                        + link.getNotBefore().toInstant());
            }
        }
        if (!allows(SERVER_AUTH)) {
            return Optional.of("the certificate lacks the extended key usage serverAuth");
        }
        if (!modes.verifiesMembers()) {
            return Optional.empty();
        }
        return allows(CLIENT_AUTH)
                ? List.of(names.anyHost(), names.clientHost()).stream()
                        .filter(host -> !Certificates.isValidFor(certificate(), host))
                        .findFirst()
                        .map(host -> "the certificate lacks the subject alternative name " + host)
                : Optional.of("the certificate lacks the extended key usage clientAuth");
    }

    private boolean allows(String usage) {
        try {
            List<String> usages = certificate().getExtendedKeyUsage();
            return usages == null || usages.contains(usage);
        } catch (CertificateException damaged) {
            return false;
        }
    }

    /** Whether at most one {@code parts}-th of the certificate's lifetime is left. */
    public static boolean isInLastPart(X509Certificate certificate, int parts, Instant now) {
        return !now.isBefore(lastPartStart(certificate, parts));
    }

    public static Instant lastPartStart(X509Certificate certificate, int parts) {
        return certificate.getNotAfter().toInstant().minus(lifetime(certificate).dividedBy(parts));
    }

    public static Duration lifetime(X509Certificate certificate) {
        return Duration.between(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Returns the fingerprints as members report them. */
    public static SortedSet<String> fingerprints(Collection<X509Certificate> certificates) {
        return certificates.stream().map(Certificates::sha256).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the certificates as the base64 data of a Secret. */
    public static String secretData(Collection<X509Certificate> certificates) {
        var text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            try {
                text.append(pem("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("Cannot encode a certificate", e);
            }
        }
        return base64(text.toString());
    }

    /** Returns a PKCS#8 key as the base64 data of a Secret. */
    public static String secretData(byte[] privateKey) {
        return base64(pem("PRIVATE KEY", privateKey));
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'}).encodeToString(der)
                + "\n-----END " + label + "-----\n";
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
}
