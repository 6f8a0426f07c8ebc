package dev.quorate.e2e.failpoint;

import static org.awaitility.Awaitility.await;

import dev.quorate.operator.Operator;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.OperatorException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs an operator and kills it after a given number of API calls. */
final class CrashingOperator {
    private CrashingOperator() {}

    /**
     * Runs an operator until it is killed or the work is done.
     *
     * @return its last call, or null if it finished the work
     */
    static @Nullable String work(String server, FaultInjectingProxy.Rules rules, BooleanSupplier isDone)
            throws Exception {
        try (var proxy = FaultInjectingProxy.open(server, rules);
                var connection = ModelCluster.connect(proxy.url())) {
            var killed = new CompletableFuture<Void>();
            var running = CompletableFuture.runAsync(() -> run(connection, proxy, killed), Thread::startVirtualThread);
            try {
                await().atMost(ModelCluster.SETTLED_WITHIN)
                        .until(() -> proxy.lastCall().isDone() || isDone.getAsBoolean() || running.isDone());
            } finally {
                killed.complete(null);
            }
            String lastCall = proxy.lastCall().getNow(null);
            connection.close(); // From here on the operator can neither read nor write.
            running.get(30, TimeUnit.SECONDS);
            return lastCall;
        }
    }

    private static void run(KubernetesClient connection, FaultInjectingProxy proxy, CompletableFuture<Void> killed) {
        try (var operator = Operator.start(connection, ModelCluster.SETTINGS, expected -> {})) {
            killed.join();
        } catch (OperatorException failed) {
            // A start may fail because the proxy cut it off, or because its predecessor had already finished the work.
            if (!killed.isDone() && !proxy.awaitCutOff()) {
                throw failed;
            }
        }
    }
}
