package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.client.diagnostics.SlowRequests;
import dev.quorate.ensemble.member.history.SnapshotTaker;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.replica.DigestLog;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.ReplicationMetrics;
import dev.quorate.ensemble.metrics.SessionMetrics;
import dev.quorate.ensemble.tree.TreeListings;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives the admin API read access to the details that a {@link Status} omits: sessions, watches, ephemeral znodes,
 * digests, the latest snapshot and metrics. Methods run on the event loop unless their comment says otherwise.
 */
public final class MemberInspector {
    private final Replica replica;
    private final RoleManager roles;
    private final SnapshotTaker snapshots;
    private final ReplicationMetrics metrics;
    private final ClientTable clients;
    private final Clock clock;

    /** @param expiresMs when the leader expires the session unless it is touched, in milliseconds since 1970 */
    public record SessionExpiry(long id, int timeoutMs, long expiresMs) {}

    MemberInspector(
            Replica replica,
            RoleManager roles,
            SnapshotTaker snapshots,
            ReplicationMetrics metrics,
            ClientTable clients,
            Clock clock) {
        this.replica = replica;
        this.roles = roles;
        this.snapshots = snapshots;
        this.metrics = metrics;
        this.clients = clients;
        this.clock = clock;
    }

    /** The result is valid only for the current input of the loop, because a snapshot may replace the tree. */
    public TreeListings tree() {
        return replica.tree().listings();
    }

    /** Returns a slice of the sessions in the order of their ids. Only a leader knows when they expire. */
    public List<SessionExpiry> sessionsAfter(long sessionId, int limit) {
        long nowMs = clock.monotonicMs();
        long wallOffsetMs = clock.wallMs() - nowMs;
        return tree().sessionsAfter(sessionId, limit).stream()
                .map(session -> new SessionExpiry(
                        session.id(),
                        session.timeoutMs(),
                        wallOffsetMs
                                + roles.duties().sessionDeadlineMs(session.id()).orElse(nowMs + session.timeoutMs())))
                .toList();
    }

    /** Returns null unless the session is connected to this member. */
    public ClientTable.@Nullable Connected connected(long sessionId) {
        return clients.connected(sessionId);
    }

    public SlowRequests slowRequests() {
        return clients.slowRequests();
    }

    public Tenants tenants() {
        return replica.tree().tenants();
    }

    public long treeDigest() {
        return replica.tree().digest();
    }

    public List<DigestLog.Digest> digests() {
        return replica.digests().list();
    }

    public SnapshotTaker.Latest latestSnapshot() {
        return snapshots.latest();
    }

    /** Any thread may call this. */
    public ReplicationMetrics metrics() {
        return metrics;
    }

    /** Any thread may call this. */
    public SessionMetrics sessionMetrics() {
        return clients.metrics();
    }
}
