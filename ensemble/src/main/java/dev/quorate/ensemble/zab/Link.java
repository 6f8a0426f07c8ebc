package dev.quorate.ensemble.zab;

/** The current connection to a peer. */
final class Link {
    private final int peer;
    private final long id;
    private final PeerInfo info;
    private long heardMs;

    Link(int peer, long id, PeerInfo info, long nowMs) {
        this.peer = peer;
        this.id = id;
        this.info = info;
        this.heardMs = nowMs;
    }

    int peer() {
        return peer;
    }

    long id() {
        return id;
    }

    PeerInfo info() {
        return info;
    }

    /** Returns when the peer was last heard from on this link, on the clock of {@link Peer#step}. */
    long heardMs() {
        return heardMs;
    }

    void markHeard(long nowMs) {
        heardMs = nowMs;
    }
}
