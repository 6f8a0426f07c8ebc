package dev.quorate.operator.plan.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.TenantSpec;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.desired.meta.Selectors;
import dev.quorate.operator.desired.tenant.TenantName;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which tenants of an ensemble belong to resources, and that their names do not collide. */
class TenantGrantsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            listed.app,     /any,                true,  true
            former.app,     /any,                true,  true
            other.app,      /tenants/other/app,  true,  true
            other.app,      /any,                true,  false
            listed.app,     /tenants/listed/app, false, false
            listed,         /any,                true,  false
            listed.app.two, /any,                true,  false
            listed.my_app,  /any,                true,  false""")
    void tenantsOfAdministratorsAreLeftAlone(String name, String path, boolean hasPassword, boolean ofResource) {
        var grants = TenantGrants.of(
                TenantsSpec.of(List.of("listed")),
                new ObjectMetaBuilder()
                        .addToAnnotations("tenant-namespace.quorate.dev/former", "uid")
                        .build());
        var tenant = new TenantSpec(
                name, path, List.of("sasl:user"), hasPassword ? List.of("hash") : List.of(), TenantSpec.Limits.NONE);

        assertThat(grants.resourceOf(tenant).isPresent()).isEqualTo(ofResource);
    }

    @Test
    void noNamespaceIsAllowedByDefault() {
        var grants = TenantGrants.of(null, new ObjectMeta());

        assertThat(grants.isEmpty()).isTrue();
        assertThat(grants.allows("default")).isFalse();
    }

    @Test
    void selectorDecidesOnlyForNamespacesWhoseLabelsWereRead() {
        var spec = TenantsSpec.of(List.of("listed")).toBuilder()
                .namespaceSelector(Selectors.of(Map.of("zk", "shared")))
                .build();
        var grants = TenantGrants.of(spec, new ObjectMeta())
                .withLabels("listed", Map.of())
                .withLabels("labeled", Map.of("zk", "shared"))
                .withLabels("other", Map.of("zk", "own"))
                .withLabels("deleted", null);
        var namespaces = List.of("listed", "labeled", "other", "deleted", "unread");

        assertThat(namespaces).filteredOn(grants::allows).containsExactly("listed", "labeled");
        assertThat(namespaces).filteredOn(grants::denies).containsExactly("other", "deleted");
    }

    @Test
    void joinedNamesStayDistinctAndFitTheServersLimit() {
        var names = List.of(
                new TenantName("a-b", "c"), new TenantName("a", "b-c"), new TenantName("n".repeat(63), "m".repeat(63)));

        assertThat(names).extracting(TenantName::defaultPath).doesNotHaveDuplicates();
        assertThat(names).allSatisfy(name -> {
            assertThat(TenantName.ofUser(name.user())).contains(name);
            assertThat(name.user()).hasSizeLessThanOrEqualTo(128);
        });
    }
}
