package dev.quorate.operator.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.NetworkPolicySpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.meta.Selectors;
import dev.quorate.operator.desired.network.NetworkPolicies;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests what {@code spec.tenants} changes in an ensemble's objects. */
class TenantManifestsTest {
    private static final TenantsSpec TENANTS = TenantsSpec.of(List.of("shop", "search"));

    private static List<NetworkPolicyIngressRule> ingress(@Nullable TenantsSpec tenants) {
        return NetworkPolicies.policy(
                        new ResourceNames("platform", "zk"),
                        new Owner("zk", "uid"),
                        new NetworkPolicySpec(null, null),
                        tenants,
                        "quorate-system",
                        false)
                .getSpec()
                .getIngress();
    }

    @Test
    void policyAdmitsTheNamespacesOnlyToTheClientPortAndTheTunnels() {
        List<NetworkPolicyIngressRule> without = ingress(null);

        assertThat(ingress(TenantsSpec.of(List.of()))).isEqualTo(without);
        assertThat(ingress(TENANTS))
                .filteredOn(rule -> !without.contains(rule))
                .allSatisfy(rule -> assertThat(rule.getFrom())
                        .filteredOn(peer -> peer.getNamespaceSelector() != null)
                        .flatMap(peer -> peer.getNamespaceSelector().getMatchExpressions())
                        .containsExactly(new LabelSelectorRequirement(
                                "kubernetes.io/metadata.name", "In", List.of("shop", "search"))))
                .flatMap(NetworkPolicyIngressRule::getPorts)
                .map(port -> port.getPort().getIntVal())
                .containsExactly(2181, 4143, 15008);
    }

    @Test
    void policyAdmitsTheSelectedNamespacesBesidesTheListedOnes() {
        var selector = Selectors.of(Map.of("zk", "shared"));
        var expected = ingress(TENANTS);
        NetworkPolicyPeer listed = expected.get(1).getFrom().getLast();
        for (NetworkPolicyIngressRule rule : List.of(expected.get(1), expected.getLast())) {
            rule.getFrom().add(rule.getFrom().indexOf(listed) + 1, new NetworkPolicyPeer(null, selector, null));
        }

        assertThat(ingress(TENANTS.toBuilder().namespaceSelector(selector).build()))
                .isEqualTo(expected);
    }

    @Test
    void allowingTenantsRestartsNoMember() {
        EnsembleSpec spec = EnsembleSpec.of(3, "image", StorageSpec.defaults());

        assertThat(InputHash.of(spec.toBuilder().tenants(TENANTS).build())).isEqualTo(InputHash.of(spec));
    }
}
