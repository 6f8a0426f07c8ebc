package dev.quorate.operator.client;

import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientImpl;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Gives one Kubernetes client the JDK's HTTP client with a {@link PingingListener} on each WebSocket. fabric8 sends no
 * pings with that client, and exposes neither it nor its WebSockets, so this class wraps the JDK's builders.
 */
public final class PingingHttpClientFactory extends JdkHttpClientFactory {
    /** client-go waits as long for a pong. A dead connection is noticed within two periods. */
    private static final Duration PING_PERIOD = Duration.ofSeconds(15);

    private final Duration pingPeriod;
    private volatile @Nullable HttpClient built;

    public PingingHttpClientFactory() {
        this(PING_PERIOD);
    }

    PingingHttpClientFactory(Duration pingPeriod) {
        this.pingPeriod = pingPeriod;
    }

    @Override
    protected HttpClient.Builder createNewHttpClientBuilder() {
        HttpClient.Builder builder = super.createNewHttpClientBuilder();
        InvocationHandler wrapping = (proxy, method, arguments) -> {
            try {
                if (method.invoke(builder, arguments) instanceof HttpClient client) {
                    built = client;
                    return new PingingClient(client, pingPeriod);
                }
                return proxy;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (HttpClient.Builder) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {HttpClient.Builder.class}, wrapping);
    }

    /** fabric8 shuts down only the executor. Open connections would keep the selector thread and all caches alive. */
    @Override
    protected void closeHttpClient(JdkHttpClientImpl client) {
        Optional.ofNullable(built).ifPresent(HttpClient::shutdownNow);
        super.closeHttpClient(client);
    }

    private record PingingBuilder(WebSocket.Builder delegate, Duration pingPeriod) implements WebSocket.Builder {
        @Override
        public CompletableFuture<WebSocket> buildAsync(URI uri, WebSocket.Listener listener) {
            return delegate.buildAsync(uri, new PingingListener(listener, uri.getPath(), pingPeriod));
        }

        @Override
        public WebSocket.Builder header(String name, String value) {
            delegate.header(name, value);
            return this;
        }

        @Override
        public WebSocket.Builder connectTimeout(Duration timeout) {
            delegate.connectTimeout(timeout);
            return this;
        }

        @Override
        public WebSocket.Builder subprotocols(String mostPreferred, String... lesserPreferred) {
            delegate.subprotocols(mostPreferred, lesserPreferred);
            return this;
        }
    }

    private static final class PingingClient extends HttpClient {
        private final HttpClient delegate;
        private final Duration pingPeriod;

        PingingClient(HttpClient delegate, Duration pingPeriod) {
            this.delegate = delegate;
            this.pingPeriod = pingPeriod;
        }

        @Override
        public WebSocket.Builder newWebSocketBuilder() {
            return new PingingBuilder(delegate.newWebSocketBuilder(), pingPeriod);
        }

        @Override
        public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> body)
                throws IOException, InterruptedException {
            return delegate.send(request, body);
        }

        @Override
        public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, BodyHandler<T> body) {
            return delegate.sendAsync(request, body);
        }

        @Override
        public <T> CompletableFuture<HttpResponse<T>> sendAsync(
                HttpRequest request, BodyHandler<T> body, PushPromiseHandler<T> pushes) {
            return delegate.sendAsync(request, body, pushes);
        }

        @Override
        public Optional<CookieHandler> cookieHandler() {
            return delegate.cookieHandler();
        }

        @Override
        public Optional<Duration> connectTimeout() {
            return delegate.connectTimeout();
        }

        @Override
        public Redirect followRedirects() {
            return delegate.followRedirects();
        }

        @Override
        public Optional<ProxySelector> proxy() {
            return delegate.proxy();
        }

        @Override
        public SSLContext sslContext() {
            return delegate.sslContext();
        }

        @Override
        public SSLParameters sslParameters() {
            return delegate.sslParameters();
        }

        @Override
        public Optional<Authenticator> authenticator() {
            return delegate.authenticator();
        }

        @Override
        public Version version() {
            return delegate.version();
        }

        @Override
        public Optional<Executor> executor() {
            return delegate.executor();
        }
    }
}
