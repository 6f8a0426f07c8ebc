package dev.quorate.ensemble.member.client.admission;

/** Why the member does not read a client's socket. {@link ConnectionFlow#poll} selects the first reason that applies. */
public enum Pause {
    /** The socket is read. */
    NONE,

    /** The connect request is not answered yet. */
    HANDSHAKE,

    /** The socket takes no more output, and more is queued than the client may have. It ends when the client reads. */
    UNREAD_OUTPUT,

    /** The client has {@code quorate.connectionOutstandingLimit} unanswered requests. It ends with a reply. */
    OWN_REQUESTS,

    /**
     * All clients together have {@code globalOutstandingLimit} unanswered requests, and this one has its share. It ends
     * with a reply to this client. If this client has no request, it ends with a reply to any other.
     */
    SHARED_REQUESTS,

    /** As {@link #SHARED_REQUESTS}, for {@code quorate.outstandingBytesLimit}. */
    SHARED_REQUEST_BYTES,

    /** A large request has arrived in part, and there is no memory for the rest. It ends when another one is complete. */
    LARGE_REQUEST
}
