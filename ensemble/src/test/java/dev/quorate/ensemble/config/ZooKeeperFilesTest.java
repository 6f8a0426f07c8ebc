package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.testkit.TestCa;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that configuration files written for ZooKeeper load correctly, with various encodings, quotes, trailing
 * comments, misspelled or unsupported keys, and forms of server lines.
 */
class ZooKeeperFilesTest {
    private static final String TWO = "server.0=127.0.0.1:2800:3800;2180\nserver.1=127.0.0.1:2801:3801;2181\n";

    private static final String SEVERAL_ADDRESSES =
            "clientPort=1\nmultiAddress.enabled=true\nquorate.peerAuth=none\nserver.1=a:1:2\nserver.2=";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"UTF-8, true", "UTF-8, false", "windows-1252, false", "GBK, false", "Shift_JIS, false"})
    void byteOrderMarksAndCommentsInACodePageAreIgnored(String encoding, boolean byteOrderMark) throws Exception {
        var charset = Charset.forName(encoding);
        var start = byteOrderMark ? "\uFEFF" : "";
        var token = Files.write(folder.resolve("token"), (start + "secret\r\n").getBytes(charset));
        Files.write(folder.resolve("myid"), (start + "1\r\n").getBytes(charset));
        var text = start + "dataDir=" + folder + " # Größe\n# Größe 表\n" + TWO + "quorate.adminTokenFile=" + token
                + "\n\032";
        var file = Files.write(
                folder.resolve("zoo.cfg"), text.replace("\n", "\r\n").getBytes(charset));
        var config = Config.load(file, Map.of(), null);
        assertThat(config.get(Settings.DATA_DIR)).isEqualTo(folder);
        assertThat(config.identity().id()).isEqualTo(1);
        assertThat(config.secrets().adminTokens()).containsExactly("secret");
        assertThat(config.warnings()).noneMatch(warning -> warning.contains("not known"));
    }

    @Test
    void commentInAnotherEncodingDoesNotGarbleAValue() throws Exception {
        var file = Files.write(folder.resolve("zoo.cfg"), new byte[] {'#', (byte) 0xF6, '\n'});
        Files.writeString(
                file, "clientPort=1\ndataDir=" + folder + "\nquorate.kerberosRealm=Größe", StandardOpenOption.APPEND);
        assertThat(Config.load(file, Map.of(), null).get(Settings.KERBEROS_REALM))
                .isEqualTo("Größe");
    }

    @ParameterizedTest
    @CsvSource({
        "zoo.cfg, UTF-16, clientPort=1",
        "zoo.cfg, UTF-16LE, clientPort=1",
        "zoo.cfg, UTF-32BE, clientPort=1",
        "zoo.cfg, ISO-8859-1, dataDir=/hünter2",
        "zoo.cfg, ISO-8859-1, dataDir=/absent # ZooKeeper takes this for a name: ü",
        "zoo.cfg, ISO-8859-1, ssl.keyStore.password=hünter2",
        "myid, UTF-16LE, 1",
        "token, UTF-16LE, hunter2",
        "token, ISO-8859-1, hünter2"
    })
    void valueInAnotherEncodingIsRefused(String name, String encoding, String text) throws Exception {
        var token = Files.writeString(folder.resolve("token"), "secret");
        Files.writeString(folder.resolve("myid"), "1");
        var file = Files.writeString(
                folder.resolve("zoo.cfg"), "dataDir=" + folder + "\n" + TWO + "quorate.adminTokenFile=" + token);
        Files.writeString(folder.resolve(name), text, Charset.forName(encoding));

        assertThatThrownBy(() -> Config.load(file, Map.of(), null))
                .hasMessageContainingAll(folder.resolve(name).toString(), "save it as UTF-8")
                .hasMessageNotContaining("nter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s\t ", "\"%s\"", "'%s' ", "“%s”", "%s  # checked", "'%s' # checked", "\u00A0%s\u200B"})
    void quotesCommentsAndInvisibleCharactersAreNotPartOfAValue(String form) throws Exception {
        var config = load("dataDir=" + form.formatted(folder) + "\nreconfigEnabled=" + form.formatted("True")
                + "\nserver.1=" + form.formatted("zk:2888:3888;2181"));
        assertThat(config.get(Settings.DATA_DIR)).isEqualTo(folder);
        assertThat(config.get(Settings.RECONFIG_ENABLED)).isTrue();
        assertThat(config.clientAddress()).isEqualTo("zk:2181");
    }

    @Test
    void existingDirectoryKeepsANameThatLooksLikeAComment() throws Exception {
        var directory = Files.createDirectory(folder.resolve("data # fast disk"));
        assertThat(load("clientPort=1\ndataDir=" + directory).get(Settings.DATA_DIR))
                .isEqualTo(directory);
    }

    @Test
    void misspelledKeyIsCorrected() throws Exception {
        assertThat(load("clientPort=1\nzookeeper.forceSync=no").warnings())
                .containsExactly("The key zookeeper.forceSync has no effect: write the key as forceSync");
        assertThatThrownBy(() -> load("ClientPort=1"))
                .hasMessageContainingAll("clientPort is missing", "ClientPort has no effect");
    }

    @Test
    void byteOrderMarkStaysPartOfThePeerKey() throws Exception {
        var key = Files.writeString(folder.resolve("peer.key"), "\uFEFF0123456789abcdef\r\n");
        var config = load("clientPort=1\nquorate.peerKeyFile=" + key);
        assertThat(config.peers().key()).isEqualTo("\uFEFF0123456789abcdef".getBytes(StandardCharsets.UTF_8));
        assertThat(config.warnings()).singleElement().asString().contains("byte order mark");
    }

    @ParameterizedTest
    @CsvSource({
        "'', 4194304",
        "1, 1",
        "0x400, 1024",
        "0, 0",
        "-1, -1",
        "-9223372036854775808, -1",
        "9223372036854775807, 1000000000000",
        "99999999999999999999, 4194304",
        "4g, 4194304",
        "1.5, 4194304"
    })
    void anySnapshotSizeLimitStarts(String given, long usedKb) throws Exception {
        assertThat(load("clientPort=1\nsnapSizeLimitInKb=" + given).get(Settings.SNAP_SIZE_LIMIT_KB))
                .isEqualTo(usedKb);
    }

    @ParameterizedTest
    @CsvSource({
        "snapCount, 10, 10",
        "snapCount, 0, 2",
        "jute.maxbuffer, 100, 100",
        "jute.maxbuffer, 104857600, 67108864",
        "autopurge.snapRetainCount, 0, 3",
        "autopurge.purgeInterval, -1, 0",
        "maxSessionTimeout, 604800000, 604800000",
        "maxClientCnxns, -1, 0",
        "maxCnxns, 2147483647, 10000000",
        "globalOutstandingLimit, 0, 1",
        "admin.serverPort, 0, 0"
    })
    void numberIsUsedOrReplacedWithAWarning(String key, int given, int used) throws Exception {
        var config = load("clientPort=1\n" + key + "=" + given);
        var setting = Settings.all().stream()
                .filter(declared -> declared.key().equals(key))
                .findFirst()
                .orElseThrow();
        assertThat((Object) config.get(setting)).isEqualTo(used);
        assertThat(config.warnings()).hasSize(given == used ? 0 : 1).allMatch(line -> line.endsWith("using " + used));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "0.0.0.0", "zk.example.com"})
    void singleServerLineIsAStandaloneServer(String host) throws Exception {
        var config = load("server.7=" + host + ":2888:3888;2181");
        assertThat(config.identity().id()).isEqualTo(7);
        assertThat(config.servers()).isEmpty();
        assertThat(config.peers().listen()).isNull();
        assertThat(config.ports().client().getPort()).isEqualTo(2181);
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void singleReplicaOfTheOperatorIsAnEnsemble() throws Exception {
        var key = Files.writeString(folder.resolve("peer.key"), "0123456789abcdef");
        var config = load(
                "quorate.peerKeyFile=" + key + "\nserver.1=zk-1.zk:2888:3888;2181",
                Map.of("QUORATE_ID", "1", "QUORATE_CLUSTER_ID", "c"),
                new Properties());
        assertThat(config.servers()).extracting(ServerLine::host).containsExactly("zk-1.zk");
        assertThat(config.peers().listen()).isNotNull();
    }

    @Test
    void singleLineOfAnotherMemberIsASeed() throws Exception {
        Files.writeString(folder.resolve("myid"), "2");
        assertThat(load("clientPort=1\nserver.1=localhost:2888:3888").servers()).hasSize(1);
    }

    @Test
    void serverZeroIsShownAsZero() throws Exception {
        Files.writeString(folder.resolve("myid"), "0\n# written by a script\n");
        var config = load(TWO);
        assertThat(config.identity().id()).isEqualTo(MemberIds.SERVER_ZERO);
        assertThat(config.summary()).startsWith("members=[0, 1],");
        assertThat(config.conf(config.live().effective(), 2180, 0)).containsEntry("serverId", "0");
    }

    @Test
    void serverLinesComeFromTheDynamicFile() throws Exception {
        Files.writeString(folder.resolve("myid"), "1");
        var dynamic = Files.writeString(folder.resolve("zoo.cfg.dynamic.100000000"), TWO);
        var line = "dynamicConfigFile=" + dynamic + "\n";
        assertThat(load(line).servers()).hasSize(2);
        assertThatThrownBy(() -> load(line + TWO)).hasMessageContaining("mutually exclusive");
        Files.writeString(dynamic, TWO + "weight.1=2\ntickTime=5\n");
        assertThatThrownBy(() -> load(line)).hasMessageContainingAll("weighted quorums", "move tickTime");
    }

    @Test
    void tlsAddressComesFromTheDynamicFileAndIsNotPublished() throws Exception {
        Files.writeString(folder.resolve("myid"), "1");
        var dynamic = Files.writeString(folder.resolve("zoo.cfg.dynamic"), TWO.replace(";2181", ";2181;2281"));
        var config = load(tlsLines() + "dynamicConfigFile=" + dynamic);

        assertThat(config.tls().secureClientPort()).isEqualTo(new InetSocketAddress(2281));
        assertThat(config.servers().getLast().text()).isEqualTo("127.0.0.1:2801:3801:participant;127.0.0.1:2181");
        assertThat(ConfigReview.of(Files.writeString(folder.resolve("zoo.cfg"), "server.1=a:1:2;3;4"))
                        .settings())
                .contains("secureClientPort=4");
    }

    @Test
    void defaultClientPortIsNotAddedToALineWithOnlyTls() throws Exception {
        var text = "dataDir=" + folder + "\n" + tlsLines() + "server.1=localhost:1:2;;2281";
        var file = new ConfigFile(Files.writeString(folder.resolve("zoo.cfg"), text), new Properties());
        file.set("clientPort", "2181"); // as the image does

        assertThat(new ConfigReader(file, Map.of(), null).read().tls().clientPort())
                .isEqualTo(PortMode.TLS);
    }

    @Test
    void revocationFlagOfTheJdkIsTheDefaultOfCrl() throws Exception {
        var flags = new Properties();
        flags.setProperty("com.sun.net.ssl.checkRevocation", "true");
        var config = load("clientPort=1\nssl.quorum.crl=false", Map.of(), flags);

        assertThat(config.get(Settings.CLIENT_TLS.crl())).isTrue();
        assertThat(config.get(Settings.QUORUM_TLS.crl())).isFalse();
    }

    @Test
    void openPeerPortIsASafetyWarning() throws Exception {
        var config = load(TWO + "unknown=1", Map.of("QUORATE_ID", "1"), new Properties());

        assertThat(config.warnings()).hasSize(2);
        assertThat(config.safetyWarnings()).singleElement().asString().startsWith("MEMBERS DO NOT AUTHENTICATE");
    }

    private String tlsLines() throws Exception {
        var ca = new TestCa("ca");
        var own = ca.issue("CN=member", "localhost");
        return "ssl.keyStore.location=" + Files.writeString(folder.resolve("keys"), own.keyPem() + own.certificatePem())
                + "\nssl.trustStore.location=" + Files.writeString(folder.resolve("trust"), ca.pem()) + "\n";
    }

    @Test
    void serverLineDecidesTheRoleAndItsFirstAddressIsUsed() throws Exception {
        Files.writeString(folder.resolve("myid"), "2");
        var config = load(TWO + "server.2=127.0.0.2:1:2|127.0.0.3:1:2;2182\nserver.3=127.0.0.4:1:2;\n"
                + "multiAddress.enabled=true\npeerType=Observer");
        assertThat(config.servers().get(2).text()).isEqualTo("127.0.0.2:1:2:participant;127.0.0.2:2182");
        assertThat(config.warnings())
                .anyMatch(line -> line.startsWith("peerType=Observer contradicts"))
                .anyMatch(line -> line.contains("only the first is used"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localSessionsEnabled",
                "localSessionsUpgradingEnabled",
                "forceSync",
                "leaderServes",
                "snapshot.trust.empty",
                "client.certReload",
                "metricsProvider.exportJvmInfo"
            })
    void keyWithoutEffectIsListedFromFileAndFlag(String key) throws Exception {
        var flags = new Properties();
        flags.setProperty("zookeeper." + key, "true");
        for (var config :
                new Config[] {load("clientPort=1\n" + key + "=true"), load("clientPort=1", Map.of(), flags)}) {
            assertThat(config.ignoredKeys()).containsExactly(key);
            assertThat(config.warnings()).isEmpty();
        }
    }

    @Test
    void featureThatIsOfferedButMissingIsExplained() throws Exception {
        assertThat(load("""
                clientPort=1
                client.portUnification=true
                authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
                authProvider.2=org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider
                audit.enable=false
                """).warnings())
                .satisfiesExactly(warning -> assertThat(warning)
                        .startsWith("client.portUnification has no effect without a TLS certificate"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b:1:2:observer|c:1:2", "b:1:2|c:1:2:observer;3", "b:1:2|[::1]:1:2:OBSERVER|d:1:2;"})
    void roleOfAnyAddressCounts(String line) throws Exception {
        var config = load(SEVERAL_ADDRESSES + line, Map.of("QUORATE_ID", "1"), new Properties());
        assertThat(config.servers().getLast().peerText()).isEqualTo("b:1:2:observer");
    }

    @Test
    void addressesWithDifferentRolesAreRefused() {
        assertThatThrownBy(() -> load(SEVERAL_ADDRESSES + "b:1:2:participant|c:1:2:observer"))
                .hasMessageContaining("different roles");
    }

    @Test
    void listeningOnAllAddressesTurnsAnOwnLoopbackHostIntoAWildcard() throws Exception {
        Files.writeString(folder.resolve("myid"), "1");
        var config =
                load("quorumListenOnAllIPs=true\nquorate.peerAuth=none\nserver.1=localhost:1:2;3\nserver.2=zk2:1:2;3");
        assertThat(listensOnAllAddresses(config)).isTrue();
        assertThat(config.servers()).extracting(ServerLine::host).containsExactly("0.0.0.0", "zk2");
    }

    @ParameterizedTest
    @CsvSource({"quorate.peerAuth=none, true", "'', false"})
    void membersOnLoopbackListenOnAllAddressesUnlessThatOpensThemUnawares(String auth, boolean opens) throws Exception {
        Files.writeString(folder.resolve("myid"), "1");
        var config = load(TWO + "quorumListenOnAllIPs=true\n" + auth);
        assertThat(listensOnAllAddresses(config)).isEqualTo(opens);
        assertThat(config.peers().bind() != null).as("also after a reconfig").isEqualTo(opens);
        assertThat(config.servers()).allMatch(ServerLine::isLoopback);
        assertThat(config.warnings())
                .filteredOn(warning -> warning.startsWith("quorumListenOnAllIPs has no effect"))
                .hasSize(opens ? 0 : 1);
    }

    private static boolean listensOnAllAddresses(Config config) {
        return Objects.requireNonNull(config.peers().listen()).getAddress().isAnyLocalAddress();
    }

    private Config load(String lines) throws Exception {
        return load(lines, Map.of(), new Properties());
    }

    private Config load(String lines, Map<String, String> environment, Properties flags) throws Exception {
        var file = Files.writeString(folder.resolve("zoo.cfg"), "dataDir=" + folder + "\n" + lines + "\n");
        return Config.load(file, environment, null, flags);
    }
}
