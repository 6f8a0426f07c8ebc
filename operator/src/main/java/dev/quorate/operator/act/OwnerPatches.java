package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.List;

/** Gives orphaned objects the Ensemble as their owner, and leaves everything else as it is. */
final class OwnerPatches {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            Pod.class,
            Service.class,
            ServiceAccount.class,
            ConfigMap.class,
            Secret.class,
            PodDisruptionBudget.class,
            NetworkPolicy.class,
            Certificate.class);

    private final ApiCalls api;

    OwnerPatches(ApiCalls api) {
        this.api = api;
    }

    boolean adopt(Step.Adopt step, ResourceNames names, Owner owner) {
        // The objects may be orphans because this Ensemble is being deleted. They would then be deleted with it.
        api.liveEnsemble(names, owner);
        boolean changed = false;
        for (Step.Adopt.Orphan orphan : step.orphans()) {
            var resource = api.client()
                    .resources(type(orphan.kind()))
                    .inNamespace(names.namespace())
                    .withName(orphan.name());
            HasMetadata live = resource.get();
            if (live != null
                    && live.getMetadata().getUid().equals(orphan.uid())
                    && live.getMetadata().getOwnerReferences().isEmpty()) {
                ObjectNode patch = JSON.createObjectNode();
                ApiCalls.metadata(patch)
                        .put("resourceVersion", live.getMetadata().getResourceVersion())
                        .set("ownerReferences", JSON.valueToTree(List.of(owner.reference())));
                resource.patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch.toString());
                changed = true;
            }
        }
        if (!changed) {
            throw new StaleViewException("The objects have an owner now, or are gone");
        }
        return true;
    }

    private static Class<? extends HasMetadata> type(String kind) {
        return KINDS.stream()
                .filter(type -> HasMetadata.getKind(type).equals(kind))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("No rule adopts a " + kind));
    }
}
