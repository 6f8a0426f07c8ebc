package dev.quorate.admin;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The limits because of which a member refuses, delays or disconnects clients. */
public enum Limit {
    TENANT_ZNODES("znodes", Kind.TENANT, "znodes", "writes that add znodes"),
    TENANT_BYTES("bytes", Kind.TENANT, "bytes", "writes that add data"),
    TENANT_CONNECTIONS("connections", Kind.TENANT, "connections", "connections"),
    TENANT_WATCHES("watches", Kind.TENANT, "watches", "watches"),
    TENANT_REQUEST_RATE("requestsPerSecond", Kind.TENANT, "requests a second", "requests"),
    TREE_BYTES("quorate.treeBytesLimit", Kind.SETTING, "bytes", "writes that grow the tree"),
    DISK_SPACE("quorate.diskReserveBytes", Kind.SETTING, "bytes", "writes that add data"),
    CONNECTIONS("maxCnxns", Kind.SETTING, "connections", "connections"),
    CONNECTIONS_PER_ADDRESS("maxClientCnxns", Kind.SETTING, "connections from one address", "connections"),
    WATCH_BYTES("quorate.watchBytesLimit", Kind.SETTING, "bytes", "watches"),
    SESSION_WATCH_BYTES("quorate.sessionWatchBytesLimit", Kind.SETTING, "bytes", "watches"),
    UNAPPLIED_WRITES("quorate.unappliedLimit", Kind.SETTING, "writes", "connections"),
    OUTSTANDING_BYTES("quorate.outstandingBytesLimit", Kind.SETTING, "bytes", "connections"),
    REQUEST_BYTES("jute.maxbuffer", Kind.SETTING, "bytes", "large requests"),
    REPLY_BYTES("quorate.replyBytesLimit", Kind.SETTING, "bytes", "large reads"),
    UNREAD_BYTES("quorate.unreadBytesLimit", Kind.SETTING, "bytes", "clients that read too slowly"),
    SLOW_READER("quorate.slowClientTimeoutMs", Kind.SETTING, "ms", "clients that read too slowly"),
    SESSIONS("sessions", Kind.OTHER, "sessions", "new sessions"),
    OPEN_FILES("openFiles", Kind.OTHER, "connections", "connections"),
    QUOTA("quota", Kind.OTHER, "", "writes"),
    /** The limits that no setting changes, such as the length of a path. The member's log says which. */
    FIXED("fixed", Kind.OTHER, "", "requests");

    /** Where a limit is set. */
    public enum Kind {
        /** In a tenant's field of this name. */
        TENANT,
        /** In the zoo.cfg key of this name. */
        SETTING,
        OTHER
    }

    private static final Map<String, Limit> BY_ID =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Limit::id, Function.identity()));

    private final String id;
    private final Kind kind;
    private final String unit;
    private final String refuses;

    Limit(String id, Kind kind, String unit, String refuses) {
        this.id = id;
        this.kind = kind;
        this.unit = unit;
        this.refuses = refuses;
    }

    /** Returns empty for a limit of a later release. */
    public static Optional<Limit> withId(String id) {
        return Optional.ofNullable(BY_ID.get(id));
    }

    /** Returns the name in statuses, problems and metrics. It must not change. */
    public String id() {
        return id;
    }

    public Kind kind() {
        return kind;
    }

    public String unit() {
        return unit;
    }

    /** Returns what the limit refuses, as a plural noun. */
    public String refuses() {
        return refuses;
    }
}
