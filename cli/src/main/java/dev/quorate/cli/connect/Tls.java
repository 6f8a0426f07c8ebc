package dev.quorate.cli.connect;

import dev.quorate.admin.tls.AdminTls;
import dev.quorate.admin.tls.KeyStores;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The certificates for a TLS connection.
 *
 * @param authorities the CAs to trust; if there are none, those of the JDK are trusted
 * @param identity the client's key and certificate, or null
 * @param serverName the name to expect in the members' certificates behind a forwarded port; null for the host
 */
public record Tls(
        List<X509Certificate> authorities,
        KeyStore.@Nullable PrivateKeyEntry identity,
        @Nullable String serverName) {

    SSLContext adminContext() {
        try {
            return AdminTls.context(authorities.isEmpty() ? jdkAuthorities() : authorities, serverName, identity);
        } catch (GeneralSecurityException e) {
            throw new CliException(ExitCode.USAGE, "Cannot set up TLS: " + CliException.describe(e), e);
        }
    }

    /** Returns a context that checks only the chain, unless its user asks the JDK to check the host. */
    SSLContext clientContext() throws GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(
                identity == null ? null : KeyStores.keyManagers(List.of(identity)),
                authorities.isEmpty() ? null : new TrustManager[] {KeyStores.trustManager(authorities)},
                null);
        return context;
    }

    private static List<X509Certificate> jdkAuthorities() throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    }
}
