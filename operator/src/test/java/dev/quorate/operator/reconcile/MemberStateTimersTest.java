package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import org.junit.jupiter.api.Test;

/** Tests the timer for Pods that are not Ready. */
class MemberStateTimersTest {
    private static final ResourceID ENSEMBLE = new ResourceID("zk", "default");

    private final MemberStateTimers timers = new MemberStateTimers();

    @Test
    void timestampsFromTheNodeAreIgnored() {
        Pod pod = pod("one", "False", "2001-01-01T00:00:00Z");
        assertThat(timers.unreadyMs(ENSEMBLE, pod, 1_000)).isZero();
        assertThat(timers.unreadyMs(ENSEMBLE, pod, 4_000)).isEqualTo(3_000);
        Pod ahead = pod("two", "False", "2999-01-01T00:00:00Z");
        assertThat(timers.unreadyMs(ENSEMBLE, ahead, 4_000)).isZero();
        assertThat(timers.unreadyMs(ENSEMBLE, ahead, 9_000)).isEqualTo(5_000);
    }

    @Test
    void timerRestartsAfterThePodWasReady() {
        timers.unreadyMs(ENSEMBLE, pod("one", "False", "2026-01-01T00:00:00Z"), 1_000);
        assertThat(timers.unreadyMs(ENSEMBLE, pod("one", "True", "2026-01-01T00:00:05Z"), 5_000))
                .isZero();
        assertThat(timers.unreadyMs(ENSEMBLE, pod("one", "False", "2026-01-01T00:00:09Z"), 9_000))
                .isZero();
    }

    private static Pod pod(String uid, String ready, String since) {
        return new PodBuilder()
                .withNewMetadata()
                .withUid(uid)
                .withCreationTimestamp(since)
                .endMetadata()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .withLastTransitionTime(since)
                .endCondition()
                .endStatus()
                .build();
    }
}
