package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.crds.EnsembleTenantSpec;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the API server refuses an invalid EnsembleTenant or {@code spec.tenants}, and names the rule. */
@Tag("cluster")
class TenantAdmissionTest extends ClusterTestBase {
    TenantAdmissionTest(@TempDir Path folder) {
        super(folder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app | {ensemble: zk}                                | as NAMESPACE/NAME
            app | {ensemble: a/b/zk}                            | as NAMESPACE/NAME
            app | {ensemble: a/zk, limits: {znodes: 0}}         | spec.limits.znodes
            app | {ensemble: a/zk, deletionPolicy: Keep}        | spec.deletionPolicy
            app | {ensemble: a/zk, passwordOverlapSeconds: -1}  | must be from 0 to 86400
            a.b | {ensemble: a/zk}                              | part of the user name""")
    void invalidTenantIsRefused(String name, String spec, String message) {
        assertThatThrownBy(() -> create(EnsembleTenant.class, name, spec)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {tenants: {}}                                           | spec.tenants.namespaces
            {tenants: {namespaceSelector: {matchLabels: {}}}}       | would select every namespace
            {tenants: {namespaces: ['*']}}                          | without wildcards
            {tenants: {namespaces: [a], maxPerNamespace: 0}}        | must be from 1 to 1000
            {tenants: {namespaces: [a], maxLimits: {bytes: 0}}}     | spec.tenants.maxLimits.bytes
            {tenants: {namespaces: [a]}, config: {skipACL: 'yes'}}  | must not be combined with config.skipACL""")
    void invalidGrantIsRefused(String spec, String message) {
        assertThatThrownBy(() -> create(Ensemble.class, "invalid", spec)).hasMessageContaining(message);
    }

    @Test
    void tenantGetsDefaultsAndCannotMoveToAnotherEnsemble() {
        create(Ensemble.class, "zk", "{tenants: {namespaces: [a]}, config: {skipACL: 'no'}}");
        create(EnsembleTenant.class, "app", "{ensemble: a/zk}");
        var tenant = cluster.client()
                .resources(EnsembleTenant.class)
                .inNamespace(cluster.namespace())
                .withName("app");
        var merge = PatchContext.of(PatchType.JSON_MERGE);

        assertThat(tenant.require().getSpec()).isEqualTo(EnsembleTenantSpec.of("a/zk"));
        tenant.patch(merge, "{\"spec\": {\"limits\": {\"bytes\": 8589934592}}}");
        assertThatThrownBy(() -> tenant.patch(merge, "{\"spec\": {\"ensemble\": \"b/zk\"}}"))
                .hasMessageContaining("must not change");
    }

    private void create(Class<? extends HasMetadata> kind, String name, String spec) {
        String manifest = "---\n{apiVersion: quorate.dev/v1alpha1, kind: %s, metadata: {name: %s}, spec: %s}"
                .formatted(HasMetadata.getKind(kind), name, spec);
        cluster.client()
                .genericKubernetesResources(ResourceDefinitionContext.fromResourceType(kind))
                .inNamespace(cluster.namespace())
                .resource(Serialization.unmarshal(manifest, GenericKubernetesResource.class))
                .create();
    }
}
