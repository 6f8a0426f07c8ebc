package dev.quorate.cli.kube;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Creates Kubernetes clients that limit the wait for a response's body. The library's timeout ends at the headers. */
public final class KubernetesClients {
    /** By default, the API server itself ends a request after this time. */
    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(60);

    private KubernetesClients() {}

    public static KubernetesClient create(Config config) {
        return create(config, BODY_TIMEOUT);
    }

    static KubernetesClient create(Config config, Duration bodyTimeout) {
        return create(config, new JdkHttpClientFactory(), Map.of(), bodyTimeout);
    }

    /** @param interceptors replace the library's of the same names */
    static KubernetesClient create(Config config, HttpClient.Factory factory, Map<String, Interceptor> interceptors) {
        return create(config, factory, interceptors, BODY_TIMEOUT);
    }

    private static KubernetesClient create(
            Config config, HttpClient.Factory factory, Map<String, Interceptor> interceptors, Duration bodyTimeout) {
        return new KubernetesClientBuilder()
                .withConfig(config)
                .withHttpClientFactory(factory)
                .withHttpClientBuilderConsumer(http -> {
                    interceptors.forEach(http::addOrReplaceInterceptor);
                    http.addOrReplaceInterceptor("body", new BodyTimeout(bodyTimeout));
                })
                .build();
    }

    private record BodyTimeout(Duration timeout) implements Interceptor {
        @Override
        public void after(
                HttpRequest request, HttpResponse<?> response, AsyncBody.Consumer<List<ByteBuffer>> consumer) {
            // A watch has no timeout, and its body has no end.
            if (request instanceof StandardHttpRequest call
                    && call.getTimeout() != null
                    && response.body() instanceof AsyncBody body) {
                var unused = body.done()
                        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(failure -> {
                            body.cancel();
                            return null;
                        });
            }
        }
    }
}
