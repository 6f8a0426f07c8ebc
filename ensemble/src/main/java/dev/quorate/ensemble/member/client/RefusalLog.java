package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.member.refusal.RefusalCounts;
import dev.quorate.ensemble.member.refusal.Refusals;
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

/** Finds the {@link Cause} and the details of each refusal on the event loop, and reports them to {@link Refusals}. */
final class RefusalLog {
    private final MemberSettings settings;
    private final Refusals refusals;

    RefusalLog(MemberSettings settings, Clock clock, Logger log) {
        this.settings = settings;
        this.refusals = new Refusals(clock::monotonicMs, log);
    }

    Refusals refusals() {
        return refusals;
    }

    void report(Cause cause, Client client, Object... details) {
        refusals.report(cause, client.connection().remoteAddress(), client.sessionId(), client.tenantName(), details);
    }

    void report(Cause cause, ClientConnection connection, long sessionId, Object... details) {
        refusals.report(cause, connection.remoteAddress(), sessionId, RefusalCounts.NO_TENANT, details);
    }

    /** A limit counts for the tenant that has it, also if a superuser meets it. */
    private void reportFor(String tenant, Cause cause, Client client, Object... details) {
        refusals.report(cause, client.connection().remoteAddress(), client.sessionId(), tenant, details);
    }

    void onNotServing(ClientConnection connection, long sessionId) {
        report(Cause.NOT_SERVING, connection, sessionId);
    }

    void onSeparateTrees(ClientConnection connection, long sessionId) {
        report(Cause.SEPARATE_TREES_AT_CONNECT, connection, sessionId);
    }

    void onSeparateTrees(Client client) {
        report(Cause.SEPARATE_TREES, client);
    }

    void onClosedForMigration(ClientConnection connection, long sessionId, Migration migration) {
        report(Cause.MIGRATION_AT_CONNECT, connection, sessionId, closedReason(migration));
    }

    void onClosedForMigration(Client client, Migration migration) {
        report(Cause.MIGRATION, client, closedReason(migration));
    }

    private static String closedReason(Migration migration) {
        return migration.phase() == Migration.Phase.IMPORTING
                ? "the ensemble is importing from ZooKeeper, and serves clients after the cut-over (quorate migrate)"
                : "the ensemble is fenced for an export to ZooKeeper (quorate export --reopen ends that)";
    }

    void onUnappliedWritesLimit(ClientConnection connection, long sessionId) {
        report(Cause.UNAPPLIED_WRITES, connection, sessionId, settings.maxUnapplied());
    }

    void onUnappliedBytesLimit(ClientConnection connection, long sessionId) {
        report(Cause.UNAPPLIED_BYTES, connection, sessionId, settings.maxUnappliedBytes());
    }

    void onZxidAhead(Client client, long sessionId, long lastZxidSeen, long lastZxid) {
        report(
                Cause.ZXID_AHEAD,
                client.connection(),
                sessionId,
                Long.toHexString(lastZxidSeen),
                Long.toHexString(lastZxid));
    }

    void onZxidAheadOfReadOnlyMember(Client client, long lastZxidSeen, long lastZxid) {
        report(Cause.ZXID_AHEAD_IN_READ_ONLY_MODE, client, Long.toHexString(lastZxidSeen), Long.toHexString(lastZxid));
    }

    void onUnknownSession(Client client, long sessionId) {
        report(Cause.UNKNOWN_SESSION, client.connection(), sessionId);
    }

    void onSessionEnded(Client client) {
        report(Cause.SESSION_ENDED, client);
    }

    void onSessionMoved(Client client) {
        report(Cause.SESSION_MOVED, client);
    }

    void onRequestBeforeSession(Client client) {
        report(Cause.EARLY_REQUEST, client);
    }

    void onStoppedServing(Client client, String reason) {
        report(Cause.STOPPED_SERVING, client, reason);
    }

