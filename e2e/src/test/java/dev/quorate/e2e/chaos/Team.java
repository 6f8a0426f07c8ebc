package dev.quorate.e2e.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.EnsembleTenant;
import dev.quorate.crds.EnsembleTenantSpec;
import dev.quorate.crds.EnsembleTenantStatus;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.Base64;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** An application team: its namespace, its EnsembleTenant {@code app} of the Ensemble {@code zk}, and the Secret. */
record Team(Cluster cluster, String namespace) {
    static Team create(Cluster cluster, String name) {
        return new Team(cluster, cluster.createNamespace(name));
    }

    void createTenant(UnaryOperator<EnsembleTenantSpec> change) {
        var tenant = new EnsembleTenant();
        tenant.setMetadata(
                new ObjectMetaBuilder().withNamespace(namespace).withName("app").build());
        tenant.setSpec(change.apply(EnsembleTenantSpec.of(cluster.namespace() + "/zk")));
        cluster.client().resource(tenant).create();
    }

    Resource<EnsembleTenant> tenant() {
        return cluster.client()
                .resources(EnsembleTenant.class)
                .inNamespace(namespace)
                .withName("app");
    }

    void patch(String json) {
        tenant().patch(PatchContext.of(PatchType.JSON_MERGE), json);
    }

    /** Waits until the resource and its Secret are gone. */
    void awaitDeleted() {
        await().atMost(LoadedEnsemble.LIMIT).until(() -> tenant().get() == null && secret().get() == null);
    }

    EnsembleTenantStatus status() {
        return Objects.requireNonNull(tenant().require().getStatus());
    }

    void awaitReason(String reason) {
        await().atMost(LoadedEnsemble.LIMIT).untilAsserted(() -> {
            EnsembleTenant tenant = tenant().require();
            assertThat(tenant.getStatus()).isNotNull();
            assertThat(tenant.getStatus().conditions()).first().satisfies(ready -> {
                assertThat(ready.reason()).as(ready.message()).isEqualTo(reason);
                assertThat(ready.observedGeneration())
                        .isEqualTo(tenant.getMetadata().getGeneration());
            });
        });
    }

    void awaitLimitWarning(String reason) {
        await().atMost(LoadedEnsemble.LIMIT)
                .untilAsserted(() -> assertThat(tenant().require().getStatus().conditions())
                        .anyMatch(condition -> condition.type().equals("LimitWarning")
                                && condition.reason().equals(reason)));
    }

    Resource<Secret> secret() {
        return cluster.client().secrets().inNamespace(namespace).withName("app-tenant");
    }

    /** Returns a value of the Secret. */
    String binding(String key) {
        return new String(
                Base64.getDecoder().decode(secret().require().getData().get(key)), UTF_8);
    }

    /** Returns the credentials as the scheme digest takes them. */
    String login() {
        return binding("username") + ":" + binding("password");
    }

    String root() {
        return "/tenants/" + namespace + "/app";
    }
}
