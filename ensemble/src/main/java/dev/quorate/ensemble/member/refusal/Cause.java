package dev.quorate.ensemble.member.refusal;

import static dev.quorate.ensemble.member.refusal.Cause.Action.CLOSED_SESSION;
import static dev.quorate.ensemble.member.refusal.Cause.Action.DISCONNECTED;
import static dev.quorate.ensemble.member.refusal.Cause.Action.REFUSED_CONNECTION;
import static dev.quorate.ensemble.member.refusal.Cause.Action.REFUSED_REQUEST;
import static dev.quorate.ensemble.member.refusal.Cause.Action.THROTTLED;
import static dev.quorate.ensemble.member.refusal.Cause.Action.TOLERATED;

import dev.quorate.admin.Limit;
import org.jspecify.annotations.Nullable;

/**
 * Every reason for which a member refuses, delays or disconnects a client. A cause with a {@link Limit} becomes a
 * problem of the ensemble. The text is the end of the log line: it names the setting, or says that the limit is fixed.
 */
public enum Cause {
    // Limits of the client port
    TOTAL_CONNECTIONS(REFUSED_CONNECTION, Limit.CONNECTIONS, "{} (maxCnxns)"),
    DESCRIPTORS(REFUSED_CONNECTION, Limit.OPEN_FILES, "{} (limit on open files: ulimit -n, or LimitNOFILE)"),
    CONNECTIONS_PER_ADDRESS(REFUSED_CONNECTION, Limit.CONNECTIONS_PER_ADDRESS, "{} (maxClientCnxns)"),
    REQUEST_SIZE(DISCONNECTED, Limit.REQUEST_BYTES, "{} (jute.maxbuffer)"),
    MULTI_READ_SIZE(
            DISCONNECTED,
            Limit.REQUEST_BYTES,
            "{}. Give the member more memory, or raise the limit on all requests (jute.maxbuffer)"),
    STALLED(DISCONNECTED, Limit.SLOW_READER, "{} (session timeout, or quorate.slowClientTimeoutMs)"),
    MEMORY_NEEDED(
            DISCONNECTED,
            Limit.UNREAD_BYTES,
            "{}. Give the member more memory (quorate.unreadBytesLimit, or the memory budget)"),
    SOCKET_MEMORY(
            DISCONNECTED,
            Limit.UNREAD_BYTES,
            "{}, and the container is almost out of memory. Give the member more memory (memory limit)"),
    UNSENT_EVENTS(DISCONNECTED, Limit.UNREAD_BYTES, "{} (quorate.unreadBytesLimit)"),

    // Limits of the member and the tree
    UNAPPLIED_WRITES(
            REFUSED_CONNECTION,
            Limit.UNAPPLIED_WRITES,
            "the limit of {} unapplied writes is reached (quorate.unappliedLimit)"),
    UNAPPLIED_BYTES(
            REFUSED_CONNECTION,
            Limit.OUTSTANDING_BYTES,
            "the limit of {} bytes of unapplied writes is reached (derived from quorate.outstandingBytesLimit)"),
    IDENTITIES(
            DISCONNECTED,
            Limit.FIXED,
            "a connection may have at most {} identities of {} bytes in total (fixed limit)"),
    SASL_OVERLOADED(DISCONNECTED, Limit.FIXED, "too many SASL tokens wait to be evaluated (fixed limit)"),
    LOW_DISK_SPACE(
            REFUSED_REQUEST,
            Limit.DISK_SPACE,
            "no quorum has enough free disk space for writes that grow the data. Delete znodes or enlarge the disks"
                    + " (quorate.diskReserveBytes)"),
    TREE_SIZE(
            REFUSED_REQUEST,
            Limit.TREE_BYTES,
            "the write would grow the tree from {} bytes to more than its limit of {} bytes. Delete znodes or give"
                    + " every voter more memory (quorate.treeBytesLimit)"),
    SESSIONS(
            REFUSED_CONNECTION,
            Limit.SESSIONS,
            "the ensemble has reached its limit of {} sessions (derived from quorate.treeBytesLimit)"),
    HARD_QUOTA(REFUSED_REQUEST, Limit.QUOTA, "it brings {} to {} {}, above the {} quota of {}{}"),
    WATCHES(REFUSED_REQUEST, Limit.WATCH_BYTES, Texts.WATCHES),
    RESTORED_WATCHES(DISCONNECTED, Limit.WATCH_BYTES, Texts.WATCHES),
    SESSION_WATCHES(REFUSED_REQUEST, Limit.SESSION_WATCH_BYTES, Texts.SESSION_WATCHES),
    RESTORED_SESSION_WATCHES(DISCONNECTED, Limit.SESSION_WATCH_BYTES, Texts.SESSION_WATCHES),
    REPLY_BYTES(REFUSED_REQUEST, Limit.REPLY_BYTES, "the reply{} would exceed {} bytes (quorate.replyBytesLimit)"),
    TRANSACTION_BYTES(
            REFUSED_REQUEST, Limit.FIXED, "the write exceeds the maximum size of a transaction (fixed limit)"),
    EPHEMERALS(REFUSED_REQUEST, Limit.FIXED, "the session has the maximum number of ephemeral znodes (fixed limit)"),
    ACL_ENTRIES(REFUSED_REQUEST, Limit.FIXED, "the ACL for {} has more than {} entries (fixed limit)"),
    PATH(REFUSED_REQUEST, Limit.FIXED, "path {} exceeds {} characters or {} segments (fixed limit)"),