    void onReadOnlyUnavailable(ClientConnection connection, long sessionId) {
        report(Cause.READ_ONLY_UNAVAILABLE, connection, sessionId);
    }

    void onNotReadOnlyClient(Client client, long sessionId) {
        report(Cause.NOT_READ_ONLY_CLIENT, client.connection(), sessionId);
    }

    void onResumeInReadOnlyMode(Client client, long sessionId) {
        report(Cause.RESUME_IN_READ_ONLY_MODE, client.connection(), sessionId);
    }

    void onReadOnlyTimeout(Client client) {
        report(Cause.READ_ONLY_TIMEOUT, client, client.lease().timeoutMs());
    }

    void onNoQuorumLimit(Client client, int limitMs) {
        var setting = limitMs == settings.noQuorumLimitMs() ? Settings.NO_QUORUM_LIMIT_MS : Settings.SYNC_LIMIT;
        report(Cause.NO_QUORUM, client, limitMs, setting.key());
    }

    void onHandshakeWithoutQuorum(ClientConnection connection, long sessionId) {
        report(Cause.HANDSHAKE_WITHOUT_QUORUM, connection, sessionId);
    }

    void onHandshakeWithoutQuorum(Client client) {
        report(Cause.HANDSHAKE_WITHOUT_QUORUM, client);
    }

    void onLeaseLapsed(Client client) {
        report(Cause.LEASE_LAPSED, client, client.lease().timeoutMs());
    }

    void onAuthFailed(Client client, Request.Auth auth) {
        if (auth.scheme().equals(Authentication.DIGEST) && !settings.get(Settings.DIGEST_ENABLED)) {
            report(Cause.DIGEST_DISABLED, client);
        } else if (auth.scheme().equals(Authentication.DIGEST) && auth.credentials() != null) {
            report(Cause.IDENTITIES, client, Authentication.MAX_IDENTITIES, Authentication.MAX_BYTES);
        } else {
            report(Cause.BAD_AUTH, client, LogText.quote(auth.scheme()));
        }
    }

    void onSaslFailed(Client client, String reason, boolean staysConnected) {
        report(staysConnected ? Cause.SASL_FAILED_BUT_ALLOWED : Cause.SASL_FAILED, client, LogText.quote(reason));
    }

    void onUnauthenticated(Client client, Set<String> requiredSchemes) {
        report(Cause.UNAUTHENTICATED, client, String.join(" or ", new TreeSet<>(requiredSchemes)));
    }

    void onSaslNotConfigured(Client client) {
        report(Cause.SASL_NOT_CONFIGURED, client);
    }

    void onSaslOverloaded(Client client) {
        report(Cause.SASL_OVERLOADED, client);
    }

    void onWrongEnsemble(Client client, Request.Auth auth) {
        report(
                Cause.WRONG_ENSEMBLE,
                client,
                LogText.quote(
                        auth.credentials() == null ? "" : auth.credentials().text()));
    }

    void onWrongTenantPassword(Client client, String tenant) {
        report(Cause.TENANT_PASSWORD, client, tenant);
    }

    void onInvalidTenant(Client client) {
        report(Cause.INVALID_TENANT, client);
    }

    void onRevoked(Client client) {
        report(Cause.REVOKED, client, client.tenantName());
    }

    void onTenantConnectionLimit(Client client, Tenant tenant) {
        reportFor(
                tenant.name(),
                Cause.TENANT_CONNECTIONS,
                client,
                tenant.name(),
                tenant.limits().connections());
    }

    void onConnectionReserve(Client client, Tenant tenant, int limit) {
        reportFor(tenant.name(), Cause.CONNECTION_RESERVE, client, tenant.name(), limit);
    }

    void onRateLimited(Client client) {
        report(Cause.TENANT_REQUEST_RATE, client, client.tenantName());
    }

    void onSkipAclWithTenants(ClientConnection connection, long sessionId) {
        report(Cause.SKIP_ACL, connection, sessionId);
    }

