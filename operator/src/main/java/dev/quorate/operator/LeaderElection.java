package dev.quorate.operator;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elects one active operator through a Lease, and fills two gaps of the framework. The framework keeps running after it
 * loses the Lease, so this class requests a restart. The framework also keeps the Lease at shutdown, so this class
 * releases it for the next operator.
 */
final class LeaderElection {
    /** The release must finish before Kubernetes kills the terminating Pod. */
    private static final int TIMEOUT_MS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(LeaderElection.class);

    private final KubernetesClient client;
    private final Settings.Lease lease;
    private final Consumer<Throwable> onLoss;
    private volatile boolean lost;
    private volatile boolean shuttingDown;

    /** @param onLoss called when another operator may have become active */
    LeaderElection(KubernetesClient client, Settings.Lease lease, Consumer<Throwable> onLoss) {
        this.client = client;
        this.lease = lease;
        this.onLoss = onLoss;
    }

    LeaderElectionConfiguration configuration() {
        return LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration(lease.name())
                .withLeaseNamespace(lease.namespace())
                .withIdentity(lease.identity())
                .withLeaderCallbacks(new LeaderCallbacks(() -> {}, this::onStoppedLeading, leader -> {}))
                .build();
    }

    private void onStoppedLeading() {
        if (!shuttingDown) {
            lost = true;
            // Use another thread: the election waits for this callback, and the shutdown waits for the election.
            Thread.ofPlatform()
                    .daemon()
                    .name("lease-lost")
                    .start(() -> onLoss.accept(new IllegalStateException(
                            "Lost Lease " + lease.name() + ", so another operator may be active")));
        }
    }

    /** Marks the start of a shutdown, after which the end of the election is not a loss of the Lease. */
    void beginShutdown() {
        shuttingDown = true;
    }

    /** Lets the next operator take over. This operator must have stopped all work. */
    void release() {
        if (lost) {
            return;
        }
        var noRetries = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0)
                .withRequestTimeout(TIMEOUT_MS)
                .build();
        try {
            client.adapt(NamespacedKubernetesClient.class)
                    .withRequestConfig(noRetries)
                    .call(this::shorten);
        } catch (KubernetesClientException e) {
            LOG.debug("Failed to release the Lease: another operator holds it, or it will expire", e);
        }
    }

    /** Patches without reading first, because a last renewal may still be in flight. */
    private Lease shorten(KubernetesClient api) {
        return api.leases()
                .inNamespace(lease.namespace())
                .withName(lease.name())
                .patch(PatchContext.of(PatchType.JSON), """
                        [{"op": "test", "path": "/spec/holderIdentity", "value": "%s"},
                         {"op": "replace", "path": "/spec/leaseDurationSeconds", "value": 1}]""".formatted(lease.identity()));
    }
}
