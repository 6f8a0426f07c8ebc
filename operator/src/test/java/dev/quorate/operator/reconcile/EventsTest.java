package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests which Events are merged. */
class EventsTest {
    @Test
    void eventsOfOneReasonAreMergedOnlyIfTheySayTheSame() {
        assertThat(eventName("canary")).isEqualTo(eventName("canary")).isNotEqualTo(eventName("production"));
    }

    private static String eventName(String message) {
        var ensemble = new Ensemble();
        ensemble.setMetadata(
                new ObjectMetaBuilder().withName("zk").withUid("cr").build());
        return Events.event(ensemble, "Normal", "Updating", message, Instant.EPOCH)
                .getMetadata()
                .getName();
    }
}
