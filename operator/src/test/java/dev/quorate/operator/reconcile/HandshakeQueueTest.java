package dev.quorate.operator.reconcile;

import static dev.quorate.operator.reconcile.HandshakeQueue.PLACES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    private final Map<String, CompletableFuture<?>> started = new ConcurrentHashMap<>();

    private void add(HandshakeQueue queue, String name, boolean isRetry) {
        queue.add(() -> started.computeIfAbsent(name, _ -> new CompletableFuture<>()), isRetry);
    }

    @Test
    void pollWaitsForAFreePlaceAndRetriesGoLast() {
        var queue = new HandshakeQueue(3_600_000, Runnable::run);
        for (int i = 0; i < PLACES; i++) {
            add(queue, "early" + i, false);
        }
        add(queue, "retry", true);
        add(queue, "new", false);
        assertThat(started).hasSize(PLACES);

        assertThat(started).hasEntrySatisfying("early0", poll -> poll.complete(null));
        assertThat(started).containsKey("new").doesNotContainKey("retry");
        assertThat(started).hasEntrySatisfying("early1", poll -> poll.cancel(true));
        assertThat(started).containsKey("retry");
    }

    @Test
    void unreachableMembersGiveUpTheirPlacesWithoutFailingEarly() {
        var queue = new HandshakeQueue(10, Runnable::run);
        for (int i = 0; i < 3 * PLACES; i++) {
            add(queue, "silent" + i, true);
        }
        await().until(() -> started.size() == 3 * PLACES);
        assertThat(started.values()).noneMatch(CompletableFuture::isDone);
    }
}
