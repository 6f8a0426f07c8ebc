package dev.quorate.sim.history;

import org.jspecify.annotations.Nullable;

/**
 * One client operation.
 *
 * @param session the session in which it was sent
 * @param order its position among the operations and events of its session, in order of completion; a session also
 *     sends its requests in this order
 * @param invokedNs when it was sent, on a clock that all clients share
 * @param done null if the outcome is unknown, in which case it took effect once or not at all
 */
public record Op(
        long session,
        long order,
        long invokedNs,
        Call call,
        @Nullable Done done) {

    /**
     * The reply.
     *
     * @param zxid the zxid in the reply header: a write's own zxid, or the member's last applied zxid for a read
     * @param error ZooKeeper's error code, 0 for success
     */
    public record Done(long completedNs, long zxid, int error, Result result) {}

    public boolean succeeded() {
        return done != null && done.error() == 0;
    }

    @Override
    public String toString() {
        String end =
                done == null ? "unknown" : "zxid 0x%x error %d %s".formatted(done.zxid(), done.error(), done.result());
        return "session 0x%x #%d at %.6f: %s -> %s".formatted(session, order, invokedNs / 1e9, call, end);
    }
}
