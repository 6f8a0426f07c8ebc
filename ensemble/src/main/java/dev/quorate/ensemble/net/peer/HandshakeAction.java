package dev.quorate.ensemble.net.peer;

/** What a {@link PeerHandshake} asks of its connection, which performs the actions in order. */
public sealed interface HandshakeAction {
    enum Timer {
        /** Limits the whole handshake. */
        DEADLINE,
        /** The time that the old link has to deliver something. */
        GRACE,
        /** Asks the twin detector again. */
        ADMISSION
    }

    /** Why a connection was refused. The log is rate-limited for each cause. */
    enum Cause {
        TOO_MANY_UNAUTHENTICATED,
        BAD_FRAME,
        INCOMPATIBLE_HELLO,
        OLD_RELEASE,
        WRONG_KEY,
        TLS_HANDSHAKE,
        WRONG_CERTIFICATE,
        LOCAL_DISK_ROLLBACK,
        PEER_DISK_ROLLBACK,
        TWIN,
        REFUSED_BY_PEER
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Send(FrameKind kind, byte[] body) implements HandshakeAction {}

    /** Call {@link PeerHandshake#onTimer} after the delay, unless the connection has closed. */
    record StartTimer(Timer timer, long delayMs) implements HandshakeAction {}

    /** Open another connection. */
    record Identify(Dial.ForIdentification dial) implements HandshakeAction {}

    /**
     * The peer has passed every check.
     *
     * @param decides whether this member has the larger id. It must then {@link PeerHandshake#adopt} or close
     */
    record Admitted(boolean decides) implements HandshakeAction {}

    /** The peer has made this connection the link. A later link has a larger order. */
    record Adopted(long order) implements HandshakeAction {}

    /** Pass the peer's evidence against this member's disk to the rollback detector, on the loop. */
    record ReportRollback(String evidence) implements HandshakeAction {}

    /** Count and log that this member refuses the connection. */
    record Refused(Cause cause, String reason) implements HandshakeAction {}

    /** Log that the dialed member has refused the connection. */
    record RefusedByPeer(String reason) implements HandshakeAction {}

    record Close(String reason) implements HandshakeAction {}
}