    // Limits of a tenant
    TENANT_ZNODES(REFUSED_REQUEST, Limit.TENANT_ZNODES, Texts.TENANT_SIZE),
    TENANT_BYTES(REFUSED_REQUEST, Limit.TENANT_BYTES, Texts.TENANT_SIZE),
    TENANT_WATCHES(REFUSED_REQUEST, Limit.TENANT_WATCHES, Texts.TENANT_WATCHES),
    RESTORED_TENANT_WATCHES(DISCONNECTED, Limit.TENANT_WATCHES, Texts.TENANT_WATCHES),
    TENANT_CONNECTIONS(
            DISCONNECTED,
            Limit.TENANT_CONNECTIONS,
            "tenant {} has its limit of {} connections on this member (quorate tenant)"),
    WATCH_RESERVE(
            REFUSED_REQUEST,
            Limit.WATCH_BYTES,
            "tenant {} has most of the {} bytes for watches, and the rest is reserved for other tenants"
                    + " (quorate.watchBytesLimit)"),
    CONNECTION_RESERVE(
            DISCONNECTED,
            Limit.CONNECTIONS,
            "tenant {} has most of the {} connections, and the rest is reserved for other tenants (maxCnxns)"),
    TENANT_REQUEST_RATE(
            THROTTLED,
            Limit.TENANT_REQUEST_RATE,
            "tenant {} exceeds its limit on requests a second on this member (quorate tenant)"),

    // Backpressure, which loses no request
    CONNECTION_OUTSTANDING(THROTTLED, "{} (quorate.connectionOutstandingLimit)"),
    GLOBAL_OUTSTANDING(THROTTLED, "{} (globalOutstandingLimit)"),
    GLOBAL_OUTSTANDING_BYTES(THROTTLED, "{} (quorate.outstandingBytesLimit)"),
    CONNECTION_UNREAD_BYTES(THROTTLED, "{} (quorate.clientQueueBytesLimit)"),
    GLOBAL_UNREAD_BYTES(THROTTLED, "{} (quorate.unreadBytesLimit)"),
    QUOTA_WARNING(TOLERATED, "it brings {} to {} {}, above the {} quota of {}{}"),

    // The member does not serve. Its status says so.
    NOT_SERVING(
            REFUSED_CONNECTION,
            "this member is not serving. It is stopping, is resynchronizing, or has had no quorum for too long"
                    + " (quorate.noQuorumLimitMs)"),
    STOPPED_SERVING(DISCONNECTED, "{}"),
    SEPARATE_TREES_AT_CONNECT(REFUSED_CONNECTION, Texts.SEPARATE_TREES),
    SEPARATE_TREES(DISCONNECTED, Texts.SEPARATE_TREES),
    MIGRATION_AT_CONNECT(REFUSED_CONNECTION, "{}"),
    MIGRATION(DISCONNECTED, "{}"),
    NO_QUORUM(DISCONNECTED, "this member has had no quorum for more than {} ms ({})"),
    HANDSHAKE_WITHOUT_QUORUM(
            REFUSED_CONNECTION, "this member has no quorum, so the client must try another member (fixed limit)"),
    LEASE_LAPSED(
            DISCONNECTED,
            "this member is cut off or its links are slow: no quorum has confirmed the session for two thirds of"
                    + " its timeout of {} ms (fixed limit)"),
    READ_ONLY_UNAVAILABLE(
            REFUSED_CONNECTION,
            "this member is not serving, not even in read-only mode. It is excluded from the quorum, or has not been"
                    + " in sync since it loaded its data and cannot tell which transactions are committed"),
    NOT_READ_ONLY_CLIENT(
            REFUSED_CONNECTION, "this member has no quorum, and the client does not accept read-only mode"),
    RESUME_IN_READ_ONLY_MODE(
            REFUSED_CONNECTION, "this member is in read-only mode, and resuming a session needs a quorum"),
    ZXID_AHEAD_IN_READ_ONLY_MODE(
            REFUSED_CONNECTION, "it has seen zxid 0x{}, but this member is in read-only mode at zxid 0x{}"),

