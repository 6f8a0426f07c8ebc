package dev.quorate.admin.tls;

import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import org.jspecify.annotations.Nullable;

/** Reads a certificate's fingerprint and host names, and matches it with a host or key. It uses no network. */
public final class Certificates {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final String ALTERNATIVE_NAMES_OID = "2.5.29.17";

    private Certificates() {}

    /** Returns the SHA-256 fingerprint in lower-case hexadecimal. */
    public static String sha256(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot compute the fingerprint of a certificate", e);
        }
    }

    /**
     * Returns whether a subject alternative name matches the host, which is a DNS name or an IP address. A wildcard
     * stands for exactly the first label. The common name never counts.
     */
    public static boolean isValidFor(X509Certificate certificate, String host) {
        return matches(dnsNames(certificate), names(certificate, IP_ADDRESS), host);
    }

    /** As in ZooKeeper, the common name of a peer's certificate counts if it has no subject alternative name. */
    public static boolean isValidForPeer(X509Certificate certificate, String host) {
        var commonName = commonNameAsHost(certificate).stream().toList();
        return isValidFor(certificate, host) || matches(commonName, commonName, host);
    }

    /** Returns the hosts that {@link #isValidForPeer} accepts. */
    public static List<String> peerHosts(X509Certificate certificate) {
        return commonNameAsHost(certificate).map(List::of).orElseGet(() -> hosts(certificate));
    }

    /** Returns the most specific common name, unless the certificate has a subject alternative name of any type. */
    public static Optional<String> commonNameAsHost(X509Certificate certificate) {
        if (certificate.getExtensionValue(ALTERNATIVE_NAMES_OID) != null) {
            return Optional.empty();
        }
        try {
            var subject = new LdapName(certificate.getSubjectX500Principal().getName());
            for (var part : subject.getRdns().reversed()) {
                var commonName = part.toAttributes().get("cn");
                if (commonName != null) {
                    return commonName.get() instanceof String name && !name.isBlank()
                            ? Optional.of(name)
                            : Optional.empty();
                }
            }
            return Optional.empty();
        } catch (NamingException malformed) {
            return Optional.empty();
        }
    }

    private static boolean matches(List<String> dnsNames, List<String> addresses, String host) {
        var address = parseAddress(host);
        if (address != null) {
            return addresses.stream().anyMatch(name -> address.equals(parseAddress(name)));
        }
        var wanted = normalize(host);
        int dot = wanted.indexOf('.');
        var wildcard = dot > 0 ? "*" + wanted.substring(dot) : wanted;
        return dnsNames.stream()
                .map(Certificates::normalize)
                .anyMatch(name -> name.equals(wanted) || name.equals(wildcard));
    }

    /** Returns the DNS names among the subject alternative names. */
    public static List<String> dnsNames(X509Certificate certificate) {
        return names(certificate, DNS_NAME);
    }

    /** Returns the DNS names and IP addresses among the subject alternative names. */
    public static List<String> hosts(X509Certificate certificate) {
        return Stream.concat(dnsNames(certificate).stream(), names(certificate, IP_ADDRESS).stream())
                .toList();
    }

    /** Completes a sentence about a certificate that does not fit a host: it says which hosts it has. */
    public static String describeHosts(X509Certificate certificate) {
        var hosts = hosts(certificate);
        return hosts.isEmpty() ? "has no subject alternative name and is valid for no host" : "is valid for " + hosts;
    }

    /** Returns "expired at ..." or "is not valid before ...", or null if the certificate is valid now. */
    public static @Nullable String validityProblem(X509Certificate certificate) {
        var now = Instant.now();
        var from = certificate.getNotBefore().toInstant();
        var until = certificate.getNotAfter().toInstant();
        if (now.isBefore(from)) {
            return "is not valid before " + from;
        }
        return now.isAfter(until) ? "expired at " + until : null;
    }

    /** Returns why a chain was refused, or null if the failure has another cause. The text may quote a subject. */
    public static @Nullable String refusal(Throwable failure) {
        String refusal = null;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathValidatorException invalid && invalid.getIndex() > 0) {
                // The JDK's text is the same as for the certificate itself, which the administrator would find valid.
                var authority = (X509Certificate)
                        invalid.getCertPath().getCertificates().get(invalid.getIndex());
                var problem = validityProblem(authority);
                if (problem != null) {
                    return "the intermediate CA " + authority.getSubjectX500Principal() + " " + problem;
                }
            }
            refusal = switch (cause) {
                case CertificateExpiredException expired -> "the certificate has expired: " + cause.getMessage();
                case CertificateNotYetValidException early -> "the certificate is not valid yet: " + cause.getMessage();
                case CertPathBuilderException untrusted -> "no trusted CA has issued the certificate";
                case CertificateException other -> cause.getMessage();
                case CertPathValidatorException other -> cause.getMessage();
                default -> refusal;
            };
        }
        return refusal;
    }

    /** Returns whether the certificate verifies a signature of the key. */
    static boolean hasKey(X509Certificate certificate, PrivateKey key) throws GeneralSecurityException {
        if (key instanceof RSAKey own && certificate.getPublicKey() instanceof RSAKey certified) {
            return own.getModulus().equals(certified.getModulus());
        }
        var signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "DSA" -> "SHA256withDSA";
                    default -> key.getAlgorithm();
                });
        byte[] message = certificate.getSignature();
        signature.initSign(key);
        signature.update(message);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(message);
        return signature.verify(signed);
    }

    private static List<String> names(X509Certificate certificate, int type) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> name.getFirst().equals(type))
                            .map(name -> (String) name.get(1))
                            .toList();
        } catch (CertificateParsingException damaged) {
            return List.of();
        }
    }

    private static String normalize(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }

    private static @Nullable InetAddress parseAddress(String host) {
        if (host.isEmpty() || (!Character.isDigit(host.charAt(0)) && !host.contains(":"))) {
            return null; // The operator checks names in every plan, and an exception is slow.
        }
        try {
            return InetAddress.ofLiteral(host);
        } catch (IllegalArgumentException notAnAddress) {
            return null;
        }
    }
}
