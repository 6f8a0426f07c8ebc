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
    /** Returns the state of a new ensemble with the defaults that it can have here. */
    public ObservedState chooseDefaults(ObservedState observed) {
        return otherPolicies(observed)
                .filter(others -> mayApply(observed))
                .map(others -> observed.with(others.isEmpty() ? Defaults.ALL : Defaults.OTHER_POLICY))
                .orElseGet(() -> observed.with(Defaults.POLICY_REFUSED));
    }

    /** A dry run meets the Role, quotas and admission policies. */
    public boolean mayApply(ObservedState observed) {
        return unlessRefused(() -> client.resource(DefaultPolicy.policy(observed))
                        .patch(new PatchContext.Builder()
                                .withPatchType(PatchType.SERVER_SIDE_APPLY)
                                .withFieldManager(Actuator.FIELD_MANAGER)
                                .withForce(true)
                                .withDryRun(List.of("All"))
                                .build()))
                .isPresent();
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
