package dev.quorate.operator;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The program behind {@code helm test}. It waits until an operator renews its Lease and, if the chart created an
 * Ensemble, until that is Ready.
 */
public final class InstallCheck {
    /** Shorter than the five minutes of {@code helm test}, so that the log ends with the cause. */
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final KubernetesClient client;
    private final long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    private @Nullable ZonedDateTime firstRenewal;

    private InstallCheck(KubernetesClient client) {
        this.client = client;
    }

    /** Takes the name of the Lease, and optionally the namespace and the name of an Ensemble. */
    public static void main(String[] args) throws InterruptedException {
        LogSettings.DEFAULT.apply();
        boolean passed;
        try (var client = new KubernetesClientBuilder().build()) {
            var check = new InstallCheck(client);
            passed = check.await("An operator is active", () -> check.leaseProblem(args[0]))
                    && (args.length == 1
                            || check.await(
                                    "Ensemble " + args[1] + "/" + args[2] + " is Ready",
                                    () -> check.ensembleProblem(args[1], args[2])));
        }
        System.exit(passed ? 0 : 1);
    }

    private boolean await(String goal, Supplier<Optional<String>> check) throws InterruptedException {
        while (true) {
            Optional<String> problem;
            try {
                problem = check.get();
            } catch (KubernetesClientException e) {
                problem = Optional.of(String.valueOf(e.getMessage()));
            }
            if (problem.isEmpty()) {
                System.out.println("PASS: " + goal);
                return true;
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                System.out.println("FAIL: " + problem.get());
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Compares two renewals, because this Pod's clock may differ from the operator's. */
    private Optional<String> leaseProblem(String name) {
        var lease = client.leases().withName(name).get();
        ZonedDateTime renewal = lease == null ? null : lease.getSpec().getRenewTime();
        if (firstRenewal == null) {
            firstRenewal = renewal;
        }
        return renewal == null || renewal.equals(firstRenewal)
                ? Optional.of("No operator renews the Lease " + name + ". See the operator's Pods and logs.")
                : Optional.empty();
    }

    private Optional<String> ensembleProblem(String namespace, String name) {
        var ensemble = client.resources(Ensemble.class)
                .inNamespace(namespace)
                .withName(name)
                .require();
        var status = ensemble.getStatus();
        if (status == null
                || status.observedGeneration() != ensemble.getMetadata().getGeneration()) {
            return Optional.of("The operator has not picked up the current spec of Ensemble " + name);
        }
        return status.conditions().stream()
                        .anyMatch(condition ->
                                condition.type().equals("Ready") && condition.status() == Condition.Status.True)
                ? Optional.empty()
                : Optional.of("Ensemble " + name + " is not Ready: " + status.conditions());
    }
}
