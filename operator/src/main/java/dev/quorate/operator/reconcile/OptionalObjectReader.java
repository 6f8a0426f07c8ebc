package dev.quorate.operator.reconcile;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.act.PolicyChecks;
import dev.quorate.operator.cache.PolicyCache;
import dev.quorate.operator.desired.config.MemberAuth;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.NetworkPolicies;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.plan.objects.CredentialRotation;
import dev.quorate.operator.plan.objects.DefaultPolicy;
import dev.quorate.operator.plan.objects.OptionalObjects;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.state.ParsedCertificates;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.storage.RestoreStaging;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the objects of optional features to the observed state: the NetworkPolicies, the cert-manager Certificate, and the
 * Secrets of TLS, authentication and a credential rotation. It reads them by name in every reconciliation of an
 * ensemble whose spec asks for them. They are not watched, because the operator must run without cert-manager and cannot
 * list Secrets. It also adds the Namespace, which it reads once, and the ResourceQuotas during a restore.
 *
 * <p>Only the operator writes the objects of the {@link Defaults}. While all Pods are Ready and it takes no step, it reads
 * them again only every five minutes, or when {@link PolicyCache} shows that the policy has changed. Running members do
 * not need the Secrets, but are exposed without the policy.
 */
final class OptionalObjectReader {
    private static final long KEEP_MS = 300_000;

    /** While a Pod is missing or not Ready, reconciliations follow each other within milliseconds. */
    private static final long BUSY_KEEP_MS = 2_000;

    private final KubernetesClient client;
    private final PolicyCache policies;
    private final LongSupplier clockMs;

    /** The generation of the spec for which {@link #absent} and {@link #kept} hold. */
    private long generation;

    /** The names of the policies and the Certificate that the ensemble neither needs nor has. */
    private final Set<String> absent = new HashSet<>();

    /** The objects of the defaults, by name. */
    private final Map<String, HasMetadata> kept = new HashMap<>();

    private long keptSinceMs;

    private ParsedCertificates certificates = ParsedCertificates.NONE;

    /** It cannot change while the Ensemble exists. */
    private @Nullable Namespace namespace;

    OptionalObjectReader(KubernetesClient client, PolicyCache policies, LongSupplier clockMs) {
        this.policies = policies;
        this.client = client;
        this.clockMs = clockMs;
    }

    /** Returns the state with these objects added. */
    ObservedState addTo(ObservedState observed, Ensemble ensemble) {
        expire(observed, ensemble);
        ResourceNames names = observed.names();
        ObservedState all = withQuotas(withNamespace(withPoliciesAndCertificate(observed)));
        for (MemberAuth.Mount mount : MemberAuth.mounts(observed.spec())) {
            all = withSecret(all, mount.secret(), false);
        }
        // The cached Secret is from before the rotation or from one of its phases, so it still shows it as pending.
        if (CredentialRotation.isPending(observed)) {
            all = withSecret(all, names.credentials(), false);
        }
        if (ObservedTls.needsCertificate(observed)) {
            boolean isDefault =
                    ensemble.getSpec().tls() == null && observed.spec().tls() != null;
            all = withSecret(all, names.memberCertificates(), isDefault);
            all = withSecret(all, ObservedTls.sourceName(all), isDefault);
        }
        // The cached binding Secret may be minutes old.
        if (ObservedTls.publishesCa(observed) || ObservedTls.isCaPublished(observed)) {
            all = withSecret(all, names.binding(), false);
        }
        all = all.withCertificatesParsed(certificates);
        certificates = all.certificates();
        return all;
    }

    private void expire(ObservedState observed, Ensemble ensemble) {
        if (generation != ensemble.getMetadata().getGeneration()) {
            generation = ensemble.getMetadata().getGeneration();
            absent.clear();
            kept.clear();
        }
        long nowMs = clockMs.getAsLong();
        boolean settled = observed.pods().size() >= observed.memberPvcs().size()
                && observed.pods().values().stream().allMatch(ObservedPod::ready);
        if (kept.isEmpty() || nowMs - keptSinceMs >= (settled ? KEEP_MS : BUSY_KEEP_MS) || isPolicyOutdated()) {
            kept.clear();
            keptSinceMs = nowMs;
        }
    }

    private boolean isPolicyOutdated() {
        return kept.values().stream()
                .anyMatch(object ->
                        object instanceof NetworkPolicy && policies.isOutdated(object.getMetadata(), keptSinceMs));
    }

    private ObservedState withNamespace(ObservedState observed) {
        if (namespace == null) {
            namespace =
                    client.namespaces().withName(observed.names().namespace()).require();
        }
        return adding(observed, List.of(namespace));
    }

    /** A restore goes ahead if the operator may not list them. */
    private ObservedState withQuotas(ObservedState observed) {
        try {
            return RestoreStaging.openRequest(observed).isEmpty()
                    ? observed
                    : adding(
                            observed,
                            client.resourceQuotas()
                                    .inNamespace(observed.names().namespace())
                                    .list()
                                    .getItems());
        } catch (KubernetesClientException e) {
            if (!ClusterApi.isRefusal(e)) {
                throw e;
            }
            return observed;
        }
    }

