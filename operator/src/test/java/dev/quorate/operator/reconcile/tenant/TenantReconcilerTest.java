package dev.quorate.operator.reconcile.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenant;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a tenant may stay Ready through a short silence of its ensemble. */
class TenantReconcilerTest {
    @ParameterizedTest
    @CsvSource({"2026-01-01T11:00:00Z, true", "2026-01-01T13:00:00Z, false"})
    void readinessDoesNotCarryOverToARecreatedEnsemble(String createdAt, boolean expected) {
        EnsembleTenant tenant = Serialization.unmarshal("""
                spec: {ensemble: platform/zk}
                status:
                  conditions:
                    - {type: Ready, status: "True", reason: Active, message: m, lastTransitionTime: "2026-01-01T12:00:00Z"}
                """, EnsembleTenant.class);
        var ensemble = new Ensemble();
        ensemble.setMetadata(
                new ObjectMetaBuilder().withCreationTimestamp(createdAt).build());

        assertThat(TenantReconciler.wasReadyWith(tenant, ensemble)).isEqualTo(expected);
    }
}
