package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.member.port.TreeInquiries.Answer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One question of {@link TreeInquiries}. Its connection closes after the hellos and the proofs, which cover the hellos.
 * It never becomes a link, and carries no rollback evidence. Only the loop's thread uses it.
 */
public final class Inquiry {
    private final Consumer<@Nullable Answer> onDone;
    private @Nullable Answer answer;
    private boolean done;

    Inquiry(Consumer<@Nullable Answer> onDone) {
        this.onDone = onDone;
    }

    void onAuthenticated(PeerHello own, PeerHello peer) {
        String ownId = own.member().clusterId();
        String peerId = peer.member().clusterId();
        boolean separate = (!ownId.isEmpty() && !peerId.isEmpty() && !ownId.equals(peerId)) || own.isAloneLike(peer);
        answer = new Answer(peerId, Objects.requireNonNull(peer.tree()).use(), separate);
    }

    /** The connection has failed or closed. */
    void finish() {
        if (!done) {
            done = true;
            onDone.accept(answer);
        }
    }
}
