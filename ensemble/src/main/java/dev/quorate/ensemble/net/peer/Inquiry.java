package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.member.port.TreeInquiries.Answer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One question of {@link TreeInquiries}. Its connection closes after the hellos and the proofs, which cover the hellos.
 * It never becomes a link, and carries no rollback evidence. Only the loop's thread uses it.
 */
public final class Inquiry {
    private final Consumer<@Nullable Answer> onDone;
    private @Nullable PeerHello peerHello;
    private boolean separate;
    private long connectingNs;
    private boolean done;

    Inquiry(Consumer<@Nullable Answer> onDone) {
        this.onDone = onDone;
    }

    /** The address is resolved, and the peer has not been contacted yet. */
    void onConnecting() {
        connectingNs = System.nanoTime();
    }

    void onAuthenticated(PeerHello own, PeerHello peer) {
        String ownId = own.member().clusterId();
        String peerId = peer.member().clusterId();
        separate = (!ownId.isEmpty() && !peerId.isEmpty() && !ownId.equals(peerId)) || own.isAloneLike(peer);
        peerHello = peer;
    }

    /** The connection has failed or closed. */
    void finish() {
        if (!done) {
            done = true;
            onDone.accept(peerHello == null ? null : answer(peerHello));
        }
    }

    private Answer answer(PeerHello peer) {
        long ageMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - connectingNs);
        return new Answer(
                peer.member().clusterId(), Objects.requireNonNull(peer.tree()).use(), separate, ageMs);
    }
}
