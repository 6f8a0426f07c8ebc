package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.tls.KeyStores;
import dev.quorate.admin.tls.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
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
        trusted = trust == null ? List.of() : parse(trust, () -> authorities(trust, contents));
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
        var own = chains.stream().flatMap(List::stream).toList();
        var roots = trusted.stream().filter(authority -> own.stream().anyMatch(each -> isIssuer(authority, each)));
        return Stream.concat(own.stream(), roots).distinct().toList();
    }

    public List<X509Certificate> trusted() {
        return trusted;
    }

    /** Returns why the member's certificate is not valid now, or null if it is. */
    public @Nullable String validityProblem() {
        var now = Instant.now();
        var from = certificate().getNotBefore().toInstant();
        var until = certificate().getNotAfter().toInstant();
        if (now.isBefore(from)) {
            return "the certificate is not valid before " + from;
        }
        return now.isAfter(until) ? "the certificate expired at " + until : null;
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
            throws GeneralSecurityException {
        byte[] bytes = contents.of(files.key().file());
        char[] password = contents.password(files.key());
        var certificateFile = files.certificate();
        if (certificateFile != null || Pem.isPem(bytes)) {
            return List.of(
                    Pem.keyEntry(certificateFile == null ? bytes : contents.of(certificateFile), bytes, password));
        }
        var store = openStore(bytes, password);
        var keys = new ArrayList<KeyStore.PrivateKeyEntry>();
        for (var alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                keys.add((KeyStore.PrivateKeyEntry) store.getEntry(alias, new KeyStore.PasswordProtection(password)));
            }
        }
        if (keys.isEmpty()) {
            throw new KeyException("the key store has no private key");
        }
        return keys;
    }

    private static List<X509Certificate> authorities(TlsFiles.Store trust, TlsFiles.Contents contents)
            throws GeneralSecurityException {
        byte[] bytes = contents.of(trust.file());
        if (Pem.isPem(bytes)) {
            return Pem.certificates(bytes);
        }
        char[] password = contents.password(trust);
        var store = openStore(bytes, password.length == 0 ? null : password);
        var authorities = new ArrayList<X509Certificate>();
        for (var alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                authorities.add(certificate);
            }
        }
        if (authorities.isEmpty()) {
            throw new CertificateException("the trust store has no certificate, or it needs a password");
        }
        return List.copyOf(authorities);
    }

    /** The JDK's PKCS12 store also reads JKS. */
    private static KeyStore openStore(byte[] bytes, char @Nullable [] password) throws GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        try {
            store.load(new ByteArrayInputStream(bytes), password);
            return store;
        } catch (IOException unreadable) {
            throw new GeneralSecurityException(
                    unreadable.getCause() instanceof UnrecoverableKeyException
                            ? "the password is wrong"
                            : "it is damaged, or is not in PEM, PKCS12 or JKS format",
                    unreadable);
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
