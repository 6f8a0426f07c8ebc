package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the four-letter words, the {@code /commands} pages and the metrics port on running members. */
@Tag("integration")
class AdminToolsTest {
    private static final String ALL_WORDS = "4lw.commands.whitelist=*";
    private static final String CLIENT = " /127\\.0\\.0\\.1:\\d+\\[[01]]\\(queued=\\d+,recved=\\d+,sent=\\d+";
    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    @TempDir
    Path folder;

    @Test
    void wordsHaveZooKeepersFormats() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, ALL_WORDS);
                var clients = new TestClients()) {
            var port = ensemble.socketAddress(1);
            var client = clients.connect(ensemble.clientAddress(1));
            String session = "0x" + Long.toHexString(client.getSessionId());
            lockAndWatch(client);

            assertThat(word(port, "ruok")).isEqualTo("imok");
            assertThat(word(port, "isro")).isEqualTo("rw");
            String counters = """
                    Latency min/avg/max: \\d+/[0-9.]+/\\d+
                    Received: \\d+
                    Sent: \\d+
                    Connections: \\d+
                    Outstanding: \\d+
                    Zxid: 0x\\w+
                    Mode: standalone
                    Node count: \\d+
                    """;
            String version = "Zookeeper version: 3\\.9\\.5-.*, built on \\d\\d/\\d\\d/\\d{4} \\d\\d:\\d\\d UTC\n";
            assertThat(word(port, "srvr")).matches(version + counters);
            assertThat(word(port, "stat")).matches(version + "Clients:\n(" + CLIENT + "\\)\n){2,}\n" + counters);
            assertThat(word(port, "cons"))
                    .containsPattern(
                            CLIENT + ",sid=" + session + ",lop=(GETD|PING),est=\\d+,"
                                    + "to=\\d+,lcxid=0x2,lzxid=0x\\w+,lresp=\\d+,llat=\\d+,minlat=\\d+,avglat=\\d+,maxlat=\\d+\\)\n");
            assertThat(word(port, "dump"))
                    .startsWith("SessionTracker dump:\nSession Sets (1)/(1):\n1 expire at ")
                    .contains("Sessions with Ephemerals (1):\n" + session + ":\n\t/lock\nConnections dump:\n")
                    .containsPattern("\tip: /127\\.0\\.0\\.1:\\d+ sessionId: " + session + "\n");
            assertThat(word(port, "wchs")).isEqualTo("1 connections watching 1 paths\nTotal watches:1\n");
            assertThat(word(port, "wchc")).isEqualTo(session + "\n\t/lock\n\n");
            assertThat(word(port, "wchp")).isEqualTo("/lock\n\t" + session + "\n\n");
            assertThat(word(port, "envi"))
                    .startsWith("Environment:\nzookeeper.version=3.9.5-")
                    .hasLineCount(19);
            assertThat(word(port, "dirs")).matches("datadir_size: [1-9]\\d*\nlogdir_size: [1-9]\\d*\n");
            assertThat(word(port, "conf"))
                    .startsWith("clientPort=" + port.getPort() + "\n")
                    .contains("\ndataDirSize=", "\ndataLogSize=", "\nserverId=1\n", "\nmembership: \n");
            assertThat(word(port, "mntr"))
                    .startsWith("zk_version\t")
                    .contains(
                            "zk_server_state\tstandalone\n",
                            "zk_cnt_updatelatency\t1\n",
                            "zk_connection_request_count\t1\n",
                            "zk_op_count_create\t1\n",
                            "zk_op_count_get_data\t1\n",
                            "zk_op_count_delete\t0\n",
                            "zk_ephemerals_count\t1\n",
                            "zk_cnt_dbinittime\t1\n",
                            "zk_pending_syncs\t0\n")
                    .containsPattern("zk_open_file_descriptor_count\t[1-9]")
                    .containsPattern("zk_response_bytes\t[1-9]");
            assertThat(word(port, "gtmk")).isEqualTo("306");
            assertThat(word(port, "stmk")).contains("8 bytes");
            assertThat(ask(
                            port,
                            ByteBuffer.allocate(12)
                                    .put("stmk".getBytes(UTF_8))
                                    .putLong(18)
                                    .array()))
                    .isEqualTo("18");
            assertThat(word(port, "gtmk")).isEqualTo("18");
            assertThat(word(port, "crst")).isEqualTo("Connection stats reset.\n");
            assertThat(word(port, "cons")).contains(session).doesNotContain("lcxid");
            client.close();
            assertThat(word(port, "srst")).isEqualTo("Server stats reset.\n");
            assertThat(word(port, "srvr")).contains("min/avg/max: 0/0.0000/0\nReceived: 0\nSent: 0\n");
            assertThat(word(port, "abcd")).contains("does not offer it");
        }
    }

    /** ZooKeeper's Nagios plug-in reads 2,048 bytes, and collectd 4,096. Counters grow, so each gets 19 digits. */
    @Test
    void mntrStartsWithTheBasicValues() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 2)) {
            String names = """
                    version avg_latency min_latency max_latency packets_received packets_sent num_alive_connections
                    outstanding_requests server_state znode_count watch_count ephemerals_count approximate_data_size
                    open_file_descriptor_count max_file_descriptor_count learners synced_followers pending_syncs
                    last_proposal_size min_proposal_size max_proposal_size""";
            String start = word(ensemble.socketAddress(ensemble.leader()), "mntr")
                    .replaceAll("\t-?\\d+\n", "\t" + Long.MAX_VALUE + "\n")
                    .substring(0, 2048);
            assertThat(names.split("\\s+"))
                    .allSatisfy(name -> assertThat(start).containsPattern("zk_" + name + "\t.+\n"));
        }
    }

    @Test
    void mntrCountsFiredWatchesAndEnsembleAuthentications() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "ensembleAuthName=blue");
                var clients = new TestClients()) {
            var port = ensemble.socketAddress(1);
            var first = clients.connect(ensemble.clientAddress(1));
            var second = clients.connect(ensemble.clientAddress(1));
            first.addAuthInfo("ensemble", "blue".getBytes(UTF_8));
            second.addAuthInfo("ensemble", new byte[0]);
            first.exists("/a", true);
            second.exists("/a", true);
            first.getChildren("/", true);
            first.create("/a", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            first.exists("/a", true);
            first.setData("/a", new byte[1], -1);
            first.exists("/a", true);
            first.delete("/a", -1);

            assertThat(word(port, "mntr"))
                    .contains(
                            "zk_cnt_node_created_watch_count\t1\n",
                            "zk_sum_node_created_watch_count\t2\n",
                            "zk_min_node_created_watch_count\t2\n",
                            "zk_sum_node_children_watch_count\t1\n",
                            "zk_sum_node_changed_watch_count\t1\n",
                            "zk_sum_node_deleted_watch_count\t1\n",
                            "zk_ensemble_auth_success\t1\n",
                            "zk_ensemble_auth_skip\t1\n",
                            "zk_ensemble_auth_fail\t0\n",
                            "zk_cnt_unavailable_time\t0\n");
            second.addAuthInfo("ensemble", "green".getBytes(UTF_8));
            await().atMost(TestEnsemble.LIMIT)
                    .untilAsserted(
                            () -> assertThat(word(port, "mntr")).containsPattern("zk_ensemble_auth_fail\t[1-9]"));
        }
    }

    @Test
    void listingsOfSeveralSlicesAreComplete() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, ALL_WORDS);
                var clients = new TestClients()) {
            var expected = new ArrayList<String>();
            for (String prefix : List.of("/a", "/b")) {
                var client = clients.connect(ensemble.clientAddress(1));
                var paths = IntStream.range(1000, 2500)
                        .mapToObj(number -> prefix + number)
                        .toList();
                client.multi(paths.stream()
                        .map(path -> Op.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL))
                        .toList());
                paths.forEach(path -> client.exists(path, true, (code, replyPath, context, stat) -> {}, null));
                client.exists("/", false);
                paths.forEach(path -> expected.add("\t" + path));
            }
            for (String word : List.of("dump", "wchc")) {
                assertThat(word(ensemble.socketAddress(1), word)
                                .lines()
                                .filter(line -> line.startsWith("\t/"))
                                .toList())
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void wordsReportTheRoleAndTheLossOfTheQuorum() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 2, ALL_WORDS);
                var clients = new TestClients()) {
            int followerId = ensemble.follower(0);
            var leader = ensemble.socketAddress(ensemble.leader());
            var follower = ensemble.socketAddress(followerId);
            var client = clients.connect(ensemble.clientAddress(followerId));
            for (int i = 0; i < 128; i++) {
                client.setData("/", new byte[0], -1, (code, replyPath, context, stat) -> {}, null);
            }
            client.exists("/", false);

            assertThat(word(leader, "hash")).matches("\\w+80: -?\\d+\n").isEqualTo(word(follower, "hash"));
            assertThat(word(leader, "srvr")).containsPattern("Proposal sizes last/min/max: \\d+/\\d+/\\d+\n");
            assertThat(word(leader, "mntr"))
                    .contains("zk_synced_followers\t1\n", "zk_leader_uptime\t")
                    .containsPattern("zk_(diff|snap)_count\t[1-9]");
            assertThat(word(follower, "mntr"))
                    .containsPattern("zk_cnt_follower_sync_time\t[1-9]")
                    .containsPattern("zk_learner_commit_received_count\t1\\d\\d")
                    .containsPattern("zk_cnt_proposal_latency\t1\\d\\d")
                    .containsPattern("zk_cnt_propagation_latency\t1\\d\\d");
            assertThat(word(follower, "dump")).containsPattern("Global Sessions\\(1\\):\n0x\\w+\t\\d+ms\n");
            assertThat(word(follower, "conf")).contains("\nquorumPort=", "\npeerType=0\nmembership: \nserver.1=");

            client.close();
            ensemble.stop(followerId);
            await().atMost(TestEnsemble.LIMIT).until(() -> word(leader, "isro").equals("null"));
            assertThat(word(leader, "ruok")).isEqualTo("imok");
            for (String word : List.of("srvr", "stat", "mntr", "conf", "cons", "dump", "wchs")) {
                assertThat(word(leader, word)).isEqualTo(NOT_SERVING);
            }
            ensemble.start(followerId);
            await().atMost(TestEnsemble.LIMIT)
                    .untilAsserted(
                            () -> assertThat(word(leader, "mntr")).containsPattern("zk_cnt_unavailable_time\t[1-9]"));
            await().atMost(TestEnsemble.LIMIT)
                    .untilAsserted(() -> assertThat(word(ensemble.socketAddress(followerId), "mntr"))
                            .containsPattern("zk_sum_startup_txns_loaded\t1\\d\\d")
                            .contains("zk_cnt_startup_snap_load_time\t1\n", "zk_cnt_startup_txns_load_time\t1\n"));
        }
    }

    @Test
    void wordsReportReadOnlyMode() throws Exception {
        try (var ensemble = new TestEnsemble(
                folder,
                2,
                "4lw.commands.whitelist=ruok",
                "readonlymode.enabled=true",
                "quorate.noQuorumLimitMs=1000")) {
            var port = ensemble.socketAddress(ensemble.leader());
            ensemble.stop(ensemble.follower(0));
            await().atMost(TestEnsemble.LIMIT).until(() -> word(port, "isro").equals("ro"));
            assertThat(word(port, "srvr")).contains("\nREAD-ONLY mode; ", "\nMode: read-only\n");
        }
    }

    @Test
    void commandPagesHaveZooKeepersFields() throws Exception {
        var admin = FreePorts.nextAddress();
        try (var ensemble = withAdminPort(admin, "quorate.adminDetails=true");
                var clients = new TestClients()) {
            var client = clients.connect(ensemble.clientAddress(1));
            lockAndWatch(client);
            long session = client.getSessionId();
            var fields = Map.ofEntries(
                    Map.entry("configuration", "/tick_time"),
                    Map.entry("connections", "/connections/0/last_operation"),
                    Map.entry("dirs", "/logdir_size"),
                    Map.entry("dump", "/session_id_to_ephemeral_paths/" + session + "/0"),
                    Map.entry("environment", "/zookeeper.version"),
                    Map.entry("get_trace_mask", "/tracemask"),
                    Map.entry("hash", "/digests"),
                    Map.entry("initial_configuration", "/initial_configuration"),
                    Map.entry("is_read_only", "/read_only"),
                    Map.entry("last_snapshot", "/timestamp"),
                    Map.entry("leader", "/is_leader"),
                    Map.entry("monitor", "/znode_count"),
                    Map.entry("observers", "/synced_observers"),
                    Map.entry("ruok", "/command"),
                    Map.entry("server_stats", "/server_stats/last_processed_zxid"),
                    Map.entry("stats", "/connections/0/remote_socket_address"),
                    Map.entry("system_properties", "/java.version"),
                    Map.entry("voting_view", "/current_config"),
                    Map.entry("watch_summary", "/num_total_watches"),
                    Map.entry("watches", "/session_id_to_watched_paths/" + session + "/0"),
                    Map.entry("watches_by_path", "/path_to_session_ids/~1lock/0"),
                    Map.entry("zabstate", "/zab_epoch"));
            assertThat(get(admin, "/commands").split("<a href")).hasSize(fields.size() + 1);
            for (var field : fields.entrySet()) {
                var page = command(admin, field.getKey());
                assertThat(page.path("command").asText()).isEqualTo(field.getKey());
                assertThat(page.path("error").isNull()).as("%s", page).isTrue();
                assertThat(page.at(field.getValue()).isMissingNode())
                        .as("%s", page)
                        .isFalse();
            }
            assertThat(command(admin, "mntr").path("command").asText()).isEqualTo("monitor");
            assertThat(command(admin, "nope").path("error").asText()).isEqualTo("Unknown command: nope");
            assertThat(get(admin, "/commands/snapshot"))
                    .startsWith("HTTP/1.1 403")
                    .contains("quorate backup");
            assertThat(get(admin, "/commands/restore"))
                    .startsWith("HTTP/1.1 403")
                    .contains("quorate restore");
            assertThat(word(admin, "POST /commands/restore HTTP/1.1\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"))
                    .startsWith("HTTP/1.1 403")
                    .contains("quorate restore");
            assertThat(get(admin, "/commands/sysp")).doesNotContain("sun.java.command");
            assertThat(word(ensemble.socketAddress(1), "stat")).containsPattern("Clients:\n" + CLIENT);
        }
    }

    @Test
    void defaultsRevealNoPathsOrSessions() throws Exception {
        var admin = FreePorts.nextAddress();
        var metrics = FreePorts.nextAddress();
        try (var ensemble = withAdminPort(
                        admin,
                        "metricsProvider.httpHost=127.0.0.1\nmetricsProvider.httpPort="
                                + metrics.getPort()
                                + "\nmetricsProvider.className=org.apache.zookeeper.metrics.prometheus."
                                + "PrometheusMetricsProvider");
                var clients = new TestClients()) {
            lockAndWatch(clients.connect(ensemble.clientAddress(1)));
            for (String name : List.of("cons", "dump", "wchc", "wchp", "envi", "sysp", "conf", "icfg")) {
                assertThat(get(admin, "/commands/" + name))
                        .startsWith("HTTP/1.1 403")
                        .contains("quorate.adminDetails");
            }
            assertThat(command(admin, "stat").path("connections").size()).isZero();
            assertThat(word(ensemble.socketAddress(1), "stat")).contains("\nClients:\n\nLatency", "\nMode: ");
            assertThat(command(admin, "ruok").path("error").isNull()).isTrue();
            assertThat(word(ensemble.socketAddress(1), "dump"))
                    .isEqualTo("dump is not executed because it is not in the whitelist.\n");
            assertThat(get(metrics, "/metrics")).contains("\nupdatelatency_count 1.0\n", "\nznode_count ");
            assertThat(get(metrics, "/v1/status")).startsWith("HTTP/1.1 404");
        }
    }

    @Test
    void whitelistIgnoresItemsThatAreNotWordsAndAlwaysHasSrvr() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "4lw.commands.whitelist=ruok, foo")) {
            var port = ensemble.socketAddress(1);
            assertThat(word(port, "ruok")).isEqualTo("imok");
            assertThat(word(port, "srvr")).contains("Mode: standalone");
            assertThat(word(port, "isro")).contains("not in the whitelist");
        }
    }

    @Test
    void whitelistThatEqualsTheDefaultListsClientsUntilItIsUnset() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "4lw.commands.whitelist=" + Settings.WORDS.defaultText())) {
            var port = ensemble.socketAddress(1);
            assertThat(word(port, "stat")).containsPattern("Clients:\n" + CLIENT);

            assertThat(ensemble.server(1).settings().replace(Map.of())).isEmpty();
            assertThat(word(port, "stat")).contains("\nClients:\n\nLatency");
        }
    }

    @Test
    void eachRefusedWordAndCommandIsLoggedOnce() throws Exception {
        var admin = FreePorts.nextAddress();
        try (var ensemble = withAdminPort(admin, "");
                var log = new CapturedLog("dev.quorate.ensemble.admin", Level.WARN)) {
            for (String word : List.of("reqs", "aaaa", "aaab", "dump", "ruok", "dump", "cons", "cons")) {
                word(ensemble.socketAddress(1), word);
                get(admin, "/commands/" + word);
            }
            assertThat(log.messages())
                    .satisfiesExactly(
                            line -> assertThat(line).contains("word reqs", "does not offer"),
                            line -> assertThat(line).contains("word dump", "4lw.commands.whitelist"),
                            line -> assertThat(line).contains("/commands/dump", "quorate.adminDetails"),
                            line -> assertThat(line).contains("word cons", "4lw.commands.whitelist"),
                            line -> assertThat(line).contains("/commands/cons", "quorate.adminDetails"));
        }
    }

    private TestEnsemble withAdminPort(InetSocketAddress admin, String settings) throws Exception {
        return new TestEnsemble(folder, 1, "admin.serverPort=" + admin.getPort(), settings);
    }

    private static void lockAndWatch(ZooKeeper client) throws Exception {
        client.create("/lock", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.getData("/lock", true, null);
    }

    private static JsonNode command(InetSocketAddress admin, String name) throws IOException {
        String response = get(admin, "/commands/" + name);
        assertThat(response).startsWith("HTTP/1.1 200");
        return new ObjectMapper().readTree(response.substring(response.indexOf("\r\n\r\n")));
    }

    private static String get(InetSocketAddress address, String path) throws IOException {
        return word(address, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    }

    private static String word(InetSocketAddress address, String word) throws IOException {
        return ask(address, word.getBytes(UTF_8));
    }

    private static String ask(InetSocketAddress address, byte[] request) throws IOException {
        try (var client = new RawClient(address)) {
            client.sendBytes(request);
            return client.text();
        }
    }
}
