package dev.quorate.operator.reconcile.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.crds.EnsembleTenantStatus;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a tenant may stay Ready through a short silence of its ensemble, and which changes give an Event. */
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

    @Test
    void limitWarningIsPublishedOnceForEachReason() {
        Condition active = condition("Ready", "Active", "Connect");
        Condition near = condition("LimitWarning", "TenantNearLimit", "75%");
        Condition full = condition("LimitWarning", "TenantAtLimit", "Full");

        assertThat(TenantReconciler.transitions(null, status(active))).containsExactly(active);
        assertThat(TenantReconciler.transitions(status(active), status(active, near)))
                .containsExactly(near);
        assertThat(TenantReconciler.transitions(
                        status(active, near), status(active, condition("LimitWarning", "TenantNearLimit", "90%"))))
                .isEmpty();
        assertThat(TenantReconciler.transitions(status(active, near), status(active, full)))
                .containsExactly(full);
        assertThat(TenantReconciler.transitions(status(active, full), status(active)))
                .isEmpty();
    }

    private static Condition condition(String type, String reason, String message) {
        return new Condition(type, Condition.Status.True, reason, message, "2026-01-01T12:00:00Z", 1);
    }

    private static EnsembleTenantStatus status(Condition... conditions) {
        return new EnsembleTenantStatus(1, List.of(conditions), null, null, null, null);
    }
}
