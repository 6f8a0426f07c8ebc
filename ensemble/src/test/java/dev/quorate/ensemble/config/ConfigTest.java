package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how zoo.cfg, system properties and the environment are read and validated. */
class ConfigTest {
    private static final String THREE = """
            server.1=127.0.0.1:2801:3801;2181
            server.2=127.0.0.1:2802:3802;2182
            server.3=127.0.0.1:2803:3803:observer;127.0.0.3:2183
            """;
    private static final String REMOTE = "server.1=zk1:2888:3888;2181\nserver.2=zk2:2888:3888;2181\n";

    @TempDir
    private Path folder;

    private String basics = "";

    @BeforeEach
    void basics() {
        basics = "dataDir=" + folder + "\n";
    }

    @Test
    void summaryShowsTheNoQuorumLimitOnlyIfItIsSet() throws Exception {
        assertThat(load("clientPort=2181\n").summary()).endsWith("noQuorumLimitMs=unset");
        assertThat(load("clientPort=2181\nquorate.noQuorumLimitMs=5000\n").summary())
                .endsWith("noQuorumLimitMs=5000");
    }

    @Test
    void standaloneMemberNeedsOnlyDataDirAndClientPort() throws Exception {
        var config = load("clientPort=2181\n");
        assertThat(config.identity()).isEqualTo(new Config.Identity(1, "", "", false));
        assertThat(config.servers()).isEmpty();
        assertThat(storageValues(config)).containsExactly(folder, folder, 3, 64L << 20);
        assertThat(sessionValues(config))
                .containsExactly(
                        3000,
                        6000,
                        60_000,
                        5000,
                        0,
                        20_000,
                        500,
                        32 << 20,
                        config.memory().budget().sessionWatchBytes());
        assertThat(config.ports().client().getPort()).isEqualTo(2181);
        assertThat(config.ports().client().getAddress().isAnyLocalAddress()).isTrue();
        assertThat(config.ports().admin()).isNotNull().extracting("port").isEqualTo(8080);
        assertThat(config.peers().listen()).isNull();
        assertThat(config.clients().connections().perAddress()).isEqualTo(60);
        assertThat(config.clients().connections().total()).isPositive();
        assertThat(config.clients().requests().maxPacketBytes()).isEqualTo(1_048_575);
        assertThat(config.get(Settings.SNAP_COUNT)).isEqualTo(100_000);
        assertThat(config.live().given()).isEmpty();
        assertThat(config.get(Settings.WORDS))
                .containsExactlyInAnyOrder("srvr", "stat", "mntr", "conf", "isro", "ruok");
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void everySettingIsRead() throws Exception {
        var config = load("""
                dataLogDir=/logs
                clientPort=5
                clientPortAddress=127.0.0.7
                tickTime=100
                minSessionTimeout=150
                maxSessionTimeout=5000
                maxClientCnxns=0
                maxCnxns=7
                globalOutstandingLimit=8
                jute.maxbuffer=0x1000
                snapCount=500
                autopurge.snapRetainCount=9
                4lw.commands.whitelist=*
                admin.serverAddress=127.0.0.8
                admin.serverPort=9
                quorate.peerTimeoutMs=77
                quorate.noQuorumLimitMs=1100
                quorate.containerCheckMs=1200
                quorate.unappliedLimit=1300
                quorate.drainMs=1700
                quorate.replyBytesLimit=70000
                quorate.sessionWatchBytesLimit=80000
                quorate.clientQueueBytesLimit=90000
                DigestAuthenticationProvider.superDigest=super:x
                reconfigEnabled=true
                quorate.networkThreads=3
                quorate.connectionOutstandingLimit=11
                quorate.outstandingBytesLimit=2000000
                quorate.handshakeTimeoutMs=120
                quorate.slowClientTimeoutMs=130
                quorate.clientQueueLimit=1400
                quorate.peerQueueBytesLimit=3000000
                quorate.diskReserveBytes=70
                quorate.unreadBytesLimit=9000000
                """);
        assertThat(storageValues(config)).containsExactly(folder, Path.of("/logs"), 9, 70L);
        assertThat(config.ports().client()).hasToString("/127.0.0.7:5");
        assertThat(config.ports().admin()).hasToString("/127.0.0.8:9");
        assertThat(sessionValues(config)).containsExactly(100, 150, 5000, 1100, 1200, 1300, 1700, 70_000, 80_000L);
        assertThat(config.clients())
                .isEqualTo(new ClientLimits(
                        new ClientLimits.Connections(0, 7, 120, 130, 130, 1400, 90_000, 9_000_000),
                        new ClientLimits.Requests(
                                4096,
                                config.memory().budget().multiReadBytes(),
                                11,
                                8,
                                2_000_000,
                                config.memory().budget().partialRequestBytes())));
        assertThat(config.peers().timeoutMs()).isEqualTo(77);
        assertThat(config.peers().maxQueuedBytes()).isEqualTo(3_000_000);
        assertThat(config.get(Settings.NETWORK_THREADS)).isEqualTo(3);
        assertThat(config.get(Settings.SUPER_DIGEST)).isEqualTo("super:x");
        assertThat(config.get(Settings.RECONFIG_ENABLED)).isTrue();
        assertThat(values(config, Settings.SNAP_COUNT, Settings.MAX_CLIENT_CNXNS, Settings.WORDS))
                .containsExactly(500, 0, Set.of("*"));
        assertThat(config.live().given())
                .isEqualTo(Map.of("snapCount", "500", "maxClientCnxns", "0", "4lw.commands.whitelist", "*"));
    }

    private static List<Object> storageValues(Config config) {
        return values(
                config,
                Settings.DATA_DIR,
                Settings.DATA_LOG_DIR,
                Settings.SNAP_RETAIN_COUNT,
                Settings.DISK_RESERVE_BYTES);
    }

    private static List<Object> sessionValues(Config config) {
        return values(
                config,
                Settings.TICK_TIME_MS,
                Settings.MIN_SESSION_TIMEOUT_MS,
                Settings.MAX_SESSION_TIMEOUT_MS,
                Settings.NO_QUORUM_LIMIT_MS,
                Settings.CONTAINER_CHECK_MS,
                Settings.UNAPPLIED_LIMIT,
                Settings.DRAIN_MS,
                Settings.REPLY_BYTES,
                Settings.WATCH_BYTES);
    }

    private static List<Object> values(Config config, Setting<?>... settings) {
        return Stream.of(settings).<Object>map(config::get).toList();
    }

    @Test
    void confReportsSettingsInZooKeepersOrder() throws Exception {
        var config = load("clientPort=2181\n");
        assertThat(config.conf(config.live().effective(), 2182, 0))
                .hasToString("{clientPort=2182, secureClientPort=-1, "
                        + "dataDir=" + folder + ", dataLogDir=" + folder + ", tickTime=3000, maxClientCnxns=60, "
                        + "minSessionTimeout=6000, maxSessionTimeout=60000, maxCnxns=10000, snapCount=100000, "
                        + "jute.maxbuffer=1048575, serverId=1}");
    }

    @Test
    void portOfDisabledAdminServerIsNotValidated() throws Exception {
        assertThat(load("clientPort=1\nadmin.enableServer=false\nadmin.serverPort=0\n")
                        .ports()
                        .admin())
                .isNull();
    }

    @Test
    void environmentOverridesLogSettings() throws Exception {
        var lines = "clientPort=1\nquorate.logLevel=debug\nquorate.logFormat=json\n";
        assertThat(values(load(lines), Settings.LOG_LEVEL, Settings.LOG_FORMAT))
                .containsExactly(Logging.Level.DEBUG, Logging.Format.JSON);
        var config = load(lines, Map.of("QUORATE_LOG_LEVEL", "WARN", "QUORATE_LOG_FORMAT", "text"), null);
        assertThat(values(config, Settings.LOG_LEVEL, Settings.LOG_FORMAT))
                .containsExactly(Logging.Level.WARN, Logging.Format.TEXT);
        assertThatThrownBy(() -> load(lines, Map.of("QUORATE_LOG_FORMAT", "xml"), null))
                .hasMessage("QUORATE_LOG_FORMAT=xml: expected one of text, json");
    }

    @Test
    void invalidSecretIsNotQuoted() {
        assertThatThrownBy(() -> load("clientPort=1\nDigestAuthenticationProvider.superDigest=hunter2\n"))
                .hasMessage("DigestAuthenticationProvider.superDigest: expected user:hash");
    }

    @Test
    void loopbackEnsembleNeedsNoKeyAndWarns() throws Exception {
        Files.writeString(folder.resolve("myid"), "2\n");
        var config = load(THREE);
        assertThat(config.identity().id()).isEqualTo(2);
        assertThat(config.ports().client().getPort()).isEqualTo(2182);
        assertThat(config.ports().advertisedHost()).isEqualTo("127.0.0.1");
        assertThat(config.peers().listen()).hasToString("/127.0.0.1:2802");
        assertThat(config.peers().key()).isNull();
        assertThat(config.servers()).extracting(ServerLine::observer).containsExactly(false, false, true);
        assertThat(config.warnings()).anyMatch(line -> line.contains("DO NOT AUTHENTICATE"));
    }

    @Test
    void memberListensOnClientAddressOfItsServerLine() throws Exception {
        var config = load(THREE, Map.of("QUORATE_ID", "3"), null);
        assertThat(config.ports().client()).hasToString("/127.0.0.3:2183");
        assertThat(config.ports().advertisedHost()).isEqualTo("127.0.0.3");
    }

    @Test
    void bindAddressAppliesToEveryPort() throws Exception {
        var config = load(THREE, Map.of("QUORATE_ID", "1"), "127.0.5.5");
        assertThat(config.ports().client()).hasToString("/127.0.5.5:2181");
        assertThat(config.ports().admin()).hasToString("/127.0.5.5:8080");
        assertThat(config.peers().listen()).hasToString("/127.0.5.5:2801");
    }

    @Test
    void networkedEnsembleNeedsPeerKey() throws Exception {
        var environment = Map.of("QUORATE_ID", "1");
        assertThatThrownBy(() -> load(REMOTE, environment, null))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("quorate.peerKeyFile")
                .hasMessageContaining("quorate.peerAuth=none");
        var key = folder.resolve("peer.key");
        Files.writeString(key, "0123456789abcdef\n");
        var config = load(REMOTE + "quorate.peerKeyFile=" + key, environment, null);
        assertThat(config.peers().key()).asString().isEqualTo("0123456789abcdef");
        assertThat(config.warnings()).isEmpty();
        assertThat(config.ports().advertisedHost()).isEqualTo("zk1");
        assertThat(load(REMOTE + "quorate.peerAuth=none", environment, null).warnings())
                .anyMatch(line -> line.contains("DO NOT AUTHENTICATE"));
        Files.writeString(key, "short");
        assertThatThrownBy(() -> load(REMOTE + "quorate.peerKeyFile=" + key, environment, null))
                .hasMessageContaining("shorter than 16 bytes");
    }

    @Test
    void memberWithoutServerLineUsesTheLinesAsSeeds() throws Exception {
        var config = load(THREE + "clientPort=2184\n", Map.of("QUORATE_ID", "4"), null);
        assertThat(config.identity().id()).isEqualTo(4);
        assertThat(config.peers().listen()).isNull();
        assertThat(config.servers()).extracting(ServerLine::id).containsExactly(1, 2, 3);
        assertThat(config.warnings())
                .anyMatch(line -> line.contains("Member 4 has no server.N line"))
                .anyMatch(line -> line.contains("DO NOT AUTHENTICATE"));
        assertThatThrownBy(() -> load(THREE, Map.of("QUORATE_ID", "4"), null))
                .hasMessageContaining("clientPort is missing");
    }

    @Test
    void environmentSetsClusterIdAndPvcUid() throws Exception {
        var config = load(
                "clientPort=1\n",
                Map.of(
                        "QUORATE_ID",
                        "4",
                        "QUORATE_CLUSTER_ID",
                        "c",
                        "QUORATE_CLAIM_UID",
                        "u",
                        "QUORATE_FOUNDED",
                        "true"),
                null);
        assertThat(config.identity()).isEqualTo(new Config.Identity(4, "c", "u", true));
    }

    @Test
    void onlyKeysThatZooKeeperDoesNotKnowAreUnknown() throws Exception {
        var config = load("clientPort=1\nfsync.warningthresholdms=5\ninitLimit=10\ntickTme=5\n");
        assertThat(config.warnings()).containsExactly("The key tickTme is not known and has no effect");
        assertThat(config.ignoredKeys()).containsExactly("fsync.warningthresholdms", "initLimit");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            tickTime=2000 => clientPort is missing
            clientPort=70000 => clientPort=70000: expected 0 to 65535
            clientPort=x => clientPort=x: expected 0 to
            clientPort=1\\ntickTime=0 => tickTime=0: expected 1
            clientPort=1\\nminSessionTimeout=70000 => minSessionTimeout (70000 ms) is above
            clientPort=1\\nadmin.enableServer=yes => admin.enableServer=yes: expected true or false
            clientPort=1\\ndynamicConfigFile=x => x does not exist: correct dynamicConfigFile
            clientPort=1\\nweight.1=2 => weighted quorums are not supported
            clientPort=1\\nenforce.auth.enabled=true => enforce.auth.enabled needs enforce.auth.schemes
            clientPort=1\\nenforce.auth.enabled=true\\nenforce.auth.schemes=key => lists the unknown scheme "key"
            clientPort=1\\nsessionRequireClientSASLAuth=true => requires SASL, but no mechanism is configured
            clientPort=1\\nauthProvider.1=com.example.Provider => use the built-in scheme sasl
            clientPort=1\\nssl.authProvider=custom => use the built-in scheme x509
            clientPort=1\\naudit.impl.class=com.example.Audit => quorate.auditFile
            clientPort=1\\naudit.enable=true\\nquorate.auditFile=missing/audit => Cannot write quorate.auditFile
            clientPort=1\\nrequireClientAuthScheme=sasl => set sessionRequireClientSASLAuth=true
            clientPort=1\\nsecureClientPort=2281 => secureClientPort needs a TLS certificate
            clientPort=1\\nssl.clientAuth=always => expected one of need, want, none
            clientPort=1\\nadmin.forceHttps=true => admin.forceHttps needs a TLS certificate
            clientPort=1\\nsslQuorum=true => sslQuorum needs a TLS certificate
            clientPort=1\\nquorum.auth.enableSasl=true => set quorate.peerKeyFile
            clientPort=1\\nquorum.auth.serverRequireSasl=true => set quorate.peerKeyFile
            clientPort=1\\nserver.1=0.0.0.0:1:2\\nserver.2=a:1:2:observer => server.1: peers cannot connect to 0.0.0.0
            clientPort=1\\nserver.1=a:1:2\\nserver.2=0.0.0.0:1:2 => server.2: peers cannot connect to 0.0.0.0
            clientPort=1\\nquorate.peerAuth=tls => quorate.peerAuth=tls: expected none
            clientPort=1\\nclientPortAddress=no.such.invalid => Cannot resolve the listen address
            clientPort=1\\nserver.1=a => server.1=a is not understood: write host:peerPort
            clientPort=1\\nserver.x=a:1:2 => "x" is not a member's number
            clientPort=1\\nserver.1=a:1:2:boss => neither participant nor observer
            clientPort=1\\nserver.1=a:99999:2 => port 99999 is not between
            clientPort=1\\nserver.1=a:1:2:observer => needs at least one participant
            clientPort=1\\nserver.1=a|b:1:2 => several addresses for one member
            clientPort=1\\nserver.1=a:1:2;7 => make them equal or remove one
            clientPort=1\\nserver.1=a:1:2\\nserver.2=a:1:3 => has the peer address of another member
            clientPort=1\\nquorate.peerKeyFile=/no/such => Cannot read quorate.peerKeyFile
            clientPort=1\\nquorate.peerKeyFile=/no/such => Cannot read quorate.peerKeyFile""")
    void invalidLineIsReportedWithItsFix(String lines, String expected) {
        assertThatThrownBy(() -> load(lines.replace("\\n", "\n") + "\n", Map.of("QUORATE_ID", "1"), null))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(expected);
    }

    @Test
    void allProblemsAreReportedTogether() {
        assertThatThrownBy(() -> load("clientPort=x\ntickTime=y\n")).message().hasLineCount(2);
        assertThatThrownBy(() -> load("clientPort=1\njute.maxbuffer=x\nmaxClientCnxns=y\n"))
                .message()
                .as("settings that several components use")
                .hasLineCount(2);
    }

    @Test
    void disabledSecuritySettingsAreAccepted() throws Exception {
        assertThat(load("""
                clientPort=1
                enforce.auth.enabled=false
                enforce.auth.schemes=sasl
                sessionRequireClientSASLAuth=false
                ssl.clientAuth=none
                secureClientPort=
                sslQuorum=false
                quorum.auth.enableSasl=false
                quorum.auth.learner.saslLoginContext=QuorumLearner
                """).ignoredKeys()).hasSize(2);
    }

    /** Release 0.1.0 starts with each of these lines. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            enforce.auth.enabled=no, false
            sessionRequireClientSASLAuth=none, false
            sslQuorum=No, false
            admin.forceHttps=no, false
            admin.needClientAuth=-1, false
            secureClientPort=none, -1
            ssl.clientAuth=false, NONE
            audit.enable=0, false
            client.portUnification=off, false
            ssl.hostnameVerification=no, false
            ssl.quorum.hostnameVerification=yes, true
            """)
    void securitySwitchInOtherWordsStartsWithAWarning(String line, String used) throws Exception {
        assertThat(load("clientPort=1\n" + line).warnings())
                .singleElement()
                .asString()
                .startsWith(line)
                .endsWith("using " + used);
    }

    @Test
    void unclearDemandForSecurityIsRefused() {
        assertThatThrownBy(() -> load("clientPort=1\nenforce.auth.enabled=yes"))
                .hasMessageContaining("expected true or false");
    }

    @ParameterizedTest
    @CsvSource({"\"quoted\"", "one # two"})
    void passwordIsTakenAsWritten(String password) throws Exception {
        var config = load("clientPort=1\nssl.keyStore.password=" + password);
        assertThat(config.get(Settings.CLIENT_TLS.keyStore().password())).isEqualTo(password);
    }

    @ParameterizedTest
    @CsvSource({"2281, 127.0.0.1:2281", "2181, 127.0.0.1:2181"})
    void securePortKeepsTheAddressOfTheClientPortThatItReplaces(int clientPort, String address) throws Exception {
        new TestCa("ca").issue("CN=member").writePem(folder);
        var config = load("""
                clientPort=%d
                clientPortAddress=127.0.0.1
                secureClientPort=2281
                ssl.clientAuth=none
                quorate.ssl.certFile=%2$s/tls.crt
                quorate.ssl.keyFile=%2$s/tls.key
                """.formatted(clientPort, folder));
        assertThat(config.ports().client()).hasToString("/" + address);
        assertThat(config.tls().secureClientPort())
                .matches(secure -> secure.getAddress().isAnyLocalAddress() == (clientPort != 2281));
    }

    @Test
    void wildcardInOwnServerLineIsAccepted() throws Exception {
        var config = load(
                "clientPort=5\nquorate.peerAuth=none\nserver.1=0.0.0.0:1:2\nserver.2=zoo2:1:2\n",
                Map.of("QUORATE_ID", "1"),
                null);
        assertThat(config.peers().listen()).hasToString("0.0.0.0/0.0.0.0:1");
        assertThat(config.clientAddress()).isEqualTo("0.0.0.0:5");
    }

    @Test
    void zooKeeperSystemPropertiesAreAppliedOrReported() throws Exception {
        var flags = new Properties();
        flags.putAll(Map.of(
                "jute.maxbuffer",
                "0xfffff0",
                "zookeeper.DigestAuthenticationProvider.superDigest",
                "super:x",
                "zookeeper.4lw.commands.whitelist",
                "ruok",
                "zookeeper.snapCount",
                "500",
                "zookeeper.forceSink",
                "no",
                "java.version",
                "25"));
        var config = load("clientPort=1\nsnapCount=600\n", flags);
        assertThat(config.clients().requests().maxPacketBytes()).isEqualTo(0xfffff0);
        assertThat(config.get(Settings.SUPER_DIGEST)).isEqualTo("super:x");
        assertThat(config.get(Settings.WORDS)).containsExactly("ruok");
        assertThat(config.get(Settings.SNAP_COUNT))
                .as("the file takes precedence")
                .isEqualTo(600);
        assertThat(config.warnings())
                .containsExactlyInAnyOrder(
                        "The flag -Dzookeeper.forceSink is not known and has no effect",
                        "The flag -Dzookeeper.snapCount has no effect: the configuration file sets snapCount");
        flags.setProperty("zookeeper.quorum.auth.enableSasl", "true");
        assertThatThrownBy(() -> load("clientPort=1\n", flags))
                .hasMessageContaining("-Dzookeeper.quorum.auth.enableSasl: members authenticate with a shared key");
    }

    @Test
    void containerPropertiesHaveNoPrefix() throws Exception {
        var flags = new Properties();
        flags.setProperty("znode.container.checkIntervalMs", "50");
        assertThat(load("clientPort=1\n", flags).get(Settings.CONTAINER_CHECK_INTERVAL_MS))
                .isEqualTo(50);
    }

    @Test
    void unknownDigestAlgorithmIsRejected() {
        assertThatThrownBy(() -> load("clientPort=1\nDigestAuthenticationProvider.digestAlg=SHA7\n"))
                .hasMessageContaining("digestAlg=SHA7: expected a digest algorithm");
    }

    private Config load(String lines, Properties flags) throws Exception {
        return Config.load(Files.writeString(folder.resolve("zoo.cfg"), basics + lines), Map.of(), null, flags);
    }

    @Test
    void ensembleMemberNeedsAnId() throws IOException {
        assertThatThrownBy(() -> load(THREE)).hasMessageContaining("myid").hasMessageContaining("QUORATE_ID");
        Files.writeString(folder.resolve("myid"), "one");
        assertThatThrownBy(() -> load(THREE)).hasMessageContaining("\"one\" is not a valid id");
    }

    @Test
    void missingFileIsReported() {
        assertThatThrownBy(() -> Config.load(folder.resolve("none.cfg"), Map.of(), null))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("none.cfg");
    }

    private Config load(String lines) throws Exception {
        return load(lines, Map.of(), null);
    }

    private Config load(String lines, Map<String, String> environment, @Nullable String bind) throws Exception {
        var file = folder.resolve("zoo.cfg");
        Files.writeString(file, basics + lines);
        return Config.load(file, environment, bind);
    }
}
