package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.TestPod;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the kubelet's Events explain a Pod that does not start. */
class PodWarningsTest {
    private static final ObservedPod STUCK = new TestPod(1).unreadyFor(61_000).build();

    private final List<Event> events = new ArrayList<>(List.of(event("FailedMount", "secret \"s\" not found", 1)));
    private final List<String> reads = new ArrayList<>();
    private final PodWarnings warnings = new PodWarnings(pod -> {
        reads.add(pod.getUid());
        return events;
    });

    @Test
    void failedMountIsTheCauseUntilThePodGetsFurther() {
        assertThat(warnings.addTo(STUCK, "ns", 0).status().trouble())
                .isEqualTo(Explanation.of("node n cannot start the Pod (FailedMount): secret \"s\" not found"));

        events.addFirst(event("Pulling", "Pulling image", 2));
        assertThat(warnings.addTo(STUCK, "ns", 60_000)).isEqualTo(STUCK);
    }

    @Test
    void eventsAreReadRarelyAndNeverForAHealthyStart() {
        warnings.addTo(new TestPod(2).unreadyFor(5_000).build(), "ns", 0);
        warnings.addTo(
                new TestPod(3)
                        .unreadyFor(61_000)
                        .flag(ObservedPod.Flag.STARTED, true)
                        .build(),
                "ns",
                0);
        warnings.addTo(STUCK, "ns", 0);
        warnings.addTo(STUCK, "ns", 1_000);

        assertThat(reads).containsExactly("p1");
    }

    @Test
    void forbiddenEventsLeaveThePodUnexplained() {
        var forbidden = new PodWarnings(pod -> {
            throw new KubernetesClientException("forbidden");
        });

        assertThat(forbidden.addTo(STUCK, "ns", 0)).isEqualTo(STUCK);
    }

    private static Event event(String reason, String message, int second) {
        return new EventBuilder()
                .withReason(reason)
                .withMessage(message)
                .withLastTimestamp("2026-01-01T12:00:0" + second + "Z")
                .build();
    }
}
