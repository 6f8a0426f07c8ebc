package dev.quorate.ensemble.member.client.diagnostics;

import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import org.jspecify.annotations.Nullable;

/** A client's request with the monotonic times of its stages, which {@link SlowRequests} evaluates. */
public abstract class TimedRequest {
    /** The time of a stage that the request has not reached. */
    static final long NEVER = Long.MAX_VALUE;

    protected final Request request;
    final Requester requester;
    final long arrivedMs;
    private final long arrivedNs;
    /** When a write or a sync was sent to the leader, or a read began to wait for a quorum or a commit. */
    long submittedMs = NEVER;
    /** When the write was applied on this member, or the sync was released. */
    protected long completedMs = NEVER;
    /** Set once the write is applied on this member. */
    protected long zxid;
    /** Set once the request is answered. */
    @Nullable
    Response response;

    protected TimedRequest(Request request, Requester requester, long arrivedMs, long arrivedNs) {
        this.request = request;
        this.requester = requester;
        this.arrivedMs = arrivedMs;
        this.arrivedNs = arrivedNs;
    }

    public final Request request() {
        return request;
    }

    public final long arrivedNs() {
        return arrivedNs;
    }

    public final long zxid() {
        return zxid;
    }

    /** Only the first call counts. */
    public final void markSubmitted(long nowMs) {
        submittedMs = Math.min(submittedMs, nowMs);
    }
}
