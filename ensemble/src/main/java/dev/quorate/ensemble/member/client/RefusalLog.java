package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.ZnodePaths;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.QuotaViolation;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Tenant;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Logs a warning when this member refuses a request or disconnects a client. Each line names the client and the cause.
 * For a limit, it names the setting or says that the limit is fixed. Lines are rate-limited for each cause.
 */
final class RefusalLog {
    private enum Cause {
        NOT_SERVING,
        MIGRATION,
        UNAPPLIED_WRITES,
        UNAPPLIED_BYTES_AT_CONNECT,
        UNAPPLIED_BYTES_AT_WRITE,
        ZXID_AHEAD,
        UNKNOWN_SESSION,
        SESSION_ENDED,
        SESSION_MOVED,
        EARLY_REQUEST,
        STOPPED_SERVING,
        READ_ONLY_UNAVAILABLE,
        NOT_READ_ONLY_CLIENT,
        RESUME_IN_READ_ONLY_MODE,
        READ_ONLY_TIMEOUT,
        NO_QUORUM,
        HANDSHAKE_WITHOUT_QUORUM,
        LEASE_LAPSED,
        IDENTITIES,
        BAD_AUTH,
        UNAUTHENTICATED,
        SASL_FAILED,
        SASL_NOT_CONFIGURED,
        SASL_OVERLOADED,
        WRONG_ENSEMBLE,
        LOW_DISK_SPACE,
        TREE_SIZE,
        SESSIONS,
        RECONFIG_DISABLED,
        FEATURE_LEVEL,
        TTL_DISABLED,
        HARD_QUOTA,
        QUOTA_WARNING,
        WATCHES,
        RESTORED_WATCHES,
        REPLY_BYTES,
        TRANSACTION_BYTES,
        EPHEMERALS,
        ACL_ENTRIES,
        PATH,
        CONFINED,
        TENANT_ROOT,
        TENANT_SIZE,
        TENANT_WATCHES,
        TENANT_CONNECTIONS,
        TENANT_PASSWORD,
        INVALID_TENANT,
        REVOKED,
        SKIP_ACL
    }

    private static final String TRY_ANOTHER_MEMBER =
            "this member has no quorum, so the client must try another member (fixed limit)";
    private static final String REFUSED_CONNECTION = "Refused a connection from";
    private static final String REFUSED_REQUEST = "Refused a request from";
    private static final String DISCONNECTED = "Disconnected";
    private static final String TENANT_LIMIT = " (quorate tenant)";

    private final MemberSettings settings;
    private final Clock clock;
    private final RateLimitedLog log;

    RefusalLog(MemberSettings settings, Clock clock, Logger log) {
        this.settings = settings;
        this.clock = clock;
        this.log = new RateLimitedLog(log);
    }

    void onNotServing(ClientConnection connection, long sessionId) {
        warn(
                Cause.NOT_SERVING,
                REFUSED_CONNECTION,
                connection,
                sessionId,
                "this member is not serving. It is stopping, is resynchronizing, or has had no quorum for more than "
                        + settings.noQuorumLimitMs() + " ms (quorate.noQuorumLimitMs)");
    }

    void onClosedForMigration(ClientConnection connection, long sessionId, Migration migration) {
        warn(Cause.MIGRATION, REFUSED_CONNECTION, connection, sessionId, closedReason(migration));
    }

    void onClosedForMigration(Client client, Migration migration) {
        warn(Cause.MIGRATION, DISCONNECTED, client, closedReason(migration));
    }

    private static String closedReason(Migration migration) {
        return migration.phase() == Migration.Phase.IMPORTING
                ? "the ensemble is importing from ZooKeeper, and serves clients after the cut-over (quorate migrate)"
                : "the ensemble is fenced for an export to ZooKeeper (quorate export --reopen ends that)";
    }

    void onUnappliedWritesLimit(ClientConnection connection, long sessionId) {
        warn(
                Cause.UNAPPLIED_WRITES,
                REFUSED_CONNECTION,
                connection,
                sessionId,
                "the limit of " + settings.maxUnapplied() + " unapplied writes is reached (quorate.unappliedLimit)");
    }

    void onUnappliedBytesLimit(ClientConnection connection, long sessionId) {
        warn(Cause.UNAPPLIED_BYTES_AT_CONNECT, REFUSED_CONNECTION, connection, sessionId, unappliedBytesReason());
    }

    void onUnappliedBytesLimit(Client client) {
        warn(Cause.UNAPPLIED_BYTES_AT_WRITE, DISCONNECTED, client, unappliedBytesReason());
    }

