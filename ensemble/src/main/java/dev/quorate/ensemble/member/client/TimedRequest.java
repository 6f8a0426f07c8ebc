package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import org.jspecify.annotations.Nullable;

/** A client's request with the monotonic times of its stages, which {@link SlowRequests} evaluates. */
abstract class TimedRequest {
    /** The time of a stage that the request has not reached. */
    static final long NEVER = Long.MAX_VALUE;

    final Request request;
    final long arrivedMs;
    /** When a write or a sync was sent to the leader, or a read began to wait for a quorum or a commit. */
    long submittedMs = NEVER;
    /** When the write was applied on this member, or the sync was released. */
    long completedMs = NEVER;
    /** Set once the write is applied on this member. */
    long zxid;
    /** Set once the request is answered. */
    @Nullable
    Response response;

    TimedRequest(Request request, long arrivedMs) {
        this.request = request;
        this.arrivedMs = arrivedMs;
    }

    public abstract Client client();
}
