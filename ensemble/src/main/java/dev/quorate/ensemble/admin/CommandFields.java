package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.member.MemberInspector.SessionExpiry;
import dev.quorate.ensemble.metrics.ConnectionStats;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.metrics.Range;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Zxid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds the fields of the {@link CommandPages}, with the names and types of ZooKeeper's JSON. */
final class CommandFields {
    /** The default of ZooKeeper's {@code fsync.warningthresholdms}. */
    private static final long SLOW_FSYNC_NS = 1_000_000_000L;

    private final Diagnostics member;

    CommandFields(Diagnostics member) {
        this.member = member;
    }

    Map<String, Object> configuration(MemberView view) {
        var settings = member.settings();
        var fields = new LinkedHashMap<String, Object>();
        fields.put("client_port", Integer.valueOf(member.conf().get(Settings.CLIENT_PORT.key())));
        fields.put("data_dir", settings.get(Settings.DATA_DIR).toString());
        fields.put("data_log_dir", settings.get(Settings.DATA_LOG_DIR).toString());
        fields.put("tick_time", settings.get(Settings.TICK_TIME_MS));
        fields.put("max_client_cnxns", settings.get(Settings.MAX_CLIENT_CNXNS));
        fields.put("min_session_timeout", settings.get(Settings.MIN_SESSION_TIMEOUT_MS));
        fields.put("max_session_timeout", settings.get(Settings.MAX_SESSION_TIMEOUT_MS));
        fields.put("server_id", MemberIds.number(view.status().identity().id()));
        fields.put("client_port_listen_backlog", Diagnostics.DEFAULT_BACKLOG);
        return fields;
    }

    /** Lists the settings of {@code conf} instead of the file's text, which may hold passwords. */
    Map<String, Object> initialConfiguration() {
        return Map.of(
                "initial_configuration",
                member.conf().entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                        .collect(Collectors.joining()));
    }

    Map<String, Object> connections(boolean withSessions) {
        return Map.of(
                "connections",
                member.connections().stream()
                        .map(each -> connection(each, withSessions))
                        .toList(),
                "secure_connections",
                List.of());
    }

