package dev.quorate.ensemble.member.client.order;

/**
 * Why a request waits on the event loop. A request first <em>starts</em>, and is then <em>answered</em>. Each happens in
 * the order of arrival, so a request that has none of these reasons waits for the one before it.
 * {@link RequestPipeline} tests the reasons in this order.
 */
public enum Wait {
    NONE,

    // Before any request starts

    /** Its tenant has used up its requests per second. Ends with a tick of {@link RateScheduler}. */
    RATE_LIMIT,

    // Before a write starts, which submits it to the leader

    /** Another connection is resuming the session. If that succeeds, the write is dropped. */
    TAKEOVER,

    /** A sync or reconfig precedes it. That is answered at a later zxid, so the reads behind it would see the write. */
    BARRIER,

    /** The oldest request is a read that waits. Once the write is submitted, that read could not wait any longer. */
    EARLIER_READ,

    /** The reads between it and an earlier write have large replies. Once it is submitted, they could not wait for memory. */
    EARLIER_REPLIES,

    /** The client's identities, which each write carries, make its writes in flight too large. Ends with a reply. */
    IDENTITIES,

    /** The window of writes in flight is full, or other clients wait for it. Ends in a turn of {@link WriteScheduler}. */
    WRITE_TURN,

    // Before a write or a sync is answered

    /** The write is not applied on this member, or the sync is not released by {@link SyncRequests}. */
    COMMIT,

    // Before a read is answered. Only FRESH_STATE can delay a read that has a submitted write behind it.

    /** The member is not in sync with a quorum. */
    QUORUM,

    /** The client has not read its earlier output. Ends with {@link ClientListener#onDrained}. */
    OWN_OUTPUT,

    /** The reply is large, and the unread output of all clients leaves no memory for it. Ends likewise. */
    SHARED_OUTPUT,

    /** Another member may already have answered a write that affects it. See {@link FreshReads}. */
    FRESH_STATE,

    /** It is a large multiRead, and so is an earlier one of another client. Ends after that is answered. */
    LARGE_READ,

    /** It is the large multiRead that is being prepared, and this batch has had its slice. */
    SLICE,

    /** Reads have used up the time of this batch, or other clients wait for it. Ends in a turn of {@link ReadScheduler}. */
    READ_TURN
}
