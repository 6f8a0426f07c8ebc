package dev.quorate.operator.plan.tenant;

import dev.quorate.admin.TenantSpec;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Selectors;
import dev.quorate.operator.desired.tenant.TenantName;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an Ensemble grants to namespaces.
 *
 * @param namespaceUids by the name of each namespace that has or had a tenant; see {@link Labels#TENANT_NAMESPACE}
 * @param recorded see {@link Labels#TENANT_NAMESPACES}
 * @param selected whether the selector matches, for each namespace whose labels were read
 */
public record TenantGrants(
        TenantsSpec spec, Map<String, String> namespaceUids, Set<String> recorded, Map<String, Boolean> selected) {
    public static TenantGrants of(@Nullable TenantsSpec spec, ObjectMeta ensemble) {
        var uids = new HashMap<String, String>();
        Map<String, String> annotations = Objects.requireNonNullElse(ensemble.getAnnotations(), Map.of());
        annotations.forEach((key, uid) -> {
            if (key.startsWith(Labels.TENANT_NAMESPACE)) {
                uids.put(key.substring(Labels.TENANT_NAMESPACE.length()), uid);
            }
        });
        Set<String> recorded = Stream.of(
                        annotations.getOrDefault(Labels.TENANT_NAMESPACES, "").split(","))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
        return new TenantGrants(Objects.requireNonNullElse(spec, TenantsSpec.of(List.of())), uids, recorded, Map.of());
    }

    /** Whether only the namespace's labels can decide, and they have not been read. */
    public boolean needsLabels(String namespace) {
        return spec.namespaceSelector() != null
                && !spec.namespaces().contains(namespace)
                && !selected.containsKey(namespace);
    }

    /** @param labels null if the namespace does not exist */
    public TenantGrants withLabels(String namespace, @Nullable Map<String, String> labels) {
        var known = new HashMap<>(selected);
        known.put(
                namespace,
                labels != null
                        && spec.namespaceSelector() != null
                        && Selectors.matches(spec.namespaceSelector(), labels));
        return new TenantGrants(spec, namespaceUids, recorded, known);
    }

    /** Whether the Ensemble's owner has removed a namespace's annotation, which gives its data to the present one. */
    boolean admits(String namespace) {
        return recorded.contains(namespace) && !namespaceUids.containsKey(namespace);
    }

    /** Returns the annotations that the Ensemble lacks, once it is to record these uids too. */
    Map<String, String> missingAnnotations(Map<String, String> uids) {
        var annotations = new TreeMap<String, String>();
        var names = new TreeSet<>(recorded);
        names.addAll(namespaceUids.keySet());
        uids.forEach((namespace, uid) -> {
            if (!namespaceUids.containsKey(namespace)) {
                annotations.put(Labels.TENANT_NAMESPACE + namespace, uid);
                names.add(namespace);
            }
        });
        if (!names.equals(recorded)) {
            annotations.put(Labels.TENANT_NAMESPACES, String.join(",", names));
        }
        return annotations;
    }

    /** Whether the Ensemble allows no EnsembleTenant, and has had none. */
    public boolean isEmpty() {
        return spec.namespaces().isEmpty() && spec.namespaceSelector() == null && namespaceUids.isEmpty();
    }

    public boolean allows(String namespace) {
        return spec.namespaces().contains(namespace) || selected.getOrDefault(namespace, false);
    }

    /** Whether the namespace is known not to be allowed. One whose labels could not be read is neither. */
    public boolean denies(String namespace) {
        return !allows(namespace) && !needsLabels(namespace);
    }

    /**
     * Returns the resource whose password a tenant of the ensemble has. It is empty for a tenant without a password, and
     * for one that administrators manage with {@code quorate tenant}. The path identifies a tenant that came with
     * restored data, for which the Ensemble has no annotation.
     */
    public Optional<TenantName> resourceOf(TenantSpec tenant) {
        return TenantName.ofUser(tenant.name())
                .filter(name -> !tenant.passwordHashes().isEmpty())
                .filter(name -> allows(name.namespace())
                        || namespaceUids.containsKey(name.namespace())
                        || name.defaultPath().equals(tenant.path()));
    }
}
