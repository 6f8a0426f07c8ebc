package dev.quorate.ensemble.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quorate.ensemble.admin.Metric.Counter;
import dev.quorate.ensemble.admin.Metric.Counts;
import dev.quorate.ensemble.admin.Metric.Gauge;
import dev.quorate.ensemble.admin.Metric.Summary;
import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.Latencies;
import dev.quorate.ensemble.metrics.Range;
import dev.quorate.ensemble.metrics.ReplicationMetrics;
import dev.quorate.ensemble.metrics.RequestType;
import dev.quorate.ensemble.metrics.SessionMetrics;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * ZooKeeper's metrics that {@code mntr} and the Prometheus page report alike. The metrics of ZooKeeper's request
 * processors, caches and throttles are absent, because this server has no such stages.
 */
public record ZooKeeperMetrics(
        Latencies latencies,
        ClientMetrics clients,
        ReplicationMetrics replication,
        SessionMetrics sessions,
        Handshakes handshakes) {
    /** The TLS handshakes of the client ports. */
    public record Handshakes(LongSupplier outstanding, LongSupplier failed) {}

    List<Metric> list(MemberView view) {
        var metrics = new ArrayList<Metric>();
        addClientMetrics(metrics);
        addRequestCounts(metrics);
        addSessionMetrics(metrics);
        addReplicationMetrics(metrics);
        if (view.isLeader()) {
            addLeaderMetrics(view, metrics);
        }
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            metrics.add(new Gauge(
                    "open_file_descriptor_count",
                    "Number of open file descriptors.",
                    unix.getOpenFileDescriptorCount()));
            metrics.add(new Gauge(
                    "max_file_descriptor_count", "Limit on open file descriptors.", unix.getMaxFileDescriptorCount()));
        }
        return metrics;
    }

    private void addClientMetrics(List<Metric> metrics) {
        metrics.add(new Summary("readlatency", "Latency of reads and pings, in milliseconds.", clients.readLatencyNs));
        metrics.add(
                new Summary("updatelatency", "Latency of writes and syncs, in milliseconds.", clients.updateLatencyNs));
        metrics.add(new Counter(
                "bytes_received_count", "Size of all client requests, in bytes.", clients.receivedBytes.sum()));
        metrics.add(new Counter("response_bytes", "Size of all replies, in bytes.", clients.totalReplyBytes.sum()));
        metrics.add(new Counter("watch_bytes", "Size of all watch events, in bytes.", clients.watchEventBytes.sum()));
        addSizes(metrics, "client_response_size", "reply", clients.replyBytes);
        metrics.add(
                new Counter("connection_request_count", "Number of connect requests.", clients.connectRequests.sum()));
        metrics.add(new Counter(
                "connection_revalidate_count",
                "Number of connect requests that resume a session.",
                clients.resumeRequests.sum()));
        metrics.add(new Counter(
                "connection_drop_count",
                "Number of closed connections that had a session.",
                clients.droppedConnections.sum()));
        metrics.add(new Counter(
                "sessionless_connections_expired",
                "Number of connections closed because they sent no connect request.",
                clients.handshakeTimeouts.sum()));
        metrics.add(new Counter("auth_failed_count", "Number of failed authentications.", clients.authFailures.sum()));
        metrics.add(new Counter(
                "revalidate_count",
                "The same as connection_revalidate_count, because every resumed session is validated by the leader.",
                clients.resumeRequests.sum()));
        metrics.add(new Gauge(
                "outstanding_tls_handshake",
                "Number of TLS handshakes of clients that are in progress.",
                handshakes.outstanding().getAsLong()));
        metrics.add(new Counter(
                "unsuccessful_handshake",
                "Number of TLS handshakes of clients that failed or timed out.",
                handshakes.failed().getAsLong()));
    }

    private void addRequestCounts(List<Metric> metrics) {
        long total = 0;
        for (var type : RequestType.values()) {
            long count = clients.answered(type).sum();
            total += count;
            if (type != RequestType.OTHER) {
                var name = type.name().toLowerCase(Locale.ROOT);
                metrics.add(new Counter("op_count_" + name, "Number of answered " + name + " requests.", count));
            }
        }
        metrics.add(new Counter("op_count_total", "Number of answered requests, without connect requests.", total));
    }

    private void addSessionMetrics(List<Metric> metrics) {
        metrics.add(new Gauge("local_sessions", "Always 0, because every session is global.", 0));
        metrics.add(new Counts(
                "node_created_watch_count",
                "Number of sessions notified per creation of a znode.",
                sessions.createdWatches.values()));
        metrics.add(new Counts(
                "node_deleted_watch_count",
                "Number of sessions notified per deletion of a znode.",
                sessions.deletedWatches.values()));
        metrics.add(new Counts(
                "node_changed_watch_count",
                "Number of sessions notified per change of a znode's data.",
                sessions.changedWatches.values()));
        metrics.add(new Counts(
                "node_children_watch_count",
                "Number of sessions notified per change of a znode's children.",
                sessions.childrenWatches.values()));
        metrics.add(new Counter(
                "ensemble_auth_success",
                "Number of ensemble authentications with a matching name.",
                sessions.ensembleAuthSuccesses.sum()));
        metrics.add(new Counter(
                "ensemble_auth_fail",
                "Number of ensemble authentications with a wrong name.",
                sessions.ensembleAuthFailures.sum()));
        metrics.add(new Counter(
                "ensemble_auth_skip",
                "Number of ensemble authentications in which the client or the member had no name.",
                sessions.ensembleAuthSkips.sum()));
    }

    private void addReplicationMetrics(List<Metric> metrics) {
        metrics.add(new Summary(
                "unavailable_time",
                "Time from losing the quorum until this member is in sync again, in milliseconds.",
                replication.unavailableNs));
        metrics.add(new Summary(
                "leader_unavailable_time",
                "Time from losing the quorum until this member is in sync as leader, in milliseconds.",
                replication.leaderUnavailableNs));
        metrics.add(new Summary(
                "proposal_latency",
                "Time from a transaction's timestamp until this learner receives it, in milliseconds.",
                replication.proposalLatencyNs));
        metrics.add(new Summary(
                "propagation_latency",
                "Time from a transaction's timestamp until this member commits it, in milliseconds.",
                replication.propagationLatencyNs));
        metrics.add(new Summary(
                "quorum_ack_latency",
                "Time from the leader's proposal of a transaction until its commit, in milliseconds.",
                latencies.commit));
        metrics.add(new Summary(
                "election_time",
                "Time from the start of an election until this member is in sync, in milliseconds.",
                latencies.election));
        metrics.add(new Summary(
                "follower_sync_time",
                "Time to synchronize with a leader as follower, in milliseconds.",
                replication.followerSyncNs));
        metrics.add(new Summary(
                "observer_sync_time",
                "Time to synchronize with a leader as observer, in milliseconds.",
                replication.observerSyncNs));
        metrics.add(
                new Summary("dbinittime", "Time to load the tree at start-up, in milliseconds.", replication.loadNs));
        metrics.add(new Summary(
                "startup_snap_load_time",
                "Time to load the snapshot at start-up, in milliseconds.",
                replication.snapshotLoadNs));
        metrics.add(new Summary(
                "startup_txns_load_time",
                "Time to replay the log at start-up, in milliseconds.",
                replication.replayNs));
        metrics.add(new Counts(
                "startup_txns_loaded",
                "Number of transactions replayed at start-up.",
                replication.replayedTransactions.values()));
        metrics.add(new Counter(
                "diff_count", "Number of times that this member sent a learner its log.", replication.diffsSent.sum()));
        metrics.add(new Counter(
                "snap_count",
                "Number of times that this member sent a learner a snapshot.",
                replication.snapshotsSent.sum()));
        metrics.add(new Counter(
                "learner_proposal_received_count",
                "Number of transactions received as learner.",
                replication.proposalsReceived.sum()));
        metrics.add(new Counter(
                "learner_commit_received_count",
                "Number of transactions committed as learner.",
                replication.commitsReceived.sum()));
    }

    private void addLeaderMetrics(MemberView view, List<Metric> metrics) {
        long leaderMs = view.isServing() ? view.status().identity().uptimeMs() - replication.leaderSinceUptimeMs : 0;
        metrics.add(new Gauge(
                "leader_uptime",
                "Time since this member became leader, in milliseconds. Only the leader reports it.",
                Math.max(0, leaderMs)));
        metrics.add(new Gauge(
                "pending_syncs",
                "Number of learners that are not in sync. Only the leader reports it.",
                view.status().peer().learners().stream()
                        .filter(learner -> !learner.inSync())
                        .count()));
        metrics.add(new Gauge(
                "synced_non_voting_followers",
                "Number of followers in sync whose vote does not count yet. Only the leader reports it.",
                view.status().peer().learners().stream()
                        .filter(learner -> learner.inSync() && learner.voter() && !learner.counts())
                        .count()));
        addSizes(metrics, "proposal_size", "proposal of this leader", replication.proposalBytes);
    }

    private static void addSizes(List<Metric> metrics, String name, String what, Range bytes) {
        String unit = what + ", in bytes; -1 if there is none.";
        metrics.add(new Gauge("last_" + name, "Size of the last " + unit, bytes.last()));
        metrics.add(new Gauge("min_" + name, "Size of the smallest " + unit, bytes.min()));
        metrics.add(new Gauge("max_" + name, "Size of the largest " + unit, bytes.max()));
    }
}
