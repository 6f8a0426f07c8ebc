package dev.quorate.ensemble.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import dev.quorate.admin.BuildInfo;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.TlsStatus;
import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.member.health.LinkHealth;
import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.Latencies;
import dev.quorate.ensemble.metrics.ReplicationMetrics;
import dev.quorate.ensemble.metrics.SessionMetrics;
import dev.quorate.ensemble.server.metrics.TlsMetrics;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Exclusion;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.LearnerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.metrics.impl.DefaultMetricsProvider;
import org.apache.zookeeper.server.ServerMetrics;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the GET routes of the admin port: status, readiness, liveness and metrics. */
class AdminPagesTest {
    private long votingIncarnation = 0xff;
    private static final Executor HUNG = input -> {};

    private final Latencies latencies = new Latencies();
    private boolean shuttingDown;
    private Status.Disk disk = new Status.Disk(4096, false, false, false, 0);

    @Test
    void statusHasTheReleasedFormat() throws Exception {
        var page = get(Runnable::run, leader(), "/v1/status");
        assertThat(page).startsWith("200 application/json ");
        assertThat(page.substring(page.indexOf('{')).replaceFirst("\"usedBytes\":[1-9]\\d*,\"maxBytes\":[1-9]\\d*", ""))
                .isEqualTo(
                        "{\"apiVersion\":\"v1\",\"version\":\"1.2.3\",\"commit\":\"abc123\",\"id\":1,"
                                + "\"clusterId\":\"c\",\"incarnation\":\"ff\",\"boot\":3,\"level\":1,\"supportedLevel\":2,"
                                + "\"role\":\"leader\",\"epoch\":2,\"leader\":1,\"lastLoggedZxid\":\"0x200000009\",\"committedZxid\":\"0x200000008\","
                                + "\"appliedZxid\":\"0x200000007\",\"configVersion\":\"0x100000001\",\"highestId\":9,\"voters\":[1,2,3],"
                                + "\"observers\":[4],\"members\":[" + member(1, "voter", "b") + ","
                                + member(2, "voter", "c")
                                + ","
                                + member(3, "voter", "d") + "," + member(4, "observer", "0") + "],\"change\":["
                                + member(1, "voter", "b") + "],\"learners\":["
                                + "{\"id\":2,\"incarnation\":\"c\",\"inSync\":true,\"lag\":1},"
                                + "{\"id\":4,\"incarnation\":\"e\",\"inSync\":false,\"lag\":9}],\"founded\":true,\"inSync\":true,\"stayOutReason\":null,"
                                + "\"stayOutCode\":null,\"awaitsReadmission\":false,"
                                + "\"setAside\":null,\"clientAddress\":\"h:2181\",\"sessions\":6,\"connections\":5,\"znodes\":40,\"watches\":7,"
                                + "\"digest\":\"abc\",\"diskUsableBytes\":4096,\"diskShort\":false,\"writesRefused\":false,"
                                + "\"treeSize\":{\"bytes\":1000,\"limitBytes\":0,\"full\":false},"
                                + "\"tls\":{\"secureClientPort\":0,\"clientPort\":\"plain\",\"peerPort\":\"plain\","
                                + "\"adminPort\":\"plain\",\"dialsWithTls\":false,\"plainSessions\":1,\"tlsSessions\":0,"
                                + "\"client\":null,\"quorum\":null,\"clientHandshakesFail\":false},\"peerKeyIds\":[],"
                                + "\"heap\":{},\"memoryBudget\":{\"containerBytes\":900,\"treeBytes\":300,\"watchBytes\":100,"
                                + "\"outstandingBytes\":10,\"unreadBytes\":30},\"migration\":{\"phase\":\"none\",\"attempt\":\"0x0\",\"batches\":0,"
                                + "\"sourceZxid\":\"0x0\",\"empty\":true,\"contentDigest\":\"0x0\",\"sessionsNotExportable\":0,"
                                + "\"support\":{\"ttlZnodes\":true,\"hardQuotas\":false,\"sasl\":false,\"maxRequestBytes\":1024}},"
                                + "\"zone\":\"eu-1a\",\"diskSlow\":false,\"handedOverEpoch\":1,\"limits\":[],\"divergence\":null,\"slowLinks\":[],\"twins\":[],\"dialFailures\":[],\"serverLines\":null,\"settings\":{\"snapCount\":\"500\"}}\n");
        assertThat(fields(page.substring(page.indexOf('{')))).contains("stayOutReason", "digest");
    }

