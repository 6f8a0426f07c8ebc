package dev.quorate.admin.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates the TLS context with which an {@code AdminClient} calls members over HTTPS, and the plugin the API server. */
public final class AdminTls {
    private AdminTls() {}

    /**
     * @param authorities the only CAs that are trusted
     * @param serverName the host for which a member's certificate must be valid, for a caller that connects to an IP
     *     address; null for the host of the request
     * @param clientCertificate for members with {@code admin.needClientAuth}; null for none
     */
    public static SSLContext context(
            List<X509Certificate> authorities,
            @Nullable String serverName,
            KeyStore.@Nullable PrivateKeyEntry clientCertificate)
            throws GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(
                clientCertificate == null ? null : KeyStores.keyManagers(List.of(clientCertificate)),
                new TrustManager[] {new MemberTrust(KeyStores.trustManager(authorities), serverName)},
                null);
        return context;
    }

    /** Replaces the JDK's check of the host, which knows only the request's host and accepts a common name. */
    private static final class MemberTrust extends X509ExtendedTrustManager {
        private final X509TrustManager chains;
        private final @Nullable String serverName;

        MemberTrust(X509TrustManager chains, @Nullable String serverName) {
            this.chains = chains;
            this.serverName = serverName;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check(chain, authType, engine.getPeerHost());
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain, authType, ((SSLSocket) socket).getHandshakeSession().getPeerHost());
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain, authType, null);
        }

        private void check(X509Certificate[] chain, String authType, @Nullable String requestHost)
                throws CertificateException {
            chains.checkServerTrusted(chain, authType);
            var host = serverName == null ? requestHost : serverName;
            if (host == null || !Certificates.isValidFor(chain[0], host)) {
                throw new CertificateException(
                        "The server's certificate " + Certificates.describeHosts(chain[0]) + ", not for " + host);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("This context is only for clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return chains.getAcceptedIssuers();
        }
    }
}
