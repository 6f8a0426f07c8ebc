package dev.quorate.cli.kube;

import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.URLUtils;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds out from its Lease whether the operator that wrote an Ensemble's status is still active. */
public final class OperatorLease {
    private static final Pattern NAME = Pattern.compile("([a-z0-9][-a-z0-9]*)/([a-z0-9][-a-z0-9.]*)");
    private static final long TIMEOUT_SECONDS = 5;

    /** A replica that shuts down shortens the Lease to a second. Its successor gets this long. */
    private static final long TAKEOVER_SECONDS = 15;

    private OperatorLease() {}

    /** Returns a sentence that says so if no operator is active. Returns null if one is, or if the user may not tell. */
    public static @Nullable String absence(KubernetesClient client, Ensemble ensemble) {
        String lease =
                ensemble.getStatus() == null ? null : ensemble.getStatus().operatorLease();
        var name = NAME.matcher(Objects.requireNonNullElse(lease, ""));
        if (!name.matches()) {
            return null;
        }
        String url = URLUtils.join(
                client.getMasterUrl().toString(),
                "apis/coordination.k8s.io/v1/namespaces",
                name.group(1),
                "leases",
                name.group(2));
        try {
            // A typed call would hide the Date header. This machine's clock may differ from the cluster's.
            HttpResponse<String> response = client.getHttpClient()
                    .sendAsync(
                            client.getHttpClient()
                                    .newHttpRequestBuilder()
                                    .uri(url)
                                    .build(),
                            String.class)
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            if (response.code() == HttpURLConnection.HTTP_NOT_FOUND) {
                return "No operator is active: its Lease " + lease + " is gone";
            }
            if (!response.isSuccessful()) {
                return null;
            }
            LeaseSpec spec = client.getKubernetesSerialization()
                    .unmarshal(response.body(), Lease.class)
                    .getSpec();
            return spec != null && spec.getRenewTime() != null && isExpired(spec, response.header("Date"))
                    ? "No operator has been active since "
                            + spec.getRenewTime().toInstant().truncatedTo(ChronoUnit.SECONDS) + ", when Lease "
                            + lease + " was last renewed"
                    : null;
        } catch (CompletionException | KubernetesClientException | DateTimeParseException unknown) {
            return null;
        }
    }

    private static boolean isExpired(LeaseSpec spec, @Nullable String date) {
        Instant now = date == null
                ? Instant.now()
                : ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
                        .toInstant();
        long seconds = Objects.requireNonNullElse(spec.getLeaseDurationSeconds(), 0) + TAKEOVER_SECONDS;
        return spec.getRenewTime().toInstant().plusSeconds(seconds).isBefore(now);
    }
}
