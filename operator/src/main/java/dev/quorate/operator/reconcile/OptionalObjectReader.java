package dev.quorate.operator.reconcile;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.config.MemberAuth;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tls.TlsObjects;
import dev.quorate.operator.plan.objects.CredentialRotation;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the objects of optional features to the observed state: the NetworkPolicy, the cert-manager Certificate, and the
 * Secrets of TLS, authentication and a credential rotation. It reads them by name in every reconciliation of an
 * ensemble that uses them. They are not watched, because the operator must run without cert-manager and cannot list
 * Secrets. It also adds the Namespace, which it reads once.
 */
final class OptionalObjectReader {
    private final KubernetesClient client;

    /** The generation of the spec for which the ensemble is known to have no NetworkPolicy or Certificate. */
    private OptionalLong cleanGeneration = OptionalLong.empty();

    /** It cannot change while the Ensemble exists. */
    private @Nullable Namespace namespace;

    OptionalObjectReader(KubernetesClient client) {
        this.client = client;
    }

    /** Returns the state with these objects added. */
    ObservedState addTo(ObservedState observed, Ensemble ensemble) {
        ResourceNames names = observed.names();
        ObservedState all = withNamespace(withPolicyAndCertificate(observed, ensemble));
        for (MemberAuth.Mount mount : MemberAuth.mounts(observed.spec())) {
            all = withSecret(all, mount.secret());
        }
        // The cached Secret is from before the rotation or from one of its phases, so it still shows it as pending.
        if (CredentialRotation.isPending(observed)) {
            all = withSecret(all, names.credentials());
        }
        boolean needsCertificate = ObservedTls.needsCertificate(observed);
        if (needsCertificate) {
            all = withSecret(all, names.memberCertificates());
            all = withSecret(all, ObservedTls.sourceName(all));
        }
        // The cached binding Secret may be minutes old.
        boolean publishesCa = ObservedTls.secret(observed, names.binding())
                .filter(binding -> binding.getData().containsKey(TlsObjects.CA))
                .isPresent();
        return needsCertificate || publishesCa ? withSecret(all, names.binding()) : all;
    }

    private ObservedState withNamespace(ObservedState observed) {
        if (namespace == null) {
            namespace =
                    client.namespaces().withName(observed.names().namespace()).require();
        }
        return observed.withObjects(
                Stream.concat(observed.objects().stream(), Stream.of(namespace)).toList());
    }

    private ObservedState withPolicyAndCertificate(ObservedState observed, Ensemble ensemble) {
        var generation = OptionalLong.of(ensemble.getMetadata().getGeneration());
        if (generation.equals(cleanGeneration)) {
            return observed;
        }
        ResourceNames names = observed.names();
        var found = new ArrayList<HasMetadata>();
        read(NetworkPolicy.class, names, names.networkPolicy()).ifPresent(found::add);
        read(Certificate.class, names, names.issuedCertificate()).ifPresent(found::add);
        if (observed.spec().networkPolicy() == null
                && ObservedTls.spec(observed).issuerRef() == null
                && found.stream().noneMatch(object -> observed.owner().controls(object.getMetadata()))) {
            cleanGeneration = generation;
        }
        found.addAll(observed.objects());
        return observed.withObjects(found);
    }

    private ObservedState withSecret(ObservedState observed, String name) {
        List<HasMetadata> objects = new ArrayList<>(observed.objects());
        observed.live("Secret", name).ifPresent(objects::remove);
        read(Secret.class, observed.names(), name).ifPresent(objects::add);
        return observed.withObjects(objects);
    }

    private <T extends HasMetadata> Optional<T> read(Class<T> kind, ResourceNames names, String name) {
        return Optional.ofNullable(client.resources(kind)
                .inNamespace(names.namespace())
                .withName(name)
                .get());
    }

    void invalidate() {
        cleanGeneration = OptionalLong.empty();
    }
}
