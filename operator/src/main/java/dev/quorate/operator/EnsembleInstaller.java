package dev.quorate.operator;

import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Set;

/**
 * The main class of the Helm hook that creates or updates the Ensemble defined in the chart's values. It uses
 * server-side apply, and retries for a minute while the new CRD or role is not in effect yet.
 */
public final class EnsembleInstaller {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** The API server needs a moment to serve a new CRD and to honor a new role. */
    private static final Set<Integer> RETRIED_CODES =
            Set.of(HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_FORBIDDEN);

    private EnsembleInstaller() {}

    /** Takes the Ensemble as JSON. */
    public static void main(String[] args) throws InterruptedException {
        LogSettings.DEFAULT.apply();
        try (var client = new KubernetesClientBuilder().build()) {
            apply(client, args[0]);
        } catch (KubernetesClientException e) {
            System.out.println("Cannot apply the Ensemble: " + e.getMessage());
            System.exit(1);
        }
        System.exit(0);
    }

    /** Sends the fields as given. The typed model would drop misspelled ones and claim all defaults. */
    private static void apply(KubernetesClient client, String json) throws InterruptedException {
        var ensemble = client.getKubernetesSerialization().unmarshal(json, GenericKubernetesResource.class);
        var resource = client.genericKubernetesResources(ResourceDefinitionContext.fromResourceType(Ensemble.class))
                .inNamespace(ensemble.getMetadata().getNamespace())
                .resource(ensemble);
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                resource.fieldManager("helm").forceConflicts().serverSideApply();
                return;
            } catch (KubernetesClientException e) {
                if (!RETRIED_CODES.contains(e.getCode()) || System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
                Thread.sleep(RETRY_INTERVAL);
            }
        }
    }
}