    void onZxidAhead(Client client, long sessionId, long lastZxidSeen, long lastZxid) {
        warn(
                Cause.ZXID_AHEAD,
                REFUSED_CONNECTION,
                client.connection(),
                sessionId,
                "it has seen zxid 0x" + Long.toHexString(lastZxidSeen) + ", but this ensemble's last zxid is 0x"
                        + Long.toHexString(lastZxid) + ". The client comes from another ensemble, or the data was"
                        + " reset or restored. Restart the client");
    }

    void onZxidAheadOfReadOnlyMember(Client client, long lastZxidSeen, long lastZxid) {
        warn(
                Cause.ZXID_AHEAD,
                REFUSED_CONNECTION,
                client,
                "it has seen zxid 0x" + Long.toHexString(lastZxidSeen)
                        + ", but this member is in read-only mode at zxid 0x" + Long.toHexString(lastZxid));
    }

    void onUnknownSession(Client client, long sessionId) {
        warn(
                Cause.UNKNOWN_SESSION,
                REFUSED_CONNECTION,
                client.connection(),
                sessionId,
                "the session has expired or is closed, or the password is wrong");
    }

    void onSessionEnded(Client client) {
        warn(Cause.SESSION_ENDED, DISCONNECTED, client, "its session has expired or is closed");
    }

    void onSessionMoved(Client client) {
        warn(Cause.SESSION_MOVED, DISCONNECTED, client, "another connection has resumed its session");
    }

    void onRequestBeforeSession(Client client) {
        warn(Cause.EARLY_REQUEST, DISCONNECTED, client, "it sent a request before it had a session");
    }

    void onStoppedServing(Client client, String reason) {
        warn(Cause.STOPPED_SERVING, DISCONNECTED, client, reason);
    }

    void onReadOnlyUnavailable(ClientConnection connection, long sessionId) {
        warn(
                Cause.READ_ONLY_UNAVAILABLE,
                REFUSED_CONNECTION,
                connection,
                sessionId,
                "this member is not serving, not even in read-only mode. It is excluded from the quorum, or has not"
                        + " been in sync since it loaded its data and cannot tell which transactions are committed");
    }

    void onNotReadOnlyClient(Client client, long sessionId) {
        warn(
                Cause.NOT_READ_ONLY_CLIENT,
                REFUSED_CONNECTION,
                client.connection(),
                sessionId,
                "this member has no quorum, and the client does not accept read-only mode");
    }

    void onResumeInReadOnlyMode(Client client, long sessionId) {
        warn(
                Cause.RESUME_IN_READ_ONLY_MODE,
                REFUSED_CONNECTION,
                client.connection(),
                sessionId,
                "this member is in read-only mode, and resuming a session needs a quorum");
    }

    void onReadOnlyTimeout(Client client) {
        warn(
                Cause.READ_ONLY_TIMEOUT,
                DISCONNECTED,
                client,
                "it sent nothing within its session timeout of "
                        + client.lease().timeoutMs() + " ms");
    }

    void onNoQuorumLimit(Client client) {
        warn(
                Cause.NO_QUORUM,
                DISCONNECTED,
                client,
                "this member has had no quorum for more than " + settings.noQuorumLimitMs()
                        + " ms (quorate.noQuorumLimitMs)");
    }

    void onHandshakeWithoutQuorum(ClientConnection connection, long sessionId) {
        warn(Cause.HANDSHAKE_WITHOUT_QUORUM, REFUSED_CONNECTION, connection, sessionId, TRY_ANOTHER_MEMBER);
    }

    void onHandshakeWithoutQuorum(Client client) {
        warn(Cause.HANDSHAKE_WITHOUT_QUORUM, REFUSED_CONNECTION, client, TRY_ANOTHER_MEMBER);
    }

    void onLeaseLapsed(Client client) {
        warn(
                Cause.LEASE_LAPSED,
                DISCONNECTED,
                client,
                "this member has had no contact with a leader, and the session is unconfirmed for two thirds"
                        + " of the session timeout of " + client.lease().timeoutMs() + " ms (fixed limit)");
    }

    void onAuthFailed(Client client, Request.Auth auth) {
        if (auth.scheme().equals(Authentication.DIGEST) && !settings.get(Settings.DIGEST_ENABLED)) {
            warn(
                    Cause.BAD_AUTH,
                    DISCONNECTED,
                    client,
                    "digest authentication is disabled (DigestAuthenticationProvider.enabled)");
        } else if (auth.scheme().equals(Authentication.DIGEST) && auth.credentials() != null) {
            warn(
                    Cause.IDENTITIES,
                    DISCONNECTED,
                    client,
                    "a connection may have at most "
                            + Authentication.MAX_IDENTITIES + " identities of " + Authentication.MAX_BYTES
                            + " bytes in total (fixed limit)");
        } else {
            warn(
                    Cause.BAD_AUTH,
                    DISCONNECTED,
                    client,
                    "auth scheme " + LogText.quote(auth.scheme()) + " is unsupported or has no credentials");
        }
    }

