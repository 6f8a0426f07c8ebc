package dev.quorate.operator.client;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfig;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.impl.BaseClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Wraps a Kubernetes client so that each call has a deadline and, with leader election, writes are sent only while this
 * operator holds the Lease. The operator makes all its calls to the API server through such a client.
 */
public final class ApiGuard implements GuardedHttpClient.Guard {
    /** Exceeds all attempts at the library's default timeout of 10 seconds, and the 34 seconds that admission may take. */
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(35);

    /** The library's default of 10 would go on long after the deadline. A failed reconciliation is retried anyway. */
    private static final int MAX_RETRIES = 2;

    private static final Pattern NO_CREATION =
            Pattern.compile("/namespaces/[^/]+/(events|[^/]+/[^/]+/(eviction|status))$");

    private final KubernetesSerialization serialization;
    private final Optional<LeaseFence> fence;
    private final BiConsumer<HttpRequest, HttpResponse<?>> observer;
    private final Duration callDeadline;

    private ApiGuard(
            KubernetesSerialization serialization,
            Optional<LeaseFence> fence,
            BiConsumer<HttpRequest, HttpResponse<?>> observer,
            Duration callDeadline) {
        this.observer = observer;
        this.serialization = serialization;
        this.fence = fence;
        this.callDeadline = callDeadline;
    }

    /**
     * Returns a client whose calls have deadlines. It shares the connections of the given client, and closes with it.
     *
     * @param fence learns of each renewal of the Lease and must allow each change; empty without leader election
     */
    public static KubernetesClient guard(KubernetesClient client, Optional<LeaseFence> fence) {
        return guard(client, fence, (request, response) -> {}, ConcurrentHashMap.newKeySet());
    }

    /**
     * Like {@link #guard(KubernetesClient, Optional)}, and shows each response to the observer.
     *
     * @param informers is kept equal to the client's informers that have their first list and still run; thread-safe
     */
    public static KubernetesClient guard(
            KubernetesClient client,
            Optional<LeaseFence> fence,
            BiConsumer<HttpRequest, HttpResponse<?>> observer,
            Set<SharedIndexInformer<?>> informers) {
        return guard(client, fence, observer, informers, CALL_DEADLINE);
    }

    static KubernetesClient guard(
            KubernetesClient client,
            Optional<LeaseFence> fence,
            BiConsumer<HttpRequest, HttpResponse<?>> observer,
            Set<SharedIndexInformer<?>> informers,
            Duration callDeadline) {
        RequestConfig requests = client.getConfiguration().getRequestConfig();
        HttpClient.DerivedClientBuilder http = client.getHttpClient()
                .newBuilder()
                .tag(new RequestConfigBuilder(requests)
                        .withRequestRetryBackoffLimit(Math.min(requests.getRequestRetryBackoffLimit(), MAX_RETRIES))
                        .build());
        if (fence.isPresent()) {
            http = http.addOrReplaceInterceptor("lease", new LeaseInterceptor(fence.get()));
        }
        BaseClient base = client.adapt(BaseClient.class);
        var guard = new ApiGuard(client.getKubernetesSerialization(), fence, observer, callDeadline);
        var guarded = new InformerTrackingClient(new GuardedHttpClient(http.build(), guard), base, informers);
        base.addToCloseable(guarded);
        return guarded;
    }

    /**
     * Checks the fence of a client before a change that bypasses the API server, such as a command to a member.
     *
     * @throws io.fabric8.kubernetes.client.KubernetesClientException if the operator does not hold the Lease
     */
    public static void requireLease(KubernetesClient client, String change) {
        if (!mayAct(client)) {
            throw new LeaseNotHeldException(change);
        }
    }

    /** Returns whether the operator of this client holds the Lease, or runs without one. */
    public static boolean mayAct(KubernetesClient client) {
        return !(client.getHttpClient() instanceof GuardedHttpClient http)
                || http.guard().mayAct();
    }

    /**
     * Other changes keep the library's short timeout, so that none is applied long after its preconditions were checked.
     * An Event is not worth the wait.
     */
    @Override
    public boolean isCreation(HttpRequest request) {
        boolean applies = Objects.toString(((StandardHttpRequest) request).getContentType(), "")
                .startsWith(PatchType.SERVER_SIDE_APPLY.getContentType());
        return (request.method().equals("POST") || applies)
                && !LeaseInterceptor.isLease(request)
                && !NO_CREATION.matcher(request.uri().getPath()).find();
    }

    @Override
    public Duration deadline(HttpRequest request) {
        return LeaseInterceptor.isLease(request)
                ? fence.map(LeaseFence::times).orElse(LeaseTimes.DEFAULT).callDeadline()
                : callDeadline;
    }

    /** The election writes the Lease only to acquire or renew it, and the framework reports neither renew time. */
    @Override
    public void onResponse(HttpRequest request, HttpResponse<?> response) {
        observer.accept(request, response);
        if (fence.isPresent()
                && LeaseInterceptor.isLease(request)
                && !request.method().equals("GET")
                && response.isSuccessful()
                && response.body() instanceof byte[] body) {
            Lease lease = serialization.unmarshal(new ByteArrayInputStream(body), Lease.class);
            fence.get().onRenewed(lease.getSpec().getRenewTime().toInstant());
        }
    }

    @Override
    public boolean mayAct() {
        return fence.map(LeaseFence::isOpen).orElse(true);
    }
}
