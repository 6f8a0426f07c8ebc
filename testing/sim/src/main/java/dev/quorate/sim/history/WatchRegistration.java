package dev.quorate.sim.history;

/**
 * Records that a client re-registered its persistent watches after a reconnect, or lost them on a disconnect.
 *
 * @param order its position among the completions of its session
 * @param zxid the member's last applied zxid at registration; {@link #GONE} for a disconnect
 */
public record WatchRegistration(long session, long order, long zxid) {
    public static final long GONE = -1;
}
