package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.zab.Zxid;

/**
 * Decides whether a member without a quorum serves reads ({@code readonlymode.enabled}), and numbers the sessions.
 *
 * <p>The mode starts once the member has disconnected its clients for lack of a quorum, and ends when the member is in
 * sync again. A member therefore never has replicated and read-only sessions at the same time. A read-only session
 * lasts as long as its connection, so the connection limits bound their number. It is never logged or reported to a
 * leader.
 */
final class ReadOnlyMode {
    private final MemberSettings settings;
    private final Replica replica;
    /**
     * True only if every transaction in the tree is committed. That holds once the member is in sync, because it then
     * applies only commits. A tree that is loaded from disk or from a leader can end with uncommitted transactions.
     */
    private boolean treeCommitted;

    private boolean excluded;
    private boolean active;
    private int sessionsOpened;

    ReadOnlyMode(MemberSettings settings, Replica replica) {
        this.settings = settings;
        this.replica = replica;
    }

    /** Read-only sessions have negative ids. The id of a replicated session is positive, unless it was imported. */
    boolean isReadOnlySession(long sessionId) {
        return sessionId < 0 && replica.tree().session(sessionId) == null;
    }

    boolean isEnabled() {
        return settings.get(Settings.READ_ONLY_MODE);
    }

    boolean isActive() {
        return active;
    }

    /** Whether the tree may be shown to clients without a quorum. */
    boolean isSafe() {
        // In the first epoch a member can be in sync before the bootstrap transaction is committed.
        return treeCommitted && !excluded && replica.tree().lastZxid() != Zxid.NONE;
    }

    /** Starts the mode if it is enabled and safe. Returns whether it did. */
    boolean tryStart() {
        active = isSafe() && isEnabled();
        return active;
    }

    void onInSync() {
        treeCommitted = true;
        active = false;
    }

    /** Ends the mode, and prevents it until the member has been in sync again. */
    void suspend() {
        treeCommitted = false;
        active = false;
    }

    boolean isExcluded() {
        return excluded;
    }

    void setExcluded(boolean excluded) {
        this.excluded = excluded;
    }

    /** The id contains the member's id, so that the logs of clients show where a session was opened. */
    long nextSessionId() {
        return Long.MIN_VALUE | (long) settings.id() << Integer.SIZE | Integer.toUnsignedLong(++sessionsOpened);
    }
}