    private ObservedState withPoliciesAndCertificate(ObservedState observed) {
        ResourceNames names = observed.names();
        boolean hasPolicy = observed.spec().networkPolicy() != null;
        boolean hasIssuer = ObservedTls.spec(observed).issuerRef() != null;
        List<NetworkPolicy> others = cachedOthers(observed);
        boolean hasDefault = DefaultPolicy.isWanted(adding(observed, others));
        var found = new ArrayList<HasMetadata>();
        find(observed, NetworkPolicy.class, names.networkPolicy(), hasPolicy, false)
                .ifPresent(found::add);
        find(observed, NetworkPolicy.class, names.defaultNetworkPolicy(), hasDefault, mayHaveDefault(observed))
                .ifPresent(found::add);
        find(observed, Certificate.class, names.issuedCertificate(), hasIssuer, false)
                .ifPresent(found::add);
        ObservedState all = adding(observed, found);
        if (DefaultPolicy.isUndecided(all) && !Boolean.TRUE.equals(all.spec().hibernated())) {
            return new PolicyChecks(client).chooseDefaults(all);
        }
        return adding(all, confirm(all, others));
    }

    /** Returns the other policies that select the members, if they can change the default policy or explain an outage. */
    private List<NetworkPolicy> cachedOthers(ObservedState observed) {
        boolean matter =
                mayHaveDefault(observed) || !observed.pods().keySet().stream().allMatch(observed::isInSync);
        return matter
                ? DefaultPolicy.others(
                        observed, policies.ofUsers(observed.names().namespace()))
                : List.of();
    }

    private static boolean mayHaveDefault(ObservedState observed) {
        return DefaultPolicy.isWanted(observed)
                || (observed.ensemble().defaults() == Defaults.OTHER_POLICY
                        && DefaultPolicy.yieldsTo(observed).isEmpty());
    }

    /** The cache lags, so the default policy is created, opened or deleted only after a list that uses none. */
    private List<NetworkPolicy> confirm(ObservedState observed, List<NetworkPolicy> cached) {
        var checks = new PolicyChecks(client);
        ObservedState beside = adding(observed, cached);
        Optional<NetworkPolicy> own = DefaultPolicy.live(observed);
        boolean starts = observed.pods().isEmpty()
                && !Boolean.TRUE.equals(observed.spec().hibernated());
        boolean opens = DefaultPolicy.isWanted(beside)
                ? own.filter(NetworkPolicies::isOpen).isEmpty()
                : starts && mayHaveDefault(observed);
        List<NetworkPolicy> others = DefaultPolicy.isLeaving(beside) || (cached.isEmpty() && opens)
                ? checks.otherPolicies(observed).orElse(List.of())
                : cached;
        // Members that serve without the policy do not start to report a failed step because it is refused.
        boolean unneeded = own.isEmpty()
                && !others.isEmpty()
                && !DefaultPolicy.isWanted(observed)
                && mayHaveDefault(observed)
                && !observed.freshReports().isEmpty()
                && observed.pods().keySet().stream().allMatch(observed::isInSync);
        return unneeded && !checks.mayApply(beside) ? List.of() : others;
    }

    private Optional<HasMetadata> find(
            ObservedState observed, Class<? extends HasMetadata> kind, String name, boolean needed, boolean keep) {
        if (!needed && absent.contains(name)) {
            return Optional.empty();
        }
        Optional<HasMetadata> found = read(observed, kind, name, keep);
        if (needed
                || found.filter(object -> OptionalObjects.hasOurLabels(observed, object))
                        .isPresent()) {
            absent.remove(name);
        } else {
            absent.add(name);
        }
        return found;
    }

    private ObservedState withSecret(ObservedState observed, String name, boolean keep) {
        List<HasMetadata> objects = new ArrayList<>(observed.objects());
        observed.live("Secret", name).ifPresent(objects::remove);
        read(observed, Secret.class, name, keep).ifPresent(objects::add);
        return observed.withObjects(objects);
    }

    private Optional<HasMetadata> read(
            ObservedState observed, Class<? extends HasMetadata> kind, String name, boolean keep) {
        if (keep && kept.containsKey(name)) {
            return Optional.of(kept.get(name));
        }
        HasMetadata live = client.resources(kind)
                .inNamespace(observed.names().namespace())
                .withName(name)
                .get();
        if (keep && live != null && observed.owner().controls(live.getMetadata())) {
            live.getMetadata().setManagedFields(new ArrayList<>()); // They are larger than the rest.
            kept.put(name, live);
        } else {
            kept.remove(name);
        }
        return Optional.ofNullable(live);
    }

    private static ObservedState adding(ObservedState observed, List<? extends HasMetadata> more) {
        return observed.withObjects(Stream.<HasMetadata>concat(observed.objects().stream(), more.stream())
                .toList());
    }

    /** Forgets what the step may have changed. */
    void invalidateAfter(Step step) {
        boolean onlyPodsOrPvcs = step instanceof Step.Bootstrap
                || step instanceof Step.StartMembers
                || step instanceof Step.RecordNodes
                || step instanceof Step.RecordInputs
                || step instanceof Step.LabelPods;
        if (step instanceof Step.Action && !onlyPodsOrPvcs) {
            kept.clear();
        }
        if (step instanceof Step.Adopt || step instanceof Step.ApplyObjects) {
            absent.clear();
        }
    }
}
