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
 * That one of several operators is at work, by a Lease. The framework goes on when it has lost it, so it has to end;
 * and it does not give it back when it ends, though members may need the next one soon.
 */
final class LeaderElection {
    /** An operator that ends is killed after some seconds. */
    private static final int TIMEOUT_MS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(LeaderElection.class);

    private final KubernetesClient client;
    private final Settings.Lease lease;
    private final Consumer<Throwable> onLoss;
    private volatile boolean lost;
    private volatile boolean leaving;

    /** @param onLoss told when another operator may be at work */
    LeaderElection(KubernetesClient client, Settings.Lease lease, Consumer<Throwable> onLoss) {
        this.client = client;
        this.lease = lease;
        this.onLoss = onLoss;
    }

    LeaderElectionConfiguration configuration() {
        return LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration(lease.name())
                .withLeaseNamespace(lease.namespace()).withIdentity(lease.identity())
                .withLeaderCallbacks(new LeaderCallbacks(() -> {}, this::stopped, leader -> {})).build();
    }

    private void stopped() {
        if (!leaving) {
            lost = true;
            // The election waits for this call, and whoever ends the process waits for the end of the election.
            Thread.ofPlatform().daemon().name("lease-lost").start(() -> onLoss.accept(
                    new IllegalStateException("lost the Lease " + lease.name() + ", another one may be at work")));
        }
    }

    /** From now on its end is no loss. */
    void leave() {
        leaving = true;
    }

    /** Lets the next operator begin. This one must not do anything any more. */
    void release() {
        if (lost) {
            return;
        }
        var once = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0).withRequestTimeout(TIMEOUT_MS).build();
        try {
            client.adapt(NamespacedKubernetesClient.class).withRequestConfig(once).call(this::shorten);
        } catch (KubernetesClientException e) {
            LOG.debug("The Lease is another one's, or runs out by itself", e);
        }
    }

    /** A last renewal may still be on its way, so nothing is read before. */
    private Lease shorten(KubernetesClient quick) {
        return quick.leases().inNamespace(lease.namespace()).withName(lease.name()).patch(
                PatchContext.of(PatchType.JSON), """
                        [{"op": "test", "path": "/spec/holderIdentity", "value": "%s"},
                         {"op": "replace", "path": "/spec/leaseDurationSeconds", "value": 1}]"""
                        .formatted(lease.identity()));
    }
}