    // The connection does not speak the protocol, like a port scan or a load balancer's check
    HANDSHAKE_TIMEOUT(DISCONNECTED, "{} (quorate.handshakeTimeoutMs)"),
    CONNECT_REQUEST_SIZE(DISCONNECTED, "{} (fixed limit)"),
    MALFORMED_PACKET(DISCONNECTED, "{} (protocol error)"),
    TLS_HANDSHAKE(REFUSED_CONNECTION, "{} (TLS)"),
    WRONG_PROTOCOL(DISCONNECTED, "{} (wrong protocol)"),
    EARLY_REQUEST(DISCONNECTED, "it sent a request before it had a session"),

    // The session is over
    ZXID_AHEAD(
            REFUSED_CONNECTION,
            "it has seen zxid 0x{}, but this ensemble's last zxid is 0x{}. The client comes from another ensemble, or"
                    + " the data was reset or restored. Restart the client"),
    UNKNOWN_SESSION(REFUSED_CONNECTION, "the session has expired or is closed, or the password is wrong"),
    SESSION_ENDED(DISCONNECTED, "its session has expired or is closed"),
    SESSION_MOVED(DISCONNECTED, "another connection has resumed its session"),
    READ_ONLY_TIMEOUT(DISCONNECTED, "it sent nothing within its session timeout of {} ms"),

    // The client may not do this
    DIGEST_DISABLED(DISCONNECTED, "digest authentication is disabled (DigestAuthenticationProvider.enabled)"),
    BAD_AUTH(DISCONNECTED, "auth scheme {} is unsupported or has no credentials"),
    UNAUTHENTICATED(
            DISCONNECTED,
            "it sent a request without authenticating by {} (enforce.auth.schemes, sessionRequireClientSASLAuth)"),
    SASL_FAILED(DISCONNECTED, "SASL authentication failed: {}"),
    SASL_FAILED_BUT_ALLOWED(REFUSED_REQUEST, "SASL authentication failed: {}"),
    SASL_NOT_CONFIGURED(
            REFUSED_REQUEST, "it uses SASL, which this member does not offer (java.security.auth.login.config)"),
    WRONG_ENSEMBLE(DISCONNECTED, "it expects ensemble {}, which is not a name of this one (ensembleAuthName)"),
    TENANT_PASSWORD(DISCONNECTED, "its digest password is not one of tenant {}"),
    INVALID_TENANT(DISCONNECTED, "it has authenticated as two tenants, or with a revoked password"),
    REVOKED(CLOSED_SESSION, "its credentials no longer belong to tenant {} alone"),
    CONFINED(REFUSED_REQUEST, "path {} {}"),
    TENANT_ROOT(REFUSED_REQUEST, "it would delete the root of tenant {} (quorate tenant --delete)"),

    // The member's configuration does not offer this
    RECONFIG_DISABLED(REFUSED_REQUEST, "reconfig is disabled on this member (reconfigEnabled)"),
    TTL_DISABLED(REFUSED_REQUEST, "TTL znodes are disabled on this member (extendedTypesEnabled)"),
    FEATURE_LEVEL(
            REFUSED_REQUEST,
            "it needs feature level {}. 'quorate status' says why the leader has not raised the level"),
    SKIP_ACL(
            REFUSED_CONNECTION,
            "the ensemble has tenants, and this member would let every client use their data. Restart it without"
                    + " skipACL");

    /** What the member did, as the start of the log line. */
    enum Action {
        REFUSED_CONNECTION("Refused a connection from"),
        REFUSED_REQUEST("Refused a request from"),
        DISCONNECTED("Disconnected"),
        CLOSED_SESSION("Closed the session of"),
        THROTTLED("Throttling"),
        TOLERATED("Quota exceeded by a write from");

        private final String text;

        Action(String text) {
            this.text = text;
        }
    }

    /** The texts that two causes share. */
    private static final class Texts {
        static final String SEPARATE_TREES = "a server in the config file has a separate tree (quorate status)";
        static final String WATCHES = "the watches of all sessions would exceed {} bytes (quorate.watchBytesLimit)";
        static final String SESSION_WATCHES =
                "the watches of its session would exceed {} bytes (quorate.sessionWatchBytesLimit)";
        static final String TENANT_SIZE =
                "the write would grow tenant {} to more than its limit of {} {} (quorate tenant)";
        static final String TENANT_WATCHES = "tenant {} has its limit of {} watches on this member (quorate tenant)";
    }

    private final Action action;
    private final @Nullable Limit limit;
    private final String format;

    Cause(Action action, String text) {
        this(action, null, text);
    }

    Cause(Action action, @Nullable Limit limit, String text) {
        this.action = action;
        this.limit = limit;
        this.format = action.text + " client {}{}: " + text;
    }

    /** Returns null if the cause is not a limit, or is one that only slows a client down. */
    public @Nullable Limit limit() {
        return limit;
    }

    /** Returns whether the client lost a request or its connection. */
    public boolean isRefusal() {
        return action != THROTTLED && action != TOLERATED;
    }

    /** Returns the log line in SLF4J's format. The first arguments are the client's address and its session. */
    String format() {
        return format;
    }
}
