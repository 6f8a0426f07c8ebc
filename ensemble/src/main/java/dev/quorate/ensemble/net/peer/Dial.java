package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import org.jspecify.annotations.Nullable;

/**
 * A connection that this member opens.
 *
 * @param onlyIdentifies whether it closes after the peer's hello, which shows what process is at the address
 * @param replacement if not null, it goes on after the peer's hello only if the link that it is to replace stays silent
 * @param inquiry if not null, it closes after the proofs
 */
record Dial(
        PeerAddress target,
        boolean onlyIdentifies,
        @Nullable LinkReplacement replacement,
        @Nullable Inquiry inquiry) {
    /** Whether it is opened although its member has a link. No {@link PeerDialer} waits for it. */
    boolean isBesideALink() {
        return onlyIdentifies || replacement != null || inquiry != null;
    }
}
