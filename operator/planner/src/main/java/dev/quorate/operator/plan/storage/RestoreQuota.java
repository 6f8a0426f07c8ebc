package dev.quorate.operator.plan.storage;

import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Plurals;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that the namespace's ResourceQuotas admit all PVCs of a restored cluster, beside the old ones that stay. */
public final class RestoreQuota {
    private static final String COUNT = "persistentvolumeclaims";
    private static final String BYTES = "requests.storage";

    private RestoreQuota() {}

    /** Explains the first quota that is too small. Without a quorum there is none, because one member is better than none. */
    public static Optional<Explanation> shortage(ObservedState observed) {
        if (observed.pods().keySet().stream().noneMatch(id -> observed.serves(id) && !observed.isTerminating(id))) {
            return Optional.empty();
        }
        Map<String, BigDecimal> needed = needed(observed);
        return observed.objects().stream()
                .flatMap(object -> object instanceof ResourceQuota quota ? Stream.of(quota) : Stream.empty())
                // Scopes select Pods, or PVCs with attributes that ours lack.
                .filter(quota ->
                        quota.getSpec().getScopes().isEmpty() && quota.getSpec().getScopeSelector() == null)
                .flatMap(quota -> needed.entrySet().stream()
                        .filter(need -> exceeds(quota, need.getKey(), need.getValue()))
                        .map(need -> explain(observed, quota, need.getKey())))
                .findFirst();
    }

    /** Returns what the PVCs that do not exist yet will use, by the name of the quota's resource. */
    private static Map<String, BigDecimal> needed(ObservedState observed) {
        StorageSpec storage = observed.spec().storage();
        Optional<ObservedPvc> staged = RestoreStaging.pvc(observed);
        var needed = new TreeMap<String, BigDecimal>();
        add(needed, observed, storage.size(), storage.className(), staged);
        if (storage.log() != null) {
            Optional<ObservedPvc> log = observed.planningInputs().logPvcs().values().stream()
                    .filter(pvc -> pvc.staged() && !pvc.terminating())
                    .findFirst();
            add(needed, observed, storage.log().size(), storage.log().className(), log);
        }
        return needed;
    }

    /** @param first the first member's PVC of this kind, which shows the default StorageClass */
    private static void add(
            Map<String, BigDecimal> needed,
            ObservedState observed,
            String size,
            @Nullable String className,
            Optional<ObservedPvc> first) {
        var count =
                BigDecimal.valueOf(observed.spec().replicas() - first.stream().count());
        BigDecimal bytes = count.multiply(new Quantity(size).getNumericalAmount());
        String ofClass = first.map(pvc -> pvc.volume().className()).orElse(className) + ".storageclass.storage.k8s.io/";
        Stream.of(COUNT, "count/" + COUNT, ofClass + COUNT).forEach(name -> needed.merge(name, count, BigDecimal::add));
        Stream.of(BYTES, ofClass + BYTES).forEach(name -> needed.merge(name, bytes, BigDecimal::add));
    }

    private static boolean exceeds(ResourceQuota quota, String resource, BigDecimal needed) {
        Quantity hard = quota.getSpec().getHard().get(resource);
        return hard != null
                && needed.signum() > 0
                && used(quota, resource).getNumericalAmount().add(needed).compareTo(hard.getNumericalAmount()) > 0;
    }

    private static Quantity used(ResourceQuota quota, String resource) {
        return Optional.ofNullable(quota.getStatus())
                .map(status -> status.getUsed().get(resource))
                .orElse(new Quantity("0"));
    }

    private static Explanation explain(ObservedState observed, ResourceQuota quota, String resource) {
        int replicas = observed.spec().replicas();
        Explanation shortage =
                Explanation.of("ResourceQuota " + quota.getMetadata().getName() + " is too small for the PVCs of "
                        + Plurals.count(replicas, "new member") + " beside the old ones (" + resource + ": "
                        + used(quota, resource)
                        + " of " + quota.getSpec().getHard().get(resource) + " used). Raise the quota");
        return replicas == 1
                ? shortage
                : shortage.then(", or restore with replicas: 1, and raise that after you have deleted the old PVCs: ")
                        .thenCommand(observed.names().patchCommand("{\"spec\":{\"replicas\":1}}"));
    }
}