    @Test
    void resynchronizedMemberWithANewDiskAwaitsReadmission() throws Exception {
        votingIncarnation = 0xee;
        assertThat(get(Runnable::run, looking(new Exclusion.AwaitingReadmission(1, null)), "/v1/status"))
                .contains("\"stayOutCode\":\"DiskReplaced\",\"awaitsReadmission\":true");
    }

    @Test
    void statusReportsQuarantinedData() throws Exception {
        var status = looking(null);
        var quarantined = new Status(
                status.identity(),
                status.peer(),
                status.membership(),
                status.tree(),
                status.work(),
                status.disk(),
                new QuarantinedData("it is a copy", 2, 0x200000003L, null),
                false,
                DigestVerdict.NONE,
                Standing.WITNESS,
                List.of(new LinkHealth.Link(2, 900, true, true), new LinkHealth.Link(3, 1, false, false)),
                List.of(new TwinDetector.Twin(3, "192.0.2.7")),
                null);
        assertThat(get(Runnable::run, quarantined, "/v1/status"))
                .contains("\"slowLinks\":[{\"member\":2,\"flapping\":false}]");
        assertThat(get(Runnable::run, quarantined, "/metrics"))
                .contains("peer_round_trip_ms{id=\"2\",} 900.0", "code=\"SlowLink\"", "code=\"TwinMember\"");
        assertThat(get(Runnable::run, quarantined, "/v1/status"))
                .contains("\"setAside\":{\"reason\":\"it is a copy\","
                        + "\"epoch\":2,\"lastZxid\":\"0x200000003\",\"damage\":null},");
    }

    private static String member(int id, String role, String incarnation) {
        return "{\"id\":" + id + ",\"role\":\"" + role + "\",\"address\":\"a" + id + ":1:2:"
                + (role.equals("voter") ? "participant" : role) + "\",\"incarnation\":\"" + incarnation + "\"}";
    }

    @Test
    void readyMeansInSyncWithAQuorum() throws Exception {
        assertThat(get(Runnable::run, leader(), "/readyz")).isEqualTo("200 text/plain; charset=utf-8 ok\n");
        assertThat(get(Runnable::run, looking(null), "/readyz"))
                .isEqualTo("503 text/plain; charset=utf-8 Not in sync with a quorum: looking\n");
        assertThat(get(Runnable::run, looking(new Exclusion.DiskFailed("log\nfsync")), "/readyz"))
                .isEqualTo("503 text/plain; charset=utf-8 The disk failed: log fsync\n");
        disk = new Status.Disk(5, true, false, true, 7);
        assertThat(get(Runnable::run, leader(), "/readyz"))
                .isEqualTo("200 text/plain; charset=utf-8 ok, but low on disk space\n");
        assertThat(get(Runnable::run, leader(), "/metrics").lines())
                .contains("disk_usable_bytes 5.0", "disk_short 1.0", "writes_refused 1.0", "log_queue_bytes 7.0");
        shuttingDown = true;
        assertThat(get(Runnable::run, leader(), "/readyz"))
                .isEqualTo("503 text/plain; charset=utf-8 This member is shutting down\n");
    }

    @Test
    void liveMeansThatTheLoopResponds() throws Exception {
        assertThat(get(Runnable::run, looking(null), "/livez")).startsWith("200 ");
        assertThat(get(HUNG, leader(), "/livez"))
                .startsWith("503 ")
                .endsWith("The member's event loop is not responding\n");
        assertThat(get(HUNG, leader(), "/v1/status")).startsWith("503 ");
    }

    @Test
    void unknownPageIsNotFound() throws Exception {
        assertThat(get(Runnable::run, leader(), "/commands/ruok")).startsWith("404 ");
    }