    private static Map<String, Object> connection(ConnectionStats.Snapshot connection, boolean withSession) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put(
                "remote_socket_address",
                ServerLine.address(
                        connection.address().getHostString(),
                        connection.address().getPort()));
        fields.put("interest_ops", connection.reading() ? 1 : 0);
        fields.put("outstanding_requests", connection.outstanding());
        fields.put("packets_received", connection.received());
        fields.put("packets_sent", connection.sent());
        if (withSession) {
            fields.put("session_id", connection.sessionId());
            fields.put("last_operation", connection.lastOperation());
            fields.put("established", connection.establishedMs());
            fields.put("session_timeout", connection.timeoutMs());
            fields.put("last_cxid", connection.lastXid());
            fields.put("last_zxid", connection.lastZxid());
            fields.put("last_response_time", connection.lastReplyMs());
            fields.put("last_latency", connection.lastLatencyMs());
            fields.put("min_latency", connection.minLatencyMs());
            fields.put("avg_latency", connection.avgLatencyMs());
            fields.put("max_latency", connection.maxLatencyMs());
        }
        return fields;
    }

    Map<String, Object> directories() {
        return Map.of("datadir_size", member.dataDirBytes(), "logdir_size", member.logDirBytes());
    }

    Map<String, Object> dump(MemberView view) {
        var expiries = new LinkedHashMap<Long, List<Long>>();
        if (view.isLeader()) {
            Diagnostics.byExpiry(member.listings.sessions(), SessionExpiry::expiresMs)
                    .forEach((timeMs, sessions) -> expiries.put(
                            timeMs, sessions.stream().map(SessionExpiry::id).toList()));
        }
        return Map.of(
                "expiry_time_to_session_ids",
                expiries,
                "session_id_to_ephemeral_paths",
                member.listings.ephemeralsBySession());
    }

    static Map<String, Object> readOnly(MemberView view) {
        return Map.of("read_only", view.isReadOnly());
    }

    Map<String, Object> lastSnapshot() {
        var latest = member.latestSnapshot();
        boolean exists = latest.zxid() != Zxid.NONE;
        return Map.of(
                "zxid",
                Long.toHexString(exists ? latest.zxid() : -1),
                "timestamp",
                exists ? latest.timeMs() / 1000 : -1);
    }

    static Map<String, Object> leader(MemberView view) {
        int id = view.isLeader()
                ? view.status().identity().id()
                : view.status().peer().leader();
        var line = Diagnostics.serverLines(view).get(id);
        return Map.of(
                "is_leader",
                view.isLeader(),
                "leader_id",
                id == 0 ? -1 : MemberIds.number(id),
                "leader_ip",
                line == null ? "" : line.host());
    }

    static Map<String, Object> observers(MemberView view) {
        var lines = Diagnostics.serverLines(view);
        var observers = view.status().peer().learners().stream()
                .filter(each -> each.inSync() && !each.voter())
                .map(observer -> {
                    var line = lines.get(observer.id());
                    return Map.of(
                            "sid",
                            MemberIds.number(observer.id()),
                            "last_zxid",
                            observer.ackedZxid(),
                            "remote_socket_address",
                            line == null ? "" : line.peerAddress());
                })
                .toList();
        return Map.of("synced_observers", observers.size(), "observers", observers);
    }

    Map<String, Object> serverStats(MemberView view) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("version", member.version);
        fields.putAll(readOnly(view));
        fields.put("server_stats", counters(view));
        fields.put("client_response", sizes(member.metrics.clients().replyBytes));
        if (view.mode().equals("leader")) {
            fields.put("proposal_stats", sizes(member.metrics.replication().proposalBytes));
        }
        fields.put("node_count", view.status().tree().znodes());
        return fields;
    }

    private Map<String, Object> counters(MemberView view) {
        var stats = member.stats.read(view);
        long[] fsyncs = member.metrics.latencies().fsync.cumulativeCounts();
        var fields = new LinkedHashMap<String, Object>();
        fields.put("packets_sent", stats.sent());
        fields.put("packets_received", stats.received());
        fields.put(
                "fsync_threshold_exceed_count",
                fsyncs[fsyncs.length - 1] - fsyncs[Histogram.BOUNDS_NS.indexOf(SLOW_FSYNC_NS)]);
        fields.put("client_response_stats", sizes(member.metrics.clients().replyBytes));
        fields.put("auth_failed_count", member.metrics.clients().authFailures.sum());
        fields.put("uptime", view.status().identity().uptimeMs());
        fields.put("server_state", view.mode());
        fields.put("outstanding_requests", view.traffic().outstanding());
        fields.put("min_latency", stats.minLatencyMs());
        fields.put("avg_latency", stats.avgLatencyMs());
        fields.put("max_latency", stats.maxLatencyMs());
        fields.put("data_dir_size", member.dataDirBytes());
        fields.put("log_dir_size", member.logDirBytes());
        fields.put("last_processed_zxid", view.status().tree().appliedZxid());
        fields.put("num_alive_client_connections", view.traffic().connections());
        return fields;
    }

    /** Monitors read this page for its counters, so it is served without the clients if those must stay hidden. */
    Map<String, Object> stats(MemberView view) {
        var fields = serverStats(view);
        fields.putAll(
                member.settings().get(Settings.ADMIN_DETAILS)
                        ? connections(false)
                        : Map.of("connections", List.of(), "secure_connections", List.of()));
        return fields;
    }

    static Map<String, Object> votingView(MemberView view) {
        var voters = new LinkedHashMap<Integer, Object>();
        Diagnostics.serverLines(view).forEach((id, line) -> {
            if (!line.observer()) {
                voters.put(
                        MemberIds.number(id),
                        Map.of(
                                "server_addresses",
                                List.of(line.peerAddress()),
                                "election_addresses",
                                List.of(electionAddress(line)),
                                "client_address",
                                line.clientAddress(),
                                "learner_type",
                                "participant"));
            }
        });
        return Map.of("current_config", voters);
    }

    Map<String, Object> watchSummary() {
        var summary = member.watchSummary();
        return Map.of(
                "num_connections",
                summary.sessions(),
                "num_paths",
                summary.paths(),
                "num_total_watches",
                summary.watches());
    }

    static Map<String, Object> zabState(MemberView view) {
        int id = view.status().identity().id();
        long zxid = view.status().tree().appliedZxid();
        var fields = new LinkedHashMap<String, Object>();
        fields.put("myid", MemberIds.number(id));
        fields.put("is_leader", view.isLeader());
        var line = Diagnostics.serverLines(view).get(id);
        if (line != null) {
            fields.put("quorum_address", List.of(line.peerAddress()));
            fields.put("election_address", List.of(electionAddress(line)));
        }
        fields.put("client_address", view.status().identity().clientAddress());
        fields.put("voting", view.status().membership().voters().contains(id));
        fields.put("last_zxid", Zxid.text(zxid));
        fields.put("zab_epoch", Zxid.epoch(zxid));
        fields.put("zab_counter", Zxid.counter(zxid));
        fields.put(
                "zabstate",
                switch (view.status().peer().role()) {
                    case LEADING, FOLLOWING, OBSERVING ->
                        view.status().peer().inSync() ? "broadcast" : "synchronization";
                    case BOOTSTRAPPING, LOOKING, STOPPED -> "election";
                });
        return fields;
    }

    private static String electionAddress(ServerLine line) {
        return ServerLine.address(line.host(), line.electionPort());
    }

    private static Map<String, Object> sizes(Range bytes) {
        return Map.of("last_buffer_size", bytes.last(), "min_buffer_size", bytes.min(), "max_buffer_size", bytes.max());
    }
}
