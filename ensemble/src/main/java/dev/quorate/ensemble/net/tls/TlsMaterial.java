package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.admin.tls.KeyStores;
import dev.quorate.ensemble.logging.LogText;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The keys, CAs and revocation lists that are in use, and the {@link SSLContext} built from them. Immutable. */
public final class TlsMaterial {
    private final Parts parts;
    /** Not empty. A key store may have one chain for each key algorithm. */
    private final List<List<X509Certificate>> chains;

    private final List<X509Certificate> trusted;
    private final SSLContext context;

    /** @param keptAuthorities are trusted although their file no longer has them */
    record Parts(
            TlsPart<KeyStore.PrivateKeyEntry> keyPair,
            TlsPart<X509Certificate> authorities,
            List<X509Certificate> keptAuthorities,
            TlsPart<X509CRL> revocations) {}

    TlsMaterial(TlsFiles files, Parts parts) throws TlsFileException {
        this.parts = parts;
        chains = parts.keyPair().items().stream()
                .map(key -> Arrays.stream(key.getCertificateChain())
                        .map(X509Certificate.class::cast)
                        .toList())
                .toList();
        trusted = Stream.concat(parts.authorities().items().stream(), parts.keptAuthorities().stream())
                .toList();
        try {
            context = newContext(parts.keyPair().items(), trusted);
        } catch (GeneralSecurityException | RuntimeException unusable) {
            throw files.keyPair().failure(unusable);
        }
    }

    public static TlsMaterial load(TlsFiles files) throws TlsFileException {
        var contents = files.read();
        return new TlsMaterial(
                files,
                new Parts(
                        files.keyPair().parse(contents),
                        files.authorities().parse(contents),
                        List.of(),
                        files.revocations().parse(contents)));
    }

    Parts parts() {
        return parts;
    }

    /** Returns the member's certificate. */
    public X509Certificate certificate() {
        return chains.getFirst().getFirst();
    }

    /** Returns the member's certificates, followed by their issuers as far as the files contain them. */
    public List<X509Certificate> ownAndIssuers() {
        var found =
                new ArrayList<>(chains.stream().flatMap(List::stream).distinct().toList());
        for (int i = 0; i < found.size(); i++) {
            for (var authority : trusted) {
                if (!found.contains(authority) && isIssuer(authority, found.get(i))) {
                    found.add(authority);
                }
            }
        }
        return found;
    }

    public List<X509Certificate> trusted() {
        return trusted;
    }

    /** Returns why the member's certificate is not valid now, or null if it is. */
    public @Nullable String validityProblem() {
        var problem = Certificates.validityProblem(certificate());
        return problem == null ? null : "the certificate " + problem;
    }

    /**
     * Describes the CAs that are not valid now: those of the member's own chain, and the trusted ones if none is valid.
     * The files stay usable, because the other side may know another path to a root.
     */
    public List<String> authorityProblems() {
        boolean trustsValid = trusted.stream().anyMatch(each -> Certificates.validityProblem(each) == null);
        var problems = new ArrayList<String>();
        var own = ownAndIssuers();
        for (var authority : Stream.concat(own.stream(), trustsValid ? Stream.empty() : trusted.stream())
                .distinct()
                .toList()) {
            var problem = Certificates.validityProblem(authority);
            if (problem != null && !authority.equals(certificate())) {
                problems.add("the certificate "
                        + LogText.quote(authority.getSubjectX500Principal().getName())
                        + (own.contains(authority) ? " in this member's chain " : " among the trusted CAs ") + problem
                        + ": replace it");
            }
        }
        return problems;
    }

    boolean isRevoked(X509Certificate certificate) {
        return parts.revocations().items().stream().anyMatch(list -> list.isRevoked(certificate));
    }

    SSLContext context() {
        return context;
    }

    /** The name alone does not tell, because a rotated CA may keep its name. */
    private static boolean isIssuer(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException signedWithAnotherKey) {
            return false;
        }
    }

    /** Each context has its own session cache, so no session is resumed under CAs that were removed since. */
    private static SSLContext newContext(List<KeyStore.PrivateKeyEntry> keys, List<X509Certificate> trusted)
            throws GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(KeyStores.keyManagers(keys), new TrustManager[] {KeyStores.trustManager(trusted)}, null);
        return context;
    }
}
