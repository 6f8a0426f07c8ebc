package dev.quorate.ensemble.zab;

import java.util.OptionalLong;

/** The current connection to a peer. */
final class Link {
    private final int peer;
    private final long id;
    private final PeerInfo info;
    private long heardMs;
    private int handicap;
    /** The latest epoch that the peer has announced as established and not yet activated, or 0. */
    private long announcedEpoch;
    /** The end of the history with which the peer began that epoch. */
    private long initialHistoryZxid;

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

    /** See {@link Event.HandicapReported}. */
    int handicap() {
        return handicap;
    }

    void setHandicap(int reported) {
        handicap = reported;
    }

    void markHeard(long nowMs) {
        heardMs = nowMs;
    }

    /** A leader proposes nothing before it is activated, so until then it announces its initial history. */
    void onAnnouncement(Message.Lead announcement) {
        if (announcement.epoch() > 0 && !announcement.active()) {
            announcedEpoch = announcement.epoch();
            initialHistoryZxid = announcement.lastZxid();
        }
    }

    /** Returns the end of the history with which the peer began this epoch, if it has announced that. */
    OptionalLong initialHistoryZxid(long epoch) {
        return epoch == announcedEpoch ? OptionalLong.of(initialHistoryZxid) : OptionalLong.empty();
    }
}
