package dev.quorate.operator.act;

import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.plan.objects.DefaultPolicy;
import dev.quorate.operator.plan.state.ObservedState;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Asks the API server whether the default NetworkPolicy can be added or removed. It changes nothing. */
public record PolicyChecks(KubernetesClient client) {
    /** Returns the defaults that a new ensemble can have here. */
    public Defaults chooseDefaults(ObservedState observed) {
        return otherPolicies(observed)
                .flatMap(others -> others.isEmpty()
                        ? unlessRefused(() -> tryPolicy(observed))
                        : Optional.of(Defaults.OTHER_POLICY))
                .orElse(Defaults.POLICY_REFUSED);
    }

    /** A dry run meets the Role, quotas and admission policies. */
    private Defaults tryPolicy(ObservedState observed) {
        client.resource(DefaultPolicy.policy(observed))
                .patch(new PatchContext.Builder()
                        .withPatchType(PatchType.SERVER_SIDE_APPLY)
                        .withFieldManager(Actuator.FIELD_MANAGER)
                        .withForce(true)
                        .withDryRun(List.of("All"))
                        .build());
        return Defaults.ALL;
    }

    /** Returns the other policies that select the members, or empty if the operator may not list them. */
    public Optional<List<NetworkPolicy>> otherPolicies(ObservedState observed) {
        return unlessRefused(() -> DefaultPolicy.others(
                observed,
                client.resources(NetworkPolicy.class)
                        .inNamespace(observed.names().namespace())
                        .list()
                        .getItems()));
    }

    /** Any other failure repeats the reconciliation, so that a brief outage does not decide for good. */
    private static <T> Optional<T> unlessRefused(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (KubernetesClientException e) {
            if (!ClusterApi.isRefusal(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
