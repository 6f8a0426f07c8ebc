package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.Transport.PeerAddress;

/** A connection that this member opens, and its purpose. */
public sealed interface Dial {
    PeerAddress target();

    /** The member has no link, and a {@link PeerDialer} waits for the outcome. The other dials run beside a link. */
    record ForLink(PeerAddress target) implements Dial {}

    /** Closes after the peer's hello, which shows what process is at the address. */
    record ForIdentification(PeerAddress target) implements Dial {}

    /** Continues after the peer's hello only if the link that it is to replace stays silent. */
    record ForReplacement(PeerAddress target, LinkReplacement replacement) implements Dial {}

    /** Closes after the proofs. */
    record ForInquiry(PeerAddress target, Inquiry inquiry) implements Dial {}
}
