package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.function.Function;

/** How the operator's writers call the API server. */
final class ApiCalls {
    private ApiCalls() {}

    /**
     * Makes a call without retries. The client would otherwise treat a refusal such as 429 as overload and retry it.
     */
    static <T> T noRetries(KubernetesClient client, Function<KubernetesClient, T> call) {
        var noRetries = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0)
                .build();
        return client.adapt(NamespacedKubernetesClient.class)
                .withRequestConfig(noRetries)
                .call(call::apply);
    }

    static ObjectNode metadata(ObjectNode patch) {
        return patch.withObjectProperty("metadata");
    }

    static PatchContext merge(String manager) {
        return new PatchContext.Builder()
                .withPatchType(PatchType.JSON_MERGE)
                .withFieldManager(manager)
                .build();
    }
}
