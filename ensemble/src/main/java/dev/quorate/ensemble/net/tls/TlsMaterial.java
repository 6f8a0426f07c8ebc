package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.admin.tls.KeyStores;
import dev.quorate.admin.tls.Pem;
import dev.quorate.admin.tls.StoreFiles;
import dev.quorate.ensemble.logging.LogText;
import java.io.IOException;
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

/**
 * The keys, CAs and revocation lists parsed from one version of the {@link TlsFiles}, and the {@link SSLContext} built
 * from them. Immutable.
 */
public final class TlsMaterial {
    private final TlsFiles.Contents source;
    /** Not empty. A key store may have one chain for each key algorithm. */
    private final List<List<X509Certificate>> chains;

    private final List<X509Certificate> trusted;
    private final List<X509CRL> revocationLists;
    private final SSLContext context;

    private interface Parser<T> {
        T parse() throws GeneralSecurityException, IOException;
    }

    TlsMaterial(TlsFiles files, TlsFiles.Contents contents) throws TlsFileException {
        source = contents;
        var certificateFile = files.certificate();
        var keyFiles = certificateFile == null ? files.key().toString() : certificateFile + " with " + files.key();
        var keys = parse(keyFiles, () -> keys(files, contents));
        chains = keys.stream()
                .map(key -> Arrays.stream(key.getCertificateChain())
                        .map(X509Certificate.class::cast)
                        .toList())
                .toList();
        var trust = files.trust();
        trusted = trust == null
                ? List.of()
                : parse(trust, () -> StoreFiles.authorities(contents.of(trust.file()), contents.password(trust)));
        var lists = files.revocationLists();
        revocationLists = lists == null ? List.of() : parse(lists, () -> Pem.revocationLists(contents.of(lists)));
        context = parse(keyFiles, () -> newContext(keys, trusted));
    }

    public static TlsMaterial load(TlsFiles files) throws TlsFileException {
        return new TlsMaterial(files, files.read());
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

    boolean isFrom(TlsFiles.Contents contents) {
        return source.equals(contents);
    }

    boolean isRevoked(X509Certificate certificate) {
        return revocationLists.stream().anyMatch(list -> list.isRevoked(certificate));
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

    private static <T> T parse(Object file, Parser<T> parser) throws TlsFileException {
        try {
            return parser.parse();
        } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
            // The JDK's parsers also throw unchecked exceptions for damaged input.
            var reason = String.valueOf(unusable.getMessage()).replaceAll("\\p{Cc}", " ");
            throw new TlsFileException(file + " cannot be used: " + reason, unusable);
        }
    }

    private static List<KeyStore.PrivateKeyEntry> keys(TlsFiles files, TlsFiles.Contents contents)
            throws GeneralSecurityException, IOException {
        byte[] bytes = contents.of(files.key().file());
        char[] password = contents.password(files.key());
        var certificateFile = files.certificate();
        return certificateFile == null
                ? StoreFiles.keys(bytes, password)
                : List.of(Pem.keyEntry(contents.of(certificateFile), bytes, password));
    }

    /** Each context has its own session cache, so no session is resumed under CAs that were removed since. */
    private static SSLContext newContext(List<KeyStore.PrivateKeyEntry> keys, List<X509Certificate> trusted)
            throws GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(KeyStores.keyManagers(keys), new TrustManager[] {KeyStores.trustManager(trusted)}, null);
        return context;
    }
}