    @Test
    void metricsHaveTheNamesThatDashboardsUse() throws Exception {
        latencies.request.record(2_000_000);
        latencies.fsync.record(1000);
        var page = get(Runnable::run, leader(), "/metrics");
        assertThat(page.lines())
                .contains(
                        "znode_count 40.0",
                        "watch_count 7.0",
                        "ephemerals_count 2.0",
                        "global_sessions 6.0",
                        "num_alive_connections 5.0",
                        "outstanding_requests 1.0",
                        "packets_received 11.0",
                        "packets_sent 12.0",
                        "learners 2.0",
                        "synced_followers 1.0",
                        "synced_observers 0.0",
                        "quorum_size 3.0",
                        "role{role=\"leader\",} 1.0",
                        "leader_id 1.0",
                        "learner_lag{id=\"2\",} 1.0",
                        "learner_in_sync{id=\"4\",} 0.0",
                        "fsynctime_count 1.0",
                        "request_latency_ms{quantile=\"0.99\",} 2.0",
                        "max_latency 2.0",
                        "elections 13.0",
                        "unplanned_elections 4.0",
                        "commit_count 102.0");
        assertThat(page).contains("jvm_memory_bytes_used", "process_cpu_seconds_total");
        assertThat(page.lines()
                        .filter(line -> line.startsWith("# TYPE"))
                        .distinct()
                        .count())
                .isEqualTo(
                        page.lines().filter(line -> line.startsWith("# TYPE")).count());
    }

    @Test
    void latenciesAreExportedAsHistogramsInSeconds() throws Exception {
        var histograms = Map.of(
                "request",
                latencies.request,
                "fsync",
                latencies.fsync,
                "commit",
                latencies.commit,
                "snapshot",
                latencies.snapshot,
                "election",
                latencies.election);
        for (var entry : histograms.entrySet()) {
            entry.getValue().record(1_000_000);
            entry.getValue().record(2_000_000);
            entry.getValue().record(100_000_000_000L);
            var name = "quorate_" + entry.getKey() + "_duration_seconds";
            assertThat(get(Runnable::run, leader(), "/metrics").lines())
                    .containsSubsequence(
                            "# TYPE " + name + " histogram",
                            name + "_bucket{le=\"0.0001\",} 0.0",
                            name + "_bucket{le=\"0.001\",} 1.0",
                            name + "_bucket{le=\"0.0025\",} 2.0",
                            name + "_bucket{le=\"60\",} 2.0",
                            name + "_bucket{le=\"+Inf\",} 3.0",
                            name + "_count 3.0",
                            name + "_sum 100.003");
        }
    }

    /** An alert on a missing series never fires, so the manual names each absent metric in full. */
    @Test
    void manualNamesEveryMetricOfZooKeeper() throws Exception {
        var manual = Files.readString(Path.of("..", "docs", "reference", "metrics.md"));
        var provider = new DefaultMetricsProvider();
        var original = ServerMetrics.getMetrics().getMetricsProvider();
        ServerMetrics.metricsProviderInitialized(provider);
        ServerMetrics.metricsProviderInitialized(original);
        var names = new TreeSet<String>();
        provider.dump((key, value) -> names.add(key.replaceFirst("^(avg|min|max|cnt|sum|p\\d+)_", "")));

        assertThat(names).hasSizeGreaterThan(80);
        assertThat(names).filteredOn(name -> !manual.contains("`" + name + "`")).isEmpty();
    }

    /**
     * With {@code bin/regenerate}, this test regenerates the table of member metrics in
     * docs/reference/metrics.md.
     */
    @Test
    void manualListsEveryMetric() throws Exception {
        var path = Path.of("..", "docs", "reference", "metrics.md");
        var begin = "<!-- members -->\n";
        var types = new TreeMap<String, String>();
        var meanings = new TreeMap<String, String>();
        var response = get(Runnable::run, leader(), "/metrics");
        response.substring(response.indexOf('#'))
                .lines()
                .map(line -> line.split(" ", 4))
                .filter(words -> words[0].equals("#") && !words[2].matches("(jvm|process)_.*"))
                .forEach(words -> (words[1].equals("TYPE") ? types : meanings).put(words[2], words[3]));
        // The counters of the operations differ only in the operation's name, so they share a row.
        var namesByCells = new LinkedHashMap<String, String>();
        types.forEach((name, type) -> namesByCells.merge(
                (type.replace("untyped", "counter") + " | " + meanings.get(name))
                        .replaceFirst("answered \\w+ requests", "answered requests of that operation"),
                "`" + name + "`",
                (earlier, next) -> earlier + ", " + next));
        var table = new StringBuilder("| metric | type | meaning |\n|---|---|---|\n");
        namesByCells.forEach((cells, names) -> table.append("| " + names + " | " + cells + " |\n"));
        var page = Files.readString(path);
        int from = page.indexOf(begin) + begin.length();
        int to = page.indexOf("<!-- end of members -->\n");
        if (Boolean.getBoolean("quorate.update")) {
            Files.writeString(path, page.substring(0, from) + table + page.substring(to));
        } else {
            assertThat(page.substring(from, to)).as("stale: run bin/regenerate").isEqualTo(table.toString());
        }
    }

