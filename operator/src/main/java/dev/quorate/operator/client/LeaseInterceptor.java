package dev.quorate.operator.client;

import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;

/**
 * Fails a write request to the API server unless the {@link LeaseFence} shows that this operator holds the Lease. Reads
 * always pass, and leader election requests pass until the Lease is lost. The check runs before each attempt, so that
 * the client's own retries stop too.
 */
record LeaseInterceptor(LeaseFence fence) implements Interceptor {
    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        if (!isAllowed(request)) {
            throw new LeaseNotHeldException(
                    request.method() + " " + request.uri().getPath());
        }
    }

    private boolean isAllowed(HttpRequest request) {
        if (request.method().equals("GET")) {
            return true; // A standby operator keeps its caches current.
        }
        // An operator that will never act again must not keep the Lease from the others.
        return isElection(request) ? !fence.isClosed() : fence.isOpen();
    }

    /** The framework reviews its permissions before it joins the election. */
    private static boolean isElection(HttpRequest request) {
        return isLease(request) || request.uri().getPath().endsWith("/authorization.k8s.io/v1/selfsubjectrulesreviews");
    }

    static boolean isLease(HttpRequest request) {
        return request.uri().getPath().contains("/apis/coordination.k8s.io/");
    }
}