    void onUnauthenticated(Client client, Set<String> requiredSchemes) {
        warn(
                Cause.UNAUTHENTICATED,
                DISCONNECTED,
                client,
                "it sent a request without authenticating by " + String.join(" or ", new TreeSet<>(requiredSchemes))
                        + " (enforce.auth.schemes, sessionRequireClientSASLAuth)");
    }

    void onSaslFailed(Client client, String reason, boolean staysConnected) {
        warn(
                Cause.SASL_FAILED,
                staysConnected ? REFUSED_REQUEST : DISCONNECTED,
                client,
                "SASL authentication failed: " + LogText.quote(reason));
    }

    void onSaslNotConfigured(Client client) {
        warn(
                Cause.SASL_NOT_CONFIGURED,
                REFUSED_REQUEST,
                client,
                "it uses SASL, which this member does not offer (java.security.auth.login.config)");
    }

    void onSaslOverloaded(Client client) {
        warn(Cause.SASL_OVERLOADED, DISCONNECTED, client, "too many SASL tokens wait to be evaluated (fixed limit)");
    }

    void onWrongEnsemble(Client client, Request.Auth auth) {
        String name = auth.credentials() == null ? "" : auth.credentials().text();
        warn(
                Cause.WRONG_ENSEMBLE,
                DISCONNECTED,
                client,
                "it expects ensemble " + LogText.quote(name) + ", which is not a name of this one (ensembleAuthName)");
    }

    void onWrongTenantPassword(Client client, String tenant) {
        warn(Cause.TENANT_PASSWORD, DISCONNECTED, client, "its digest password is not one of tenant " + tenant);
    }

    void onInvalidTenant(Client client) {
        warn(
                Cause.INVALID_TENANT,
                DISCONNECTED,
                client,
                "it has authenticated as two tenants, or with a revoked password");
    }

    void onRevoked(Client client) {
        warn(
                Cause.REVOKED,
                "Closed the session of",
                client,
                "its credentials no longer belong to tenant " + client.tenantName() + " alone");
    }

    void onTenantConnectionLimit(Client client, Tenant tenant) {
        warn(
                Cause.TENANT_CONNECTIONS,
                DISCONNECTED,
                client,
                "tenant " + tenant.name() + " has its limit of "
                        + tenant.limits().connections() + " connections on this member" + TENANT_LIMIT);
    }

    void onSkipAclWithTenants(ClientConnection connection, long sessionId) {
        warn(
                Cause.SKIP_ACL,
                REFUSED_CONNECTION,
                connection,
                sessionId,
                "the ensemble has tenants, and this member would let every client use their data. Restart it without skipACL");
    }

    void onLowDiskSpace(Client client) {
        warn(
                Cause.LOW_DISK_SPACE,
                REFUSED_REQUEST,
                client,
                "no quorum has enough free disk space for writes that"
                        + " grow the data. Delete znodes or enlarge the disks (quorate.diskReserveBytes)");
    }

    void onSessionLimit(Client client, long maxSessions) {
        warn(
                Cause.SESSIONS,
                REFUSED_CONNECTION,
                client,
                "the ensemble has reached its limit of " + maxSessions
                        + " sessions (derived from quorate.treeBytesLimit)");
    }

    void onReconfigDisabled(Client client) {
        warn(Cause.RECONFIG_DISABLED, REFUSED_REQUEST, client, "reconfig is disabled on this member (reconfigEnabled)");
    }

    void onTtlDisabled(Client client) {
        warn(
                Cause.TTL_DISABLED,
                REFUSED_REQUEST,
                client,
                "TTL znodes are disabled on this member (extendedTypesEnabled)");
    }

    void onQuotaExceeded(Client client, QuotaViolation quota) {
        String reason = "it brings " + LogText.quote(quota.path()) + " to " + quota.usage() + " " + quota.unit()
                + ", above the " + (quota.hard() ? "hard" : "soft") + " quota of " + quota.limit();
        if (quota.refused()) {
            warn(Cause.HARD_QUOTA, REFUSED_REQUEST, client, reason);
        } else {
            warn(
                    Cause.QUOTA_WARNING,
                    "Quota exceeded by a write from",
                    client,
                    quota.hard() ? reason + ", which this member does not enforce (enforceQuota)" : reason);
        }
    }

    void onFeatureLevelTooLow(Client client, int requiredLevel) {
        warn(
                Cause.FEATURE_LEVEL,
                REFUSED_REQUEST,
                client,
                "it needs feature level " + requiredLevel
                        + ". Once all members are upgraded, raise the level: send {\"level\": " + requiredLevel
                        + "} to POST /v1/level of the admin API. The operator does so after levelSettleSeconds");
    }

