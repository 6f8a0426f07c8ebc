package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import io.prometheus.client.CollectorRegistry;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests when a resource is reconciled again after a retry, whose cache may lack what the failed attempt wrote. */
class FaultIsolationRetryTest {
    private static final RetryInfo RETRY = new GenericRetry().initExecution();

    @Test
    void successfulRetryIsCheckedSoon() {
        assertThat(delayMs(RETRY, after(30_000))).contains(1_000L);
    }

    @Test
    void otherDelaysAreKept() {
        assertThat(delayMs(null, after(30_000))).contains(30_000L);
        assertThat(delayMs(RETRY, after(100))).contains(100L);
        assertThat(delayMs(RETRY, UpdateControl.noUpdate())).isEmpty();
    }

    private static UpdateControl<Ensemble> after(long delayMs) {
        return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(delayMs);
    }

    private static Optional<Long> delayMs(@Nullable RetryInfo retry, UpdateControl<Ensemble> result) {
        var ensemble = new Ensemble();
        ensemble.setSpec(EnsembleSpec.of(3, "i", StorageSpec.defaults()));
        var config = new ConfigBuilder()
                .withAutoConfigure(false)
                .withMasterUrl("http://127.0.0.1:1")
                .build();
        try (var client = new KubernetesClientBuilder().withConfig(config).build()) {
            return new FaultIsolation<Ensemble>(client, new OperatorMetrics(new CollectorRegistry()), Map.of(), _ -> {})
                    .run(ensemble, context(retry), () -> result)
                    .getScheduleDelay();
        }
    }

    @SuppressWarnings("unchecked")
    private static Context<Ensemble> context(@Nullable RetryInfo retry) {
        return (Context<Ensemble>) Proxy.newProxyInstance(
                Context.class.getClassLoader(), new Class<?>[] {Context.class}, (_, method, _) -> {
                    assertThat(method.getName()).isEqualTo("getRetryInfo");
                    return Optional.ofNullable(retry);
                });
    }
}
