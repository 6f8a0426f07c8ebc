package dev.quorate.operator.desired.pod;

import dev.quorate.crds.EnsembleSpec;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleBuilder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a member's Pod stops. Services lead to a deleted Pod until every node's proxy has caught up, and a client that
 * dials a Pod that is gone can wait there until its session expires. So the member keeps running for a while first.
 *
 * @param lifecycle the hook that delays SIGTERM, or null for none
 */
public record PodTermination(@Nullable Lifecycle lifecycle, long graceSeconds) {
    /** Outlasts a kube-proxy that applies changes only every 10 s. */
    private static final long SLEEP_SECONDS = 15;

    /** Covers the hand-over and disconnecting the clients (10 s), and a stalled disk (10 s). */
    private static final long SHUTDOWN_SECONDS = 30;

    /** With {@code quorate.drainMs} the member waits by itself, after SIGTERM. */
    public static PodTermination of(EnsembleSpec spec) {
        return Optional.ofNullable(spec.config())
                .map(config -> config.get("quorate.drainMs"))
                .filter(drainMs -> drainMs.matches("-?0*[0-9]{1,6}")) // Any other value is refused by SpecCheck.
                .map(drainMs ->
                        new PodTermination(null, Math.ceilDiv(Long.parseLong(drainMs), 1000) + SHUTDOWN_SECONDS))
                .orElseGet(() -> new PodTermination(sleep(), SLEEP_SECONDS + SHUTDOWN_SECONDS));
    }

    /** The kubelet itself sleeps, so the image needs no shell. */
    private static Lifecycle sleep() {
        return new LifecycleBuilder()
                .withNewPreStop()
                .withNewSleep(SLEEP_SECONDS)
                .endPreStop()
                .build();
    }
}