    void onTransactionTooLarge(Client client) {
        warn(
                Cause.TRANSACTION_BYTES,
                REFUSED_REQUEST,
                client,
                "the write exceeds the maximum size of a transaction (fixed limit)");
    }

    void onRefusedByTree(Client client, Refusal refusal) {
        TenantShare share = client.tenant();
        if (share != null) {
            share.onRefused(refusal);
        }
        switch (refusal) {
            case Refusal.Confined confined ->
                warn(
                        Cause.CONFINED,
                        REFUSED_REQUEST,
                        client,
                        "path " + LogText.quote(confined.path())
                                + (share == null
                                        ? " belongs to a tenant, and the client has none of its credentials"
                                        : " is outside the subtree of its tenant " + share.name()
                                                + ". Check its chroot"));
            case Refusal.TenantRoot root ->
                warn(
                        Cause.TENANT_ROOT,
                        REFUSED_REQUEST,
                        client,
                        "it would delete the root of tenant " + root.tenant() + " (quorate tenant --delete)");
            case Refusal.TenantTooLarge size ->
                warn(
                        Cause.TENANT_SIZE,
                        REFUSED_REQUEST,
                        client,
                        "the write would grow tenant " + size.tenant() + " to more than its limit of " + size.limit()
                                + " " + size.unit() + TENANT_LIMIT);
            case Refusal.TooManyTenantWatches watches ->
                warn(
                        Cause.TENANT_WATCHES,
                        watches.restored() ? DISCONNECTED : REFUSED_REQUEST,
                        client,
                        "tenant " + watches.tenant() + " has its limit of " + watches.limit()
                                + " watches on this member" + TENANT_LIMIT);
            case Refusal.LevelTooLow level -> onFeatureLevelTooLow(client, level.requiredLevel());
            case Refusal.PathTooLong path ->
                warn(
                        Cause.PATH,
                        REFUSED_REQUEST,
                        client,
                        "path " + LogText.quote(path.path()) + " exceeds " + ZnodePaths.MAX_LENGTH + " characters or "
                                + ZnodePaths.MAX_DEPTH + " segments (fixed limit)");
            case Refusal.AclTooLong acl ->
                warn(
                        Cause.ACL_ENTRIES,
                        REFUSED_REQUEST,
                        client,
                        "the ACL for " + LogText.quote(acl.path()) + " has more than " + acl.maxEntries()
                                + " entries (fixed limit)");
            case Refusal.TooManyEphemerals ephemerals ->
                warn(
                        Cause.EPHEMERALS,
                        REFUSED_REQUEST,
                        client,
                        "the session has the maximum number of ephemeral znodes (fixed limit)");
            case Refusal.TreeTooLarge tree ->
                warn(
                        Cause.TREE_SIZE,
                        REFUSED_REQUEST,
                        client,
                        "the write would grow the tree from " + tree.sizeBytes() + " bytes to more than its limit of "
                                + tree.limitBytes()
                                + " bytes. Delete znodes or give every voter more memory (quorate.treeBytesLimit)");
            case Refusal.TooManyWatches watches ->
                warn(
                        watches.restored() ? Cause.RESTORED_WATCHES : Cause.WATCHES,
                        watches.restored() ? DISCONNECTED : REFUSED_REQUEST,
                        client,
                        "the watches of all sessions would exceed "
                                + settings.reads().maxMemberWatchBytes()
                                + " bytes (quorate.watchBytesLimit), or its own "
                                + settings.reads().maxWatchBytes()
                                + " bytes (quorate.sessionWatchBytesLimit)");
            case Refusal.ReplyTooLarge reply ->
                warn(
                        Cause.REPLY_BYTES,
                        REFUSED_REQUEST,
                        client,
                        "the reply" + (reply.path() == null ? "" : " for " + LogText.quote(reply.path()))
                                + " would exceed " + settings.reads().maxReplyBytes()
                                + " bytes (quorate.replyBytesLimit)");
        }
    }

    private String unappliedBytesReason() {
        return "the limit of " + settings.maxUnappliedBytes()
                + " bytes of unapplied writes is reached (derived from quorate.outstandingBytesLimit)";
    }

    private void warn(Cause cause, String action, Client client, String reason) {
        warn(cause, action, client.connection(), client.sessionId(), reason);
    }

    private void warn(Cause cause, String action, ClientConnection connection, long sessionId, String reason) {
        log.warn(
                clock.monotonicMs(),
                cause,
                "{} client {}{}: {}",
                action,
                connection.remoteAddress(),
                sessionId == 0 ? "" : " (session 0x" + Long.toHexString(sessionId) + ")",
                reason);
    }
}
