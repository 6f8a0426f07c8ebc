package dev.quorate.operator.reconcile;

import dev.quorate.operator.plan.step.RuleName;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;
import java.util.function.BooleanSupplier;

/** The Prometheus metrics of the operator's own work. */
public final class OperatorMetrics {
    /** Counts for the whole process, because a stale cache replaces the operator and its registry. */
    private static final Counter STALE_CACHES = Counter.build(
                    "quorate_operator_stale_caches_total",
                    "Number of caches that had missed a change, by kind. The replica then starts again as a standby.")
            .labelNames("kind")
            .create();

    private final Histogram reconciliations;
    private final Counter errors;
    private final Counter steps;
    private final Counter failures;
    private final Gauge active;

    OperatorMetrics(CollectorRegistry registry) {
        reconciliations = Histogram.build(
                        "quorate_operator_reconcile_seconds", "Duration of reconciliations, in seconds.")
                .buckets(0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3)
                .register(registry);
        errors = Counter.build(
                        "quorate_operator_reconcile_errors_total",
                        "Number of reconciliations that failed. Each is retried.")
                .register(registry);
        steps = Counter.build("quorate_operator_steps_total", "Number of steps executed, by planner rule.")
                .labelNames("rule")
                .register(registry);
        failures = Counter.build(
                        "quorate_operator_step_failures_total",
                        "Number of steps that the API server refused, by planner rule.")
                .labelNames("rule")
                .register(registry);
        STALE_CACHES.register(registry);
        active = Gauge.build(
                        "quorate_operator_active",
                        "1 if this replica holds the Lease or runs without one, and 0 if it is a standby.")
                .register(registry);
    }

    void reportActive(BooleanSupplier isActive) {
        active.setChild(new Gauge.Child() {
            @Override
            public double get() {
                return isActive.getAsBoolean() ? 1 : 0;
            }
        });
    }

    public static void onStaleCache(String kind) {
        STALE_CACHES.labels(kind).inc();
    }

    Histogram.Timer startReconciliation() {
        return reconciliations.startTimer();
    }

    void onReconciliationFailed() {
        errors.inc();
    }

    void onStepExecuted(RuleName rule) {
        steps.labels(rule.label()).inc();
    }

    void onStepFailed(RuleName rule) {
        failures.labels(rule.label()).inc();
    }
}
