package dev.quorate.operator.client;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.http.WebSocket;
import java.io.UncheckedIOException;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Wraps the fabric8 HTTP client to give each call a deadline that includes its retries and the body of its response.
 * The timeout of fabric8 itself ends when the response headers arrive. Watches are streams, and have no deadline.
 */
record GuardedHttpClient(HttpClient delegate, Guard guard) implements HttpClient {
    /** The policy for the calls of one operator. */
    interface Guard {
        Duration deadline(HttpRequest request);

        /** Returns whether the request may create an object, and so waits for admission. */
        boolean isCreation(HttpRequest request);

        /** Runs before the caller sees the response. */
        void onResponse(HttpRequest request, HttpResponse<?> response);

        /** Returns whether the operator may change anything now. */
        boolean mayAct();
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, Class<T> type) {
        Duration deadline = guard.deadline(request);
        boolean isCreation = guard.isCreation(request);
        var result = (isCreation ? sendCreation(request, type, deadline) : delegate.sendAsync(request, type))
                .orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException ? timeout(request, deadline) : failure))
                .thenApply(response -> {
                    guard.onResponse(request, response);
                    return response;
                });
        if (isCreation) {
            ReconcileThreads.onCreationSent(result);
        }
        return result;
    }

    /** Lets a single attempt take the whole time. None begins later, when the caller has given up. */
    private <T> CompletableFuture<HttpResponse<T>> sendCreation(HttpRequest request, Class<T> type, Duration deadline) {
        long endNs = System.nanoTime() + deadline.toNanos();
        var untilDeadline = new Interceptor() {
            @Override
            public void before(BasicBuilder builder, HttpRequest attempt, RequestTags tags) {
                if (System.nanoTime() - endNs >= 0) {
                    throw new UncheckedIOException(timeout(request, deadline));
                }
            }
        };
        HttpRequest patient = ((StandardHttpRequest) request)
                .newBuilder()
                .timeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
                .build();
        return delegate.newBuilder()
                .addOrReplaceInterceptor("deadline", untilDeadline)
                .build()
                .sendAsync(patient, type);
    }

    private static HttpTimeoutException timeout(HttpRequest request, Duration deadline) {
        return new HttpTimeoutException("The API server did not complete " + request.method() + " "
                + request.uri().getPath() + " within " + deadline.toMillis() + " ms");
    }

    @Override
    public CompletableFuture<HttpResponse<AsyncBody>> consumeBytes(
            HttpRequest request, AsyncBody.Consumer<List<ByteBuffer>> consumer) {
        return WatchStreams.DEFAULT.open(delegate, request, consumer);
    }

    @Override
    public WebSocket.Builder newWebSocketBuilder() {
        return delegate.newWebSocketBuilder();
    }

    @Override
    public HttpRequest.Builder newHttpRequestBuilder() {
        return delegate.newHttpRequestBuilder();
    }

    @Override
    public DerivedClientBuilder newBuilder() {
        return new GuardedBuilder(delegate.newBuilder(), guard);
    }

    @Override
    public boolean isClosed() {
        return delegate.isClosed();
    }

    @Override
    public void close() {
        delegate.close();
    }

    /** Keeps the guard on derived clients, such as one without retries. */
    private record GuardedBuilder(DerivedClientBuilder delegate, Guard guard) implements DerivedClientBuilder {
        @Override
        public HttpClient build() {
            return new GuardedHttpClient(delegate.build(), guard);
        }

        @Override
        public DerivedClientBuilder addOrReplaceInterceptor(String name, Interceptor interceptor) {
            return new GuardedBuilder(delegate.addOrReplaceInterceptor(name, interceptor), guard);
        }

        @Override
        public DerivedClientBuilder authenticatorNone() {
            return new GuardedBuilder(delegate.authenticatorNone(), guard);
        }

        @Override
        public DerivedClientBuilder tag(Object value) {
            return new GuardedBuilder(delegate.tag(value), guard);
        }
    }
}
