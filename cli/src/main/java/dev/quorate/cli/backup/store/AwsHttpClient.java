package dev.quorate.cli.backup.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/** The AWS SDK's HTTP client, which sends each request by its {@link ProxyRoute}. */
final class AwsHttpClient implements SdkHttpClient {
    static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final SdkHttpClient direct;
    private final SdkHttpClient viaHttpProxy;
    private final SSLSocketFactory tls;

    /** The SDK creates this by its name, for the clients of STS and single sign-on, which take no other configuration. */
    public static final class Service implements SdkHttpService {
        @Override
        public SdkHttpClient.Builder<?> createHttpClientBuilder() {
            return builder(null);
        }
    }

    private static final class Factory implements SdkHttpClient.Builder<Factory> {
        private final TrustManager @Nullable [] trusted;

        Factory(TrustManager @Nullable [] trusted) {
            this.trusted = trusted;
        }

        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            return new AwsHttpClient(trusted, defaults);
        }
    }

    /** @param trusted null for the JDK's CAs */
    static SdkHttpClient.Builder<?> builder(TrustManager @Nullable [] trusted) {
        return new Factory(trusted);
    }

    static void useForCredentials() {
        System.setProperty(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), Service.class.getName());
    }

    private AwsHttpClient(TrustManager @Nullable [] trusted, AttributeMap defaults) {
        // By default, the JDK gives a proxy no password for a tunnel. It reads this before its first connection.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        var builder = UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(SOCKET_TIMEOUT);
        if (trusted != null) {
            builder.tlsTrustManagersProvider(() -> trusted);
        }
        direct = builder.proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false))
                .buildWithDefaults(defaults);
        viaHttpProxy = builder.proxyConfiguration(proxy -> proxy.nonProxyHosts(Set.of()))
                .buildWithDefaults(defaults);
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(null, trusted, null);
            tls = context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK offers no TLS", e);
        }
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        SdkHttpClient client = switch (ProxyRoute.select(
                request.httpRequest().getUri(), System.getenv(), System.getProperties())) {
            case ProxyRoute.Direct() -> direct;
            case ProxyRoute.HttpProxy() -> viaHttpProxy;
            case ProxyRoute.HttpsProxy(URI proxy) -> UrlConnectionHttpClient.create(server -> tunnel(server, proxy));
        };
        return new EarlyRefusalRetry(client, request);
    }

    private HttpsURLConnection tunnel(URI server, URI proxy) {
        var address = InetSocketAddress.createUnresolved(proxy.getHost(), proxy.getPort());
        try {
            var connection = (HttpsURLConnection) server.toURL().openConnection(new Proxy(Proxy.Type.HTTP, address));
            connection.setSSLSocketFactory(tls);
            connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
            connection.setReadTimeout((int) SOCKET_TIMEOUT.toMillis());
            if (proxy.getUserInfo() != null) {
                connection.setAuthenticator(login(proxy.getUserInfo()));
            }
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Authenticator login(String userInfo) {
        String[] parts = userInfo.split(":", 2);
        var login = new PasswordAuthentication(parts[0], (parts.length > 1 ? parts[1] : "").toCharArray());
        return new Authenticator() {
            // The JDK would try a wrong password 20 times, which can lock the account.
            private boolean asked;

            @Override
            protected @Nullable PasswordAuthentication getPasswordAuthentication() {
                boolean first = !asked;
                asked = true;
                return first && getRequestorType() == RequestorType.PROXY ? login : null;
            }
        };
    }

    @Override
    public void close() {
        direct.close();
        viaHttpProxy.close();
    }
}
