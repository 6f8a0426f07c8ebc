package dev.quorate.e2e.failpoint;

import static org.awaitility.Awaitility.await;

import dev.quorate.operator.Operator;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.OperatorException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An operator that is killed after some of its calls. */
final class CrashingOperator {
    private CrashingOperator() {}

    /**
     * Lets one work until it is killed, or all is done.
     *
     * @return the call that was its last one; null if it lived to the end
     */
    static @Nullable String work(String server, FaultInjectingProxy.Rules rules, BooleanSupplier isDone)
            throws Exception {
        try (var door = FaultInjectingProxy.open(server, rules); var connection = ModelCluster.connect(door.url())) {
            var killed = new CompletableFuture<Void>();
            var running = CompletableFuture.runAsync(() -> run(connection, door, killed), Thread::startVirtualThread);
            try {
                await().atMost(ModelCluster.SETTLED_WITHIN)
                        .until(() -> door.lastCall().isDone() || isDone.getAsBoolean() || running.isDone());
            } finally {
                killed.complete(null);
            }
            String lastCall = door.lastCall().getNow(null);
            connection.close(); // dead: it can neither write nor read any more
            running.get(30, TimeUnit.SECONDS);
            return lastCall;
        }
    }

    private static void run(KubernetesClient connection, FaultInjectingProxy door, CompletableFuture<Void> killed) {
        try (var operator = Operator.start(connection, ModelCluster.SETTINGS, expected -> {})) {
            killed.join();
        } catch (OperatorException failed) {
            // While it starts the door shuts, or what the one before did last turns out to have been all.
            if (!killed.isDone() && !door.shuts()) {
                throw failed;
            }
        }
    }
}
