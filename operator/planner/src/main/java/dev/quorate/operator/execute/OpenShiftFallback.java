package dev.quorate.operator.execute;

import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.pod.SecurityContexts;
import dev.quorate.operator.observe.ObservedStateMapper;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Retries the creation of a Pod that OpenShift's security context constraints reject, this time without the default
 * user and group ids. They are outside the namespace's range, and OpenShift assigns missing ids itself.
 */
final class OpenShiftFallback {
    private static final String REFUSAL = "security context constraint";

    private OpenShiftFallback() {}

    /** Sends the object, and sends it once more without the default ids if OpenShift refuses it. */
    static <T> T send(HasMetadata object, Function<HasMetadata, T> call) {
        try {
            return call.apply(object);
        } catch (KubernetesClientException e) {
            if (object instanceof Pod pod && isRefusal(e)) {
                return call.apply(withoutDefaults(pod).orElseThrow(() -> e));
            }
            throw e;
        }
    }

    /** Whether the security context constraints have refused a Pod. */
    static boolean isRefusal(KubernetesClientException e) {
        return ClusterApi.isRefusal(e) && Objects.toString(e.getMessage(), "").contains(REFUSAL);
    }

    private static Optional<Pod> withoutDefaults(Pod pod) {
        return PodInputs.parse(ObservedStateMapper.annotation(pod, Labels.INPUTS))
                .map(inputs -> SecurityContexts.withoutDefaultIds(inputs.podTemplate()))
                .filter(own -> !own.equals(pod.getSpec().getSecurityContext()))
                .map(own -> new PodBuilder(pod)
                        .editSpec()
                        .withSecurityContext(own)
                        .endSpec()
                        .build());
    }
}
