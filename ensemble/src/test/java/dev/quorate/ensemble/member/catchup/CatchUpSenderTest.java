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

/** Tests how long the log is retained for a learner that is catching up. */
class CatchUpSenderTest {
    private final List<String> calls = new ArrayList<>();
    private boolean outvoted;
    private final CatchUpSender sender = new CatchUpSender(
            recorded(Storage.class),
            Storage.MAX_QUEUED_BYTES,
            recorded(Transport.class),
            event -> {},
            () -> {},
            () -> outvoted);

    /** Returns a proxy that records each call as {@code name(first argument)}. */
    private <T> T recorded(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (method.getReturnType() == long.class) {
                return 0L;
            }
            calls.add(method.getName() + "(" + args[0] + ")");
            return null;
        }));
    }

    private void sendSnapshot() {
        sender.onLinkUp(2, 7);
        sender.sendSnapshot(new Effect.SendSnapshot(2, 7));
        sender.onSnapshotRead(1, 100, 0, new Payload(new byte[10]), true);
        assertThat(calls).containsExactly("readSnapshot(1)", "send(2)");
        calls.clear();
    }

    /** The learner needs time to build the tree. If the log were purged meanwhile, it would need another snapshot. */
    @Test
    void logAfterASnapshotIsRetainedUntilTheHistoryTransferStarts() {
        sendSnapshot();
        sender.sendHistory(new Effect.SendHistory(2, 7, 3, 100, 200));
        assertThat(calls).containsExactly("readHistory(2)", "endRead(1)");
    }

    @Test
    void outvotedMemberEndsASnapshotTransfer() {
        sender.onLinkUp(2, 7);
        sender.sendSnapshot(new Effect.SendSnapshot(2, 7));
        outvoted = true;
        sender.onSnapshotRead(1, 100, 0, new Payload(new byte[10]), true);
        assertThat(calls).containsExactly("readSnapshot(1)", "endRead(1)", "disconnect(2)");
    }

    @Test
    void logIsReleasedWhenTheLearnerIsInSync() {
        sendSnapshot();
        sender.releaseSyncedLearners(List.of(new LearnerView(2, 1, 1, true, false, true, 0)));
        assertThat(calls).isEmpty();
        sender.releaseSyncedLearners(List.of(new LearnerView(2, 1, 1, true, true, true, 0)));
        assertThat(calls).containsExactly("endRead(1)");
    }

    @Test
    void logIsReleasedWhenTheLinkOrTheLeadershipEnds() {
        sendSnapshot();
        sender.onLinkDown(2, 7);
        assertThat(calls).containsExactly("endRead(1)");
        calls.clear();
        sender.onLinkUp(2, 8);
        sender.sendSnapshot(new Effect.SendSnapshot(2, 8));
        sender.onSnapshotRead(2, 100, 0, new Payload(new byte[10]), true);
        sender.stop();
        assertThat(calls).containsExactly("readSnapshot(2)", "send(2)", "endRead(2)");
    }
}