    private String get(Executor loop, Status status, String path) throws Exception {
        var metrics = new MetricsPage(
                new ZooKeeperMetrics(
                        latencies,
                        new ClientMetrics(),
                        new ReplicationMetrics(),
                        new SessionMetrics(),
                        new ZooKeeperMetrics.Handshakes(() -> 0, () -> 0)),
                new QuorateMetrics(latencies, new ClientMetrics(), () -> 3, () -> 0),
                out -> TlsMetrics.write(List.of(), out),
                List::of);
        var response = new CompletableFuture<String>();
        new AdminPages(
                        new LoopGateway(
                                loop,
                                () -> memberView(status),
                                ForkJoinPool.commonPool(),
                                ForkJoinPool.commonPool(),
                                loop.equals(HUNG) ? 50 : 10_000),
                        metrics,
                        () -> new TreeMap<>(Map.of("snapCount", "500")),
                        () -> new TlsStatus(0, "plain", "plain", "plain", false, 1, 0, null, null, false),
                        List::of,
                        List::of,
                        List::of,
                        new MigrationStatus.Support(true, false, false, 1024, null),
                        new MemberStatus.MemoryBudget(900, 300, 100, 10, 30),
                        new BuildInfo("1.2.3", "abc123", ""),
                        2)
                .get(path, (code, type, body) -> response.complete(code + " " + type + " " + body));
        return response.get(10, TimeUnit.SECONDS);
    }

    private MemberView memberView(Status status) {
        return new MemberView(status, new MemberView.Traffic(5, 1, 11, 12, latencies.request), shuttingDown, 1);
    }

    private Status leader() {
        return status(
                RoleName.LEADING,
                true,
                null,
                List.of(
                        new LearnerView(2, 12, 1, true, true, true, 0x200000008L),
                        new LearnerView(4, 14, 1, false, false, true, 0x100000005L)),
                List.of(1, 2, 3),
                List.of(4));
    }

    private Status looking(@Nullable Exclusion exclusion) {
        return status(RoleName.LOOKING, false, exclusion, List.of(), List.of(1, 2, 3), List.of(4));
    }

    private Status status(
            RoleName role,
            boolean inSync,
            @Nullable Exclusion exclusion,
            List<LearnerView> learners,
            List<Integer> voters,
            List<Integer> observers) {
        return new Status(
                new Status.MemberInfo(1, "c", 0xff, 3, true, "h:2181", "eu-1a", 5000),
                new PeerView(
                        role,
                        2,
                        1,
                        0,
                        inSync,
                        inSync,
                        0x200000009L,
                        0x200000008L,
                        0x200000008L,
                        learners,
                        13,
                        4,
                        Configuration.initial(List.of(new ConfigMember(1, votingIncarnation, true, ""))),
                        exclusion),
                new Status.MembershipInfo(
                        configuration(voters, observers),
                        role == RoleName.LEADING
                                ? configuration(List.of(1), List.of()).members()
                                : null),
                new Status.Tree(0x200000007L, 0xabc, 40, 2, 7, 1000, 6),
                new Status.Work(101, 102, 1, 0, 5000, 20, 0),
                disk);
    }

    private static Configuration configuration(List<Integer> voters, List<Integer> observers) {
        var members = new ArrayList<ConfigMember>();
        voters.forEach(id -> members.add(new ConfigMember(id, 10 + id, true, "a" + id + ":1:2:participant")));
        observers.forEach(id -> members.add(new ConfigMember(id, 0, false, "a" + id + ":1:2:observer")));
        return new Configuration(0x100000001L, 1, 9, members, null);
    }

    private static List<String> fields(String json) throws IOException {
        var fields = new ArrayList<String>();
        try (var parser = new JsonFactory().createParser(json)) {
            for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.FIELD_NAME) {
                    fields.add(parser.currentName());
                }
            }
        }
        return fields;
    }
}