    void onLowDiskSpace(Client client) {
        report(Cause.LOW_DISK_SPACE, client);
    }

    void onSessionLimit(Client client, long maxSessions) {
        report(Cause.SESSIONS, client, maxSessions);
    }

    void onReconfigDisabled(Client client) {
        report(Cause.RECONFIG_DISABLED, client);
    }

    void onTtlDisabled(Client client) {
        report(Cause.TTL_DISABLED, client);
    }

    void onFeatureLevelTooLow(Client client, int requiredLevel) {
        report(Cause.FEATURE_LEVEL, client, requiredLevel);
    }

    void onTransactionTooLarge(Client client) {
        report(Cause.TRANSACTION_BYTES, client);
    }

    void onQuotaExceeded(Client client, QuotaViolation quota) {
        report(
                quota.refused() ? Cause.HARD_QUOTA : Cause.QUOTA_WARNING,
                client,
                LogText.quote(quota.path()),
                quota.usage(),
                quota.unit(),
                quota.hard() ? "hard" : "soft",
                quota.limit(),
                quota.hard() && !quota.refused() ? ", which this member does not enforce (enforceQuota)" : "");
    }

    void onRefusedByTree(Client client, Refusal refusal) {
        switch (refusal) {
            case Refusal.Confined confined ->
                report(
                        Cause.CONFINED,
                        client,
                        LogText.quote(confined.path()),
                        client.tenant() == null
                                ? "belongs to a tenant, and the client has none of its credentials"
                                : "is outside the subtree of its tenant " + client.tenantName() + ". Check its chroot");
            case Refusal.TenantRoot root -> report(Cause.TENANT_ROOT, client, root.tenant());
            case Refusal.TenantTooLarge size ->
                reportFor(
                        size.tenant(),
                        size.unit().equals("znodes") ? Cause.TENANT_ZNODES : Cause.TENANT_BYTES,
                        client,
                        size.tenant(),
                        size.limit(),
                        size.unit());
            case Refusal.TooManyTenantWatches watches ->
                reportFor(
                        watches.tenant(),
                        watches.restored() ? Cause.RESTORED_TENANT_WATCHES : Cause.TENANT_WATCHES,
                        client,
                        watches.tenant(),
                        watches.limit());
            case Refusal.WatchReserve reserve ->
                reportFor(
                        reserve.tenant(),
                        Cause.WATCH_RESERVE,
                        client,
                        reserve.tenant(),
                        settings.reads().maxMemberWatchBytes());
            case Refusal.LevelTooLow level -> onFeatureLevelTooLow(client, level.requiredLevel());
            case Refusal.PathTooLong path ->
                report(Cause.PATH, client, LogText.quote(path.path()), ZnodePaths.MAX_LENGTH, ZnodePaths.MAX_DEPTH);
            case Refusal.AclTooLong acl ->
                report(Cause.ACL_ENTRIES, client, LogText.quote(acl.path()), acl.maxEntries());
            case Refusal.TooManyEphemerals ephemerals -> report(Cause.EPHEMERALS, client);
            case Refusal.TreeTooLarge tree -> report(Cause.TREE_SIZE, client, tree.sizeBytes(), tree.limitBytes());
            case Refusal.TooManyWatches watches ->
                report(
                        watches.restored() ? Cause.RESTORED_WATCHES : Cause.WATCHES,
                        client,
                        settings.reads().maxMemberWatchBytes());
            case Refusal.TooManySessionWatches watches ->
                report(
                        watches.restored() ? Cause.RESTORED_SESSION_WATCHES : Cause.SESSION_WATCHES,
                        client,
                        settings.reads().maxWatchBytes());
            case Refusal.ReplyTooLarge reply ->
                report(
                        Cause.REPLY_BYTES,
                        client,
                        reply.path() == null ? "" : " for " + LogText.quote(reply.path()),
                        settings.reads().maxReplyBytes());
        }
    }
}
