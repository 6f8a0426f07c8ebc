package dev.quorate.ensemble.admin;

import static dev.quorate.ensemble.admin.PrometheusWriter.NS_PER_MS;

import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.member.health.LinkHealth;
import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.Latencies;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Declares the metrics that ZooKeeper does not have. Only the Prometheus page reports them. The suppliers are called from
 * any thread.
 */
public record QuorateMetrics(
        Latencies latencies,
        ClientMetrics clients,
        LongSupplier unwritablePeerMessages,
        LongSupplier droppedAuditEvents) {
    private static final List<String> ROLES =
            List.of("leader", "follower", "observer", "looking", "founding", "stopped");

    void write(MemberView view, PrometheusWriter out) {
        addProtocolMetrics(view, out);
        addLearnerMetrics(view, out);
        addDataMetrics(view, out);
        addFailureCounts(out);
        addLatencyMetrics(out);
    }

    private static void addProtocolMetrics(MemberView view, PrometheusWriter out) {
        var peer = view.status().peer();
        out.labeled(ROLES, List.of("role"), List::of)
                .gauge(
                        "role",
                        "1 for this member's current role, 0 for the others.",
                        role -> role.equals(view.role()) ? 1 : 0);
        out.labeled(List.of(view.status().identity().zone()), List.of("zone"), List::of)
                .gauge("zone_info", "Always 1. The label zone is this member's availability zone, or empty.", _ -> 1);
        out.gauge(
                "leader_id",
                "Id of the leader that this member knows. If it knows none: 0, or -1 with a server.0.",
                MemberIds.leaderNumber(peer.leader(), peer.configuration()));
        out.gauge("epoch", "Epoch of this member's history.", peer.epoch());
        out.gauge("in_sync", "1 if this member is in sync with a quorum, otherwise 0.", peer.inSync() ? 1 : 0);
        out.gauge("last_logged_zxid", "Zxid of the last transaction in this member's log.", peer.lastLoggedZxid());
        out.gauge(
                "committed_zxid",
                "Zxid of the last transaction that this member knows to be committed.",
                peer.committedZxid());
        out.gauge(
                "last_applied_zxid",
                "Zxid of the last transaction applied to the tree.",
                view.status().tree().appliedZxid());
        out.counter("elections", "Number of elections that this process has taken part in.", peer.elections());
        out.counter(
                "unplanned_elections",
                "Number of times that this process lost its leader or its leadership without a hand-over.",
                peer.unplannedElections());
        out.labeled(
                        view.status().links(),
                        List.of("id"),
                        link -> List.of(Integer.toString(MemberIds.number(link.member()))))
                .gauge(
                        "peer_round_trip_ms",
                        "Shortest of the last five round trips to a peer, in milliseconds. 0 until there are five.",
                        LinkHealth.Link::roundTripMs);
    }

    private static void addLearnerMetrics(MemberView view, PrometheusWriter out) {
        var learners = out.labeled(
                view.status().peer().learners(),
                List.of("id"),
                learner -> List.of(Integer.toString(MemberIds.number(learner.id()))));
        learners.gauge(
                "learner_lag",
                "Number of transactions that a learner has not acknowledged. Only the leader reports it.",
                view::lag);
        learners.gauge(
                "learner_in_sync",
                "1 if a learner is in sync, otherwise 0. Only the leader reports it.",
                learner -> learner.inSync() ? 1 : 0);
    }

    private static void addDataMetrics(MemberView view, PrometheusWriter out) {
        var tree = view.status().tree();
        var work = view.status().work();
        var disk = view.status().disk();
        out.counter(
                "apply_time_ms",
                "Total time spent applying transactions, in milliseconds.",
                work.applyNs() / NS_PER_MS);
        out.counter("snapshots_taken", "Number of snapshots taken.", work.snapshots());
        out.gauge(
                "container_backlog",
                "Empty containers and expired TTL znodes that znode.container.maxPerMinute holds back. The leader"
                        + " counts them once a minute.",
                work.reapBacklog());
        out.gauge(
                "migration_phase",
                "Phase of a live migration: 0 none, 1 importing, 2 imported, 3 exporting, 4 fenced.",
                tree.migration().migration().phase().code());
        out.gauge(
                "sessions_with_zookeeper_password",
                "Number of imported or exportable sessions, whose password can be computed from their id.",
                tree.migration().sessionsWithZooKeeperPassword());
        out.gauge(
                "tree_size_bytes",
                "Estimated heap use of the znodes, ACLs and sessions, in bytes.",
                tree.size().bytes());
        out.gauge(
                "tree_size_limit_bytes",
                "Limit on the size of the tree, in bytes, or 0 for none. It is enforced from feature level 2.",
                tree.size().limitBytes());
        out.counter(
                "tree_size_refusals",
                "Number of writes in the whole ensemble that the limit has refused.",
                tree.size().refusals());
        out.gauge("disk_usable_bytes", "Free disk space, in bytes.", disk.usableBytes());
        out.gauge("disk_short", "1 if the free disk space is below the reserve, otherwise 0.", disk.isLow() ? 1 : 0);
        out.gauge(
                "writes_refused",
                "1 if writes that grow the data are refused because no quorum has free space, otherwise 0.",
                disk.rejectingWrites() ? 1 : 0);
        out.gauge(
                "log_queue_bytes",
                "Size of the transactions waiting to be written to the log, in bytes.",
                disk.queuedBytes());
    }

    private void addFailureCounts(PrometheusWriter out) {
        out.counter(
                "log_lines_dropped",
                "Number of log lines that were not written, because the output was stalled or failed.",
                Logging.droppedLines());
        out.counter(
                "malformed_requests",
                "Number of client connections closed because of a malformed request.",
                clients.malformed.sum());
        out.counter(
                "slow_clients_closed",
                "Number of client connections closed because the client stalled, or fell behind on its events.",
                clients.slowClosed.sum());
        out.counter(
                "peer_messages_unwritable",
                "Messages to other members that could not be encoded. Each one closed its connection.",
                unwritablePeerMessages.getAsLong());
        out.counter(
                "audit_events_dropped",
                "Audit events that were not written, because the output was too slow or failed.",
                droppedAuditEvents.getAsLong());
    }

    private void addLatencyMetrics(PrometheusWriter out) {
        out.summary("request_latency_ms", "Request latency since the start, in milliseconds.", latencies.request);
        out.histogram(
                "quorate_request_duration_seconds",
                "Time from the arrival of a client request until its reply, in seconds.",
                latencies.request);
        out.histogram("quorate_fsync_duration_seconds", "Duration of fsync calls, in seconds.", latencies.fsync);
        out.histogram(
                "quorate_commit_duration_seconds",
                "Time from the leader's proposal of a transaction until its commit, in seconds.",
                latencies.commit);
        out.histogram("quorate_snapshot_duration_seconds", "Duration of snapshots, in seconds.", latencies.snapshot);
        out.histogram(
                "quorate_election_duration_seconds",
                "Time from the start of an election until this member is in sync, in seconds.",
                latencies.election);
    }
}
