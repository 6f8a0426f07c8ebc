package dev.quorate.ensemble.member.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.PeerView.LearnerView;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What learners that catch up keep of the log. */
class CatchUpSenderTest {
    private final List<String> asked = new ArrayList<>();
    private final CatchUpSender feeder = new CatchUpSender(recorded(Storage.class), recorded(Transport.class),
            event -> {}, () -> {});

    /** Notes calls as {@code name(first argument)}. */
    private <T> T recorded(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (proxy, method, args) -> {
            if (method.getReturnType() == long.class) {
                return 0L;
            }
            asked.add(method.getName() + "(" + args[0] + ")");
            return null;
        }));
    }

    private void sendSnapshot() {
        feeder.onLinkUp(2, 7);
        feeder.sendSnapshot(new Effect.SendSnapshot(2, 7));
        feeder.onSnapshotRead(1, 100, 0, new Payload(new byte[10]), true);
        assertThat(asked).containsExactly("readSnapshot(1)", "send(2)");
        asked.clear();
    }

    /** A learner first makes a tree of it, which takes a while; without the log it would need another snapshot. */
    @Test
    void theLogAfterASnapshotStaysUntilTheLearnerReadsOn() {
        sendSnapshot();
        feeder.sendHistory(new Effect.SendHistory(2, 7, 3, 100, 200));
        assertThat(asked).containsExactly("readHistory(2)", "endRead(1)");
    }

    @Test
    void itStaysNoLongerThanTheLearnerNeedsIt() {
        sendSnapshot();
        feeder.releaseSyncedLearners(List.of(new LearnerView(2, 1, 1, true, false, true, 0)));
        assertThat(asked).isEmpty();
        feeder.releaseSyncedLearners(List.of(new LearnerView(2, 1, 1, true, true, true, 0)));
        assertThat(asked).containsExactly("endRead(1)");
    }

    @Test
    void itGoesWithTheLinkAndWithTheRole() {
        sendSnapshot();
        feeder.onLinkDown(2, 7);
        assertThat(asked).containsExactly("endRead(1)");
        asked.clear();
        feeder.onLinkUp(2, 8);
        feeder.sendSnapshot(new Effect.SendSnapshot(2, 8));
        feeder.onSnapshotRead(2, 100, 0, new Payload(new byte[10]), true);
        feeder.stop();
        assertThat(asked).containsExactly("readSnapshot(2)", "send(2)", "endRead(2)");
    }
}
