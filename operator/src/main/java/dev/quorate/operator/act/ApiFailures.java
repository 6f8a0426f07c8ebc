package dev.quorate.operator.act;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.net.http.HttpTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Describes a failed call to the API server. Without a response, the library says only that an error has occurred. */
public final class ApiFailures {
    static final int TOO_MANY_REQUESTS = 429;

    private ApiFailures() {}

    /** @param what the purpose of the call, such as "a step" */
    public static String describe(KubernetesClientException e, String what) {
        String detail = e.getStatus() == null || e.getStatus().getMessage() == null
                ? Objects.requireNonNullElse(
                        causes(e).getLast().getMessage(), causes(e).getLast().toString())
                : e.getStatus().getMessage();
        if (isTimeout(e)) {
            return "The API server timed out on " + what + ": " + detail
                    + ". Check its load, and whether an admission webhook hangs";
        }
        if (e.getCode() == TOO_MANY_REQUESTS) {
            return "The API server is overloaded, and deferred " + what + ": " + detail;
        }
        return (e.getStatus() == null ? "The API server did not receive or answer " : "The API server refused ") + what
                + ": " + detail;
    }

    static boolean isTimeout(KubernetesClientException e) {
        return e.getCode() == HttpURLConnection.HTTP_GATEWAY_TIMEOUT
                || causes(e).stream()
                        .anyMatch(cause -> cause instanceof HttpTimeoutException || cause instanceof TimeoutException);
    }

    private static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    }
}
