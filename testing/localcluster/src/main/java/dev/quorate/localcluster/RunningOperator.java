package dev.quorate.localcluster;

import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs an operator inside this JVM with its own Kubernetes client, and can stop it as a crash would. */
final class RunningOperator {
    private static final Logger LOG = LoggerFactory.getLogger(RunningOperator.class);

    private final KubernetesClient client;
    private final Operator operator;
    private final AtomicBoolean stopped;

    private RunningOperator(KubernetesClient client, Operator operator, AtomicBoolean stopped) {
        this.client = client;
        this.operator = operator;
        this.stopped = stopped;
    }

    static RunningOperator start(KubernetesClient client, Settings settings) {
        var stopped = new AtomicBoolean();
        var operator = Operator.start(client, settings, cause -> {
            if (!stopped.get()) {
                LOG.error("The operator can no longer watch the API server", cause);
            }
        });
        return new RunningOperator(client, operator, stopped);
    }

    /** Stops the operator as a crash would. */
    void crash() {
        stopped.set(true);
        client.close(); // Closed first, so that the operator cannot write while it stops.
        operator.close();
    }
}
