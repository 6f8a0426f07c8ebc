package dev.quorate.ensemble.admin;

import static dev.quorate.ensemble.admin.PrometheusWriter.NS_PER_MS;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.Latencies;
import dev.quorate.ensemble.metrics.Range;
import dev.quorate.ensemble.metrics.ReplicationMetrics;
import dev.quorate.ensemble.metrics.RequestType;
import dev.quorate.ensemble.metrics.SessionMetrics;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Declares the metrics that ZooKeeper also has, for both {@code mntr} and the Prometheus page. They keep ZooKeeper's names
 * and units, so that its dashboards work. Those of ZooKeeper's request processors, caches and throttles are absent,
 * because this server has no such stages.
 */
public record ZooKeeperMetrics(
        Latencies latencies,
        ClientMetrics clients,
        ReplicationMetrics replication,
        SessionMetrics sessions,
        Handshakes handshakes) {
    /** The TLS handshakes of the client ports. */
    public record Handshakes(LongSupplier outstanding, LongSupplier failed) {}

    void write(MemberView view, MetricWriter out) {
        addQuorumMetrics(view, out);
        addTrafficMetrics(view.traffic(), out);
        addDataMetrics(view, out);
        if (view.isLeader()) {
            addLeaderMetrics(view, out);
        }
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            out.gauge(
                    "open_file_descriptor_count",
                    "Number of open file descriptors.",
                    unix.getOpenFileDescriptorCount());
            out.gauge("max_file_descriptor_count", "Limit on open file descriptors.", unix.getMaxFileDescriptorCount());
        }
        // ZooKeeper's Nagios plug-in reads only 2,048 bytes of mntr, so the values above must fit into those.
        addClientMetrics(out);
        addRequestCounts(out);
        addSessionMetrics(out);
        addReplicationMetrics(out);
        out.summary("fsynctime", "Duration of fsync calls since the start, in milliseconds.", latencies.fsync);
        out.lastDuration("snapshottime", "snapshot", view.status().work().snapshotMs(), latencies.snapshot);
    }

    private static void addQuorumMetrics(MemberView view, MetricWriter out) {
        var peer = view.status().peer();
        var learners = peer.learners();
        out.gauge(
                "uptime",
                "Time since the process started, in milliseconds.",
                view.status().identity().uptimeMs());
        out.gauge(
                "quorum_size",
                "Number of voters in the committed configuration.",
                view.status().membership().voters().size());
        out.counter(
                "looking_count",
                "Number of elections that this process has taken part in (ZooKeeper's name).",
                peer.elections());
        out.leaderGauge("learners", "Number of learners connected to this member as leader.", learners.size());
        out.leaderGauge(
                "synced_followers",
                "Number of followers in sync with this member as leader.",
                learners.stream()
                        .filter(learner -> learner.inSync() && learner.voter())
                        .count());
        out.leaderGauge(
                "synced_observers",
                "Number of observers in sync with this member as leader.",
                learners.stream()
                        .filter(learner -> learner.inSync() && !learner.voter())
                        .count());
    }

    private void addTrafficMetrics(MemberView.Traffic traffic, MetricWriter out) {
        var latency = traffic.latencyNs();
        long count = latency.count();
        out.resettableGauge(
                "min_latency",
                "Lowest request latency since the start, in milliseconds.",
                latency.min() / NS_PER_MS,
                ServerStats.Values::minLatencyMs);
        out.resettableGauge(
                "avg_latency",
                "Mean request latency since the start, in milliseconds.",
                count == 0 ? 0 : latency.sum() / NS_PER_MS / count,
                ServerStats.Values::avgLatencyMs);
        out.resettableGauge(
                "max_latency",
                "Highest request latency since the start, in milliseconds.",
                latency.max() / NS_PER_MS,
                ServerStats.Values::maxLatencyMs);
        out.resettableCounter(
                "packets_received",
                "Number of client requests received.",
                traffic.received(),
                ServerStats.Values::received);
        out.resettableCounter(
                "packets_sent", "Number of replies and watch events sent.", traffic.sent(), ServerStats.Values::sent);
        out.gauge("num_alive_connections", "Number of open client connections.", traffic.connections());
        out.gauge("outstanding_requests", "Number of client requests that have no reply yet.", traffic.outstanding());
        out.counter(
                "connection_rejected",
                "Number of client connections refused because of a limit.",
                clients.rejected.sum());
        out.counter(
                "large_requests_rejected",
                "Number of client connections closed because a request exceeded the size limit.",
                clients.tooLarge.sum());
    }

    private static void addDataMetrics(MemberView view, MetricWriter out) {
        var tree = view.status().tree();
        var work = view.status().work();
        out.gauge("znode_count", "Number of znodes.", tree.znodes());
        out.gauge("watch_count", "Number of watches set by this member's clients.", tree.watches());
        out.gauge("ephemerals_count", "Number of ephemeral znodes.", tree.ephemerals());
        out.gauge("approximate_data_size", "Approximate size of all paths and data, in bytes.", tree.dataBytes());
        out.gauge("global_sessions", "Number of open sessions in the whole ensemble.", tree.sessions());
        out.counter(
                "proposal_count", "Number of transactions that this member has proposed as leader.", work.proposals());
        out.counter("commit_count", "Number of transactions applied to the tree.", work.commits());
        out.counter(
                "stale_sessions_expired",
                "Number of sessions that expired because their client timed out.",
                work.sessionsExpired());
    }

    private void addClientMetrics(MetricWriter out) {
        out.summary("readlatency", "Latency of reads and pings, in milliseconds.", clients.readLatencyNs);
        out.summary("updatelatency", "Latency of writes and syncs, in milliseconds.", clients.updateLatencyNs);
        out.counter("bytes_received_count", "Size of all client requests, in bytes.", clients.receivedBytes.sum());
        out.counter("response_bytes", "Size of all replies, in bytes.", clients.totalReplyBytes.sum());
        out.counter("watch_bytes", "Size of all watch events, in bytes.", clients.watchEventBytes.sum());
        addSizes(out, "client_response_size", "reply", clients.replyBytes);
        out.counter("connection_request_count", "Number of connect requests.", clients.connectRequests.sum());
        out.counter(
                "connection_revalidate_count",
                "Number of connect requests that resume a session.",
                clients.resumeRequests.sum());
        out.counter(
                "connection_drop_count",
                "Number of closed connections that had a session.",
                clients.droppedConnections.sum());
        out.counter(
                "sessionless_connections_expired",
                "Number of connections closed because they sent no connect request.",
                clients.handshakeTimeouts.sum());
        out.counter("auth_failed_count", "Number of failed authentications.", clients.authFailures.sum());
        out.counter(
                "revalidate_count",
                "The same as connection_revalidate_count, because every resumed session is validated by the leader.",
                clients.resumeRequests.sum());
        out.gauge(
                "outstanding_tls_handshake",
                "Number of TLS handshakes of clients that are in progress.",
                handshakes.outstanding().getAsLong());
        out.counter(
                "unsuccessful_handshake",
                "Number of TLS handshakes of clients that failed or timed out.",
                handshakes.failed().getAsLong());
    }

    private void addRequestCounts(MetricWriter out) {
        long total = 0;
        for (var type : RequestType.values()) {
            long count = clients.answered(type).sum();
            total += count;
            if (type != RequestType.OTHER) {
                var name = type.name().toLowerCase(Locale.ROOT);
                out.counter("op_count_" + name, "Number of answered " + name + " requests.", count);
            }
        }
        out.counter("op_count_total", "Number of answered requests, without connect requests.", total);
    }

    private void addSessionMetrics(MetricWriter out) {
        out.gauge("local_sessions", "Always 0, because every session is global.", 0);
        out.summary(
                "node_created_watch_count",
                "Number of sessions notified per creation of a znode.",
                sessions.createdWatches.values());
        out.summary(
                "node_deleted_watch_count",
                "Number of sessions notified per deletion of a znode.",
                sessions.deletedWatches.values());
        out.summary(
                "node_changed_watch_count",
                "Number of sessions notified per change of a znode's data.",
                sessions.changedWatches.values());
        out.summary(
                "node_children_watch_count",
                "Number of sessions notified per change of a znode's children.",
                sessions.childrenWatches.values());
        out.counter(
                "ensemble_auth_success",
                "Number of ensemble authentications with a matching name.",
                sessions.ensembleAuthSuccesses.sum());
        out.counter(
                "ensemble_auth_fail",
                "Number of ensemble authentications with a wrong name.",
                sessions.ensembleAuthFailures.sum());
        out.counter(
                "ensemble_auth_skip",
                "Number of ensemble authentications in which the client or the member had no name.",
                sessions.ensembleAuthSkips.sum());
    }

    private void addReplicationMetrics(MetricWriter out) {
        out.summary(
                "unavailable_time",
                "Time from losing the quorum until this member is in sync again, in milliseconds.",
                replication.unavailableNs);
        out.summary(
                "leader_unavailable_time",
                "Time from losing the quorum until this member is in sync as leader, in milliseconds.",
                replication.leaderUnavailableNs);
        out.summary(
                "proposal_latency",
                "Time from a transaction's timestamp until this learner receives it, in milliseconds.",
                replication.proposalLatencyNs);
        out.summary(
                "propagation_latency",
                "Time from a transaction's timestamp until this member commits it, in milliseconds.",
                replication.propagationLatencyNs);
        out.summary(
                "quorum_ack_latency",
                "Time from the leader's proposal of a transaction until its commit, in milliseconds.",
                latencies.commit);
        out.summary(
                "election_time",
                "Time from the start of an election until this member is in sync, in milliseconds.",
                latencies.election);
        out.summary(
                "follower_sync_time",
                "Time to synchronize with a leader as follower, in milliseconds.",
                replication.followerSyncNs);
        out.summary(
                "observer_sync_time",
                "Time to synchronize with a leader as observer, in milliseconds.",
                replication.observerSyncNs);
        out.summary("dbinittime", "Time to load the tree at start-up, in milliseconds.", replication.loadNs);
        out.summary(
                "startup_snap_load_time",
                "Time to load the snapshot at start-up, in milliseconds.",
                replication.snapshotLoadNs);
        out.summary(
                "startup_txns_load_time", "Time to replay the log at start-up, in milliseconds.", replication.replayNs);
        out.summary(
                "startup_txns_loaded",
                "Number of transactions replayed at start-up.",
                replication.replayedTransactions.values());
        out.counter(
                "diff_count", "Number of times that this member sent a learner its log.", replication.diffsSent.sum());
        out.counter(
                "snap_count",
                "Number of times that this member sent a learner a snapshot.",
                replication.snapshotsSent.sum());
        out.counter(
                "learner_proposal_received_count",
                "Number of transactions received as learner.",
                replication.proposalsReceived.sum());
        out.counter(
                "learner_commit_received_count",
                "Number of transactions committed as learner.",
                replication.commitsReceived.sum());
    }

    private void addLeaderMetrics(MemberView view, MetricWriter out) {
        long leaderMs = view.isServing() ? view.status().identity().uptimeMs() - replication.leaderSinceUptimeMs : 0;
        out.gauge(
                "leader_uptime",
                "Time since this member became leader, in milliseconds. Only the leader reports it.",
                Math.max(0, leaderMs));
        out.gauge(
                "pending_syncs",
                "Number of learners that are not in sync. Only the leader reports it.",
                view.status().peer().learners().stream()
                        .filter(learner -> !learner.inSync())
                        .count());
        out.gauge(
                "synced_non_voting_followers",
                "Number of followers in sync whose vote does not count yet. Only the leader reports it.",
                view.status().peer().learners().stream()
                        .filter(learner -> learner.inSync() && learner.voter() && !learner.counts())
                        .count());
        addSizes(out, "proposal_size", "proposal of this leader", replication.proposalBytes);
    }

    private static void addSizes(MetricWriter out, String name, String what, Range bytes) {
        String unit = what + ", in bytes; -1 if there is none.";
        out.gauge("last_" + name, "Size of the last " + unit, bytes.last());
        out.gauge("min_" + name, "Size of the smallest " + unit, bytes.min());
        out.gauge("max_" + name, "Size of the largest " + unit, bytes.max());
    }
}
