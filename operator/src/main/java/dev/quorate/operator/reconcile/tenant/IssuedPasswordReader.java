package dev.quorate.operator.reconcile.tenant;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.desired.tenant.TenantSecret;
import dev.quorate.operator.execute.ClusterApi.Codes;
import dev.quorate.operator.plan.tenant.TenantGrants;
import dev.quorate.operator.plan.tenant.TenantPlanner;
import dev.quorate.operator.plan.tenant.TenantState;
import dev.quorate.operator.reconcile.shared.WatchedNamespaces;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the passwords of an Ensemble's tenants from their Secrets, without a cache and without a member. It leaves out
 * what the operator may not read, because such a password may have been revoked.
 */
public record IssuedPasswordReader(KubernetesClient client, WatchedNamespaces namespaces) {
    public IssuedPasswords read(Ensemble ensemble) {
        var names = new ResourceNames(
                ensemble.getMetadata().getNamespace(), ensemble.getMetadata().getName());
        var grants = TenantGrants.of(ensemble.getSpec().tenants(), ensemble.getMetadata());
        var tenants = client.resources(EnsembleTenant.class);
        var lists = namespaces.areListed()
                ? namespaces.watched().stream()
                        .filter(namespace -> !grants.denies(namespace))
                        .flatMap(namespace -> ifReadable(tenants.inNamespace(namespace)::list).stream())
                : ifReadable(tenants.inAnyNamespace()::list).stream();
        return new IssuedPasswords(lists.flatMap(list -> list.getItems().stream())
                .filter(tenant -> tenant.getSpec() != null && TenantResources.names(tenant, names))
                .flatMap(tenant -> read(tenant, grants))
                .toList());
    }

    private Stream<IssuedPasswords.Entry> read(EnsembleTenant tenant, TenantGrants grants) {
        var name = TenantName.of(tenant.getMetadata());
        Namespace namespace =
                ifReadable(client.namespaces().withName(name.namespace())::get).orElse(null);
        Secret secret = ifReadable(
                        client.secrets().inNamespace(name.namespace()).withName(name.secret())::get)
                .orElse(null);
        if (namespace == null || secret == null) {
            return Stream.empty();
        }
        var state = new TenantState(
                tenant.getMetadata(),
                tenant.getSpec(),
                namespace.getMetadata().getUid(),
                new TenantSecret(secret),
                grants.withLabels(name.namespace(), namespace.getMetadata().getLabels()),
                null,
                null);
        return TenantPlanner.issuedPasswords(state).stream();
    }

    private static <T> Optional<T> ifReadable(Supplier<@Nullable T> read) {
        try {
            return Optional.ofNullable(read.get());
        } catch (KubernetesClientException e) {
            if (e.getCode() != Codes.FORBIDDEN && e.getCode() != Codes.NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
