package dev.quorate.ensemble.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which configuration a container gets from its variables, files and volumes. */
class ContainerConfigTest {
    private static final String KEY = "QUORATE_PEER_KEY=0123456789abcdef";
    private static final String THREE = "ZOO_SERVERS=a:2888:3888,b:2888:3888,c:2888:3888";

    @TempDir
    Path root;

    private String mountInfo = "1 0 0:1 / / rw - overlay overlay rw\n";

    @BeforeEach
    void mountHostsFile() {
        mountInfo += "2 1 8:1 /var/lib/docker/containers/" + "ab".repeat(32) + "/hosts /etc/hosts rw - ext4 sda rw\n";
    }

    @Test
    void containerWithoutAnythingIsStandaloneAndWarnsOfItsData() throws Exception {
        var config = load();
        assertThat(config.servers()).isEmpty();
        assertThat(config.ports().client().getPort()).isEqualTo(2181);
        assertThat(config.get(Settings.MAX_SESSION_TIMEOUT_MS)).isEqualTo(40_000);
        assertFolders(config, "data", "data");
        assertThat(config.warnings()).singleElement().asString().contains("not on a volume");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZOO_MY_ID=2           | ZOO_SERVERS=server.1=a:2888:3888;2181 server.2=0.0.0.0:2888:3888;2181   | 1=a 2=0.0.0.0
            ZOO_MY_ID=2           | ZOO_SERVERS="server.1=a:2888:3888  server.2=b:2888:3888"                | 1=a 2=b
            ZOO_SERVER_ID=2       | ZOO_SERVERS=a:2888:3888, b:2888:3888;c:2888:3888:observer               | 1=a 2=b 3=c
            ZOO_SERVER_ID=2       | ZOO_SERVERS=a:2888:3888::7 [::1]:2888:3888::2 c:2888:3888:observer::4   | 2=::1 4=c 7=a
            ZOOKEEPER_SERVER_ID=2 | ZOOKEEPER_SERVERS=a:22888:23888;b:32888:33888;                          | 1=a 2=b
            """)
    void eachImageListsItsMembersDifferently(String id, String servers, String expected) throws Exception {
        var config = load(id, servers, KEY);
        assertThat(config.identity().id()).isEqualTo(2);
        assertThat(config.servers())
                .extracting(line -> line.number() + "=" + line.host())
                .containsExactly(expected.split(" ", -1));
        assertThat(config.ports().client().getPort()).isEqualTo(2181);
        assertThat(config.peers().key()).asString(UTF_8).isEqualTo("0123456789abcdef");
    }

    @Test
    void variablesSetKeysAndTheOthersAreListed() throws Exception {
        mount("data");
        var config = load(
                "ZOO_TICK_TIME=100",
                "ZOO_CFG_EXTRA=tickTime=500 jute.maxbuffer=2048",
                "ZOO_CFG_extendedTypesEnabled=true",
                "ZOO_ENABLE_ADMIN_SERVER=no",
                "ZOO_LOG_LEVEL=FATAL",
                "ZOOKEEPER_CLIENT_PORT=22181",
                "ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT=4",
                "ZOOKEEPER_FORCE_SYNC=no",
                "ZOOKEEPER_DATA_DIR=/elsewhere",
                "ZOO_INIT_LIMIT=5",
                "ZOO_SERVER_USERS=a",
                "ZOO_MAX_CNXNS=",
                "ZOO_TYPO=1");
        assertThat(config.get(Settings.TICK_TIME_MS)).isEqualTo(500);
        assertThat(config.get(Settings.JUTE_MAXBUFFER)).isEqualTo(2048);
        assertThat(config.get(Settings.EXTENDED_TYPES_ENABLED)).isTrue();
        assertThat(config.ports().admin()).isNull();
        assertThat(config.get(Settings.LOG_LEVEL)).isEqualTo(Logging.Level.ERROR);
        assertThat(config.ports().client().getPort()).isEqualTo(22_181);
        assertThat(config.get(Settings.SNAP_RETAIN_COUNT)).isEqualTo(4);
        assertThat(config.ignoredKeys())
                .containsExactly("ZOOKEEPER_DATA_DIR", "ZOOKEEPER_FORCE_SYNC", "ZOO_INIT_LIMIT");
        assertThat(config.warnings())
                .containsExactly(
                        "ZOO_SERVER_USERS has no effect without ZOO_ENABLE_AUTH=yes",
                        "The variable ZOO_TYPO is not known and has no effect");
    }

    /** These names differ from their keys in more than case and separators, or could match another key. */
    @ParameterizedTest
    @CsvSource({
        "FSYNC_WARNING_THRESHOLDMS, fsync.warningthresholdms",
        "JUTE_MAX_BUFFER, jute.maxbuffer",
        "SSL_QUORUM, sslQuorum",
        "SSL_QUORUM_CIPHER_SUITES, ssl.quorum.ciphersuites",
        "SSL_OCPS, ssl.ocsp",
        "CLIENT_PORT_UNIFICATION, client.portUnification",
        "X509_AUTHENTICATION_PROVIDER_SUPER_USER, X509AuthenticationProvider.superUser",
        "AUTH_PROVIDER_X509, authProvider.X509",
        "QUORUM_LISTEN_ON_ALL_IPS, quorumListenOnAllIPs",
        "4LW_COMMANDS_WHITELIST, 4lw.commands.whitelist"
    })
    void confluentNamesFindTheirKeys(String name, String key) throws Exception {
        var file = new Translation(Map.of("ZOOKEEPER_" + name, "x"), OwnImage.ENSEMBLE).toFile(new Properties());
        assertThat(file.lines()).containsOnly(Map.entry(key, "x"));
    }

    @Test
    void variablesOfKubernetesServicesAreNoSettings() throws Exception {
        mount("data");
        var config = load(
                "ZOOKEEPER_PORT=tcp://10.0.0.1:2181",
                "ZOOKEEPER_CLIENT_PORT=tcp://10.0.0.2:2181",
                "ZOOKEEPER_SECURE_CLIENT_PORT=tcp://10.0.0.3:2281",
                "ZOOKEEPER_SERVICE_HOST=10.0.0.1",
                "ZOOKEEPER_SERVICE_PORT_CLIENT_TLS=2281",
                "ZOOKEEPER_TLS_PORT_2281_TCP_PORT=2281",
                "ZOO_PORT_2181_TCP=tcp://10.0.0.4:2181");
        assertThat(config.warnings()).isEmpty();
        assertThat(config.get(Settings.TICK_TIME_MS)).isEqualTo(2000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZOO_TICK_TIME=soon                                        | ZOO_TICK_TIME=soon: expected
            ZOO_CFG_EXTRA=sslQuorum = true                            | not key=value
            ZOO_CFG_EXTRA=quorum.auth.enableSasl=true                 | ZOO_CFG_EXTRA: quorum.auth.enableSasl:
            ZOO_HEAP_SIZE=1g                                          | a number of MiB
            ZOO_MY_ID=one                                             | ZOO_MY_ID=one
            ZOO_MY_ID=1 & ZOO_SERVER_ID=0                             | different values
            ZOO_MY_ID=2                                               | no members are listed
            QUORATE_ID=2 & ZOO_TICK_TIME=2000                         | no members are listed
            ZOO_SERVERS=a:1:2,b:1:2                                   | set ZOO_MY_ID
            ZOO_SERVERS=a:1:2::1,b:1:2                                | all members end in ::N
            ZOO_SERVERS=a:1:2,b:1:2 & ZOO_MY_ID=1                     | set QUORATE_PEER_KEY to the same secret
            QUORATE_PEER_KEY=short                                    | shorter than 16 bytes
            ZOOKEEPER_GROUPS=1:2:3                                    | hierarchical
            ALLOW_ANONYMOUS_LOGIN=no                                  | set ZOO_ENABLE_AUTH=yes
            ZOO_ENABLE_AUTH=on                                        | expected yes or no
            ZOO_ENABLE_AUTH=yes                                       | set ZOO_SERVER_USERS
            ZOO_ENABLE_AUTH=yes & ZOO_SERVER_USERS=a,b                | give each user one password
            ZOO_ENABLE_AUTH_FILE=/missing                             | cannot read /missing
            ZOO_ENABLE_QUORUM_AUTH=yes                                | set QUORATE_PEER_KEY
            ZOO_TLS_CLIENT_ENABLE=true                                | needs a TLS certificate
            ZOO_TLS_QUORUM_ENABLE=1                                   | needs a TLS certificate
            ZOOKEEPER_REQUIRE_CLIENT_AUTH_SCHEME=sasl                 | ZOOKEEPER_SESSION_REQUIRE_CLIENT_SASL_AUTH
            ZOOKEEPER_AUTH_PROVIDER_1=com.example.Provider            | plug-ins are not supported
            ZOOKEEPER_SASL_ENABLED=true                               | may be meant to turn security on
            ZOO_CFG_REQUIRE_TLS=true                                  | may be meant to turn security on
            JVMFLAGS_FILE=/flags                                      | put the flags into JVMFLAGS
            QUORATE_CLUSTER_ID=zk & ZOO_MY_ID=1                       | zoo.cfg does not exist
            QUORATE_ID=1                                              | zoo.cfg does not exist
            QUORATE_FOUNDED=true                                      | zoo.cfg does not exist
            """)
    void variableThatCannotBeFollowedPreventsTheStart(String variables, String message) {
        assertThatThrownBy(() -> load(variables.split(" & ", -1)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZOO_SERVERS       | server.1=a:1:2;3,server.2=b:1:2;3 | spaces
            ZOO_SERVERS       | server.1=a:1:2, server.2=b:1:2    | spaces
            ZOOKEEPER_SERVERS | server.1=a:1:2;server.2=b:1:2     | semicolons
            ZOOKEEPER_SERVERS | a:1:2,b:1:2                       | semicolons
            ZOOKEEPER_SERVERS | a:1:2 b:1:2                       | semicolons
            """)
    void listInTheFormOfAnotherImageGetsOneMessageWithItsOwnForm(String name, String list, String separator) {
        assertThatThrownBy(() -> load(name + "=" + list, "ZOO_MY_ID=2", KEY))
                .hasMessageStartingWith(name)
                .hasMessageEndingWith("separated by " + separator);
    }

    @Test
    void messagesNameTheVariablesToChange() throws Exception {
        assertThatThrownBy(() -> load("ZOO_TLS_CLIENT_ENABLE=yes"))
                .hasMessageContaining("ZOO_TLS_CLIENT_TRUSTSTORE_FILE");
        assertThatThrownBy(() -> load("ZOOKEEPER_SECURE_CLIENT_PORT=2182"))
                .hasMessageContaining("ZOOKEEPER_SSL_TRUSTSTORE_LOCATION");
        assertThat(load("ZOO_PORT=2182").warnings()).anyMatch(warning -> warning.endsWith("ZOO_PORT_NUMBER"));
        assertThat(load("ZOO_MY_ID=4", THREE, KEY).warnings()).anyMatch(warning -> warning.endsWith("its id"));
    }

    @ParameterizedTest
    @CsvSource({"etc/quorate, set one such as ZOO_MY_ID", "conf/zoo.cfg, host path of the mount"})
    void failedMountIsExplained(String path, String remedy) throws Exception {
        Files.createDirectories(root.resolve(path));
        assertThatThrownBy(this::load).hasMessageContaining(remedy);
    }

    @Test
    void snapshotsOfZooKeeperWithoutItsLogGetAdviceToFindTheLog() throws Exception {
        mount("data");
        write("data/version-2/snapshot.0", "");
        assertThatThrownBy(this::load)
                .hasMessageContainingAll(
                        "anonymous volume", "mount it on " + root.resolve("datalog"), "--allow-no-log");
        write("data/version-2/log.1", "");
        assertThatThrownBy(this::load).hasMessageNotContaining("anonymous volume");
    }

    @Test
    void bitnamiUsersMustLogIn() throws Exception {
        var config = load(
                "ZOO_ENABLE_AUTH=yes",
                "ALLOW_ANONYMOUS_LOGIN=yes",
                "ZOO_SERVER_USERS=a,b",
                "ZOO_SERVER_PASSWORDS_FILE=" + write("passwords", "first,\"second\\\n"));
        assertThat(config.get(Settings.REQUIRE_SASL)).isTrue();
        var passwords = requireNonNull(requireNonNull(config.sasl()).passwords());
        assertThat(passwords.find("b")).isEqualTo(new Password("\"second\\", null));
        assertThat(passwords.find("c")).isNull();
        assertThat(config.warnings()).anyMatch(warning -> warning.startsWith("ALLOW_ANONYMOUS_LOGIN has no effect"));
    }

    @Test
    void onlyBitnamiKeepsAPlaintextPortBesideTls() throws Exception {
        var store = new TestCa("ca").issue("CN=zk", "zk").writeKeyStore(root.resolve("zk.p12"), "PKCS12", "a #b c");
        var bitnami = load(
                "ZOO_TLS_CLIENT_ENABLE=true",
                "ZOO_TLS_CLIENT_AUTH=none",
                "ZOO_TLS_CLIENT_KEYSTORE_FILE=" + store,
                "ZOO_TLS_CLIENT_KEYSTORE_PASSWORD=a #b c");
        assertThat(requireNonNull(bitnami.tls().secureClientPort()).getPort()).isEqualTo(3181);
        assertThat(bitnami.tls().clientPort()).isEqualTo(PortMode.PLAIN);
        var confluent = load(
                "ZOOKEEPER_SECURE_CLIENT_PORT=2182",
                "ZOOKEEPER_SSL_CLIENT_AUTH=none",
                "ZOOKEEPER_SSL_KEYSTORE_LOCATION=" + store,
                "ZOOKEEPER_SSL_KEYSTORE_PASSWORD=a #b c");
        assertThat(confluent.tls().clientPort()).isEqualTo(PortMode.TLS);
    }

    @Test
    void ownFileIsReadAsIfItWereTheArgument() throws Exception {
        write("etc/quorate/zoo.cfg", "clientPort=1\ndataDir=/d\ndataLogDir=/l");
        var container = container("ZOO_PORT_NUMBER=2", "JVMFLAGS=-Xmx1g");
        var config = container.load(new Mounts(mountInfo));
        assertThat(config.ports().client().getPort()).isEqualTo(1);
        assertThat(config.get(Settings.DATA_LOG_DIR)).hasToString("/l");
        assertThat(container.heapFlag()).isEmpty();
        assertThat(container.hasNoFile()).isFalse();
        assertThatThrownBy(() -> load(KEY)).hasMessageContaining("QUORATE_PEER_KEY has no effect");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etc/quorate", "etc/quorate/zoo.cfg", "conf/zoo.cfg"})
    void emptyDirectoryOfAFailedMountPreventsTheStart(String path) throws Exception {
        Files.createDirectories(root.resolve(path));
        assertThatThrownBy(this::load).isInstanceOf(ConfigException.class).hasMessageContaining("zoo.cfg");
    }

    @ParameterizedTest
    @ValueSource(strings = {"conf", "opt/bitnami/zookeeper/conf"})
    void mountedFileReplacesTheVariablesButNotTheirSecurity(String folder) throws Exception {
        write(folder + "/zoo.cfg", "dataDir=" + mount("data") + "\nserver.1=a:1:2;3\nserver.2=b:1:2;3");
        var key = "QUORATE_PEER_KEY_FILE=" + write("key", "0123456789abcdef");
        var config = load("ZOO_MY_ID=2", key, THREE, "ZOO_TICK_TIME=1");
        assertThat(config.servers()).extracting(ServerLine::host).containsExactly("a", "b");
        assertThat(config.identity().id()).isEqualTo(2);
        assertThat(config.ignoredKeys()).containsExactly("ZOO_SERVERS", "ZOO_TICK_TIME");
        assertThatThrownBy(() -> load("ZOO_MY_ID=2", key, "ZOO_CFG_admin_forceHttps=true"))
                .hasMessageContaining("set admin.forceHttps there");
    }

    @Test
    void heapComesFromTheLastVariable() {
        assertThat(container().heapFlag()).isEmpty();
        assertThat(container("ZOO_HEAP_SIZE=300").heapFlag()).hasValue("-Xmx300m");
        assertThat(container("ZOO_HEAP_SIZE=300", "KAFKA_HEAP_OPTS=-Xmx1G", "JVMFLAGS=\"-Xms1m -Xmx2g\"")
                        .heapFlag())
                .hasValue("-Xmx2g");
    }

    @ParameterizedTest
    @CsvSource({
        "data, data, data",
        "data datalog, data, datalog",
        "bitnami, bitnami/zookeeper/data, bitnami/zookeeper/data",
        "var/lib/zookeeper, var/lib/zookeeper/data, var/lib/zookeeper/log",
        "var/lib/zookeeper/data, var/lib/zookeeper/data, var/lib/zookeeper/data"
    })
    void dataGoesWhereTheVolumesAre(String volumes, String data, String log) throws Exception {
        for (var volume : volumes.split(" ", -1)) {
            mount(volume);
        }
        assertFolders(load("ZOO_SERVER_ID=1"), data, log);
    }

    @Test
    void existingDataDecidesOverVariablesAndMounts() throws Exception {
        mount("bitnami");
        mount("data");
        mount("datalog");
        write("data/epoch.0", "");
        var config = load("ALLOW_ANONYMOUS_LOGIN=yes");
        assertFolders(config, "data", "data");
        assertThat(config.warnings()).singleElement().asString().contains("so the log stays in");

        write("bitnami/zookeeper/data/version-2/snapshot.0", "");
        assertThatThrownBy(this::load).hasMessageContaining("Both ");
    }

    @Test
    void logIsNeverKeptWithoutItsDataOrSilentlyMoved() throws Exception {
        var withoutVolumes = mountInfo;
        mount("datalog");
        assertThatThrownBy(this::load).hasMessageContaining("mount a volume there too");

        mountInfo = withoutVolumes;
        mount("data");
        write("data/epoch.0", "");
        write("data/history-1/log-is-in-dataLogDir", "");
        assertFolders(load(), "data", "datalog");
    }

    @Test
    void dataOfZooKeeperIsRefusedUntilItIsImportedAndAgainWhenItChanges() throws Exception {
        var data = mount("data");
        var log = mount("datalog");
        var written = write("datalog/version-2/log.1", "");
        Files.setLastModifiedTime(written, FileTime.fromMillis(1000));
        assertThatThrownBy(this::load)
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContainingAll(
                        "docker run --rm -v data:" + data + " -v datalog:" + log,
                        "import --from " + data + " --from-log " + log + " --id 1 --data-dir " + data + "/quorate");
        write("data/myid", "2\n");
        assertThatThrownBy(() -> load(THREE, KEY))
                .hasMessageContainingAll("docker cp abababababab:" + log + "/version-2 import/2", "--from /import/3");

        Files.setLastModifiedTime(write("data/quorate/epoch.0", ""), FileTime.fromMillis(2000));
        write("data/quorate/history-1/log-is-in-dataLogDir", "");
        assertFolders(load(THREE, KEY), "data/quorate", "datalog/quorate");

        Files.setLastModifiedTime(written, FileTime.fromMillis(3000));
        assertThatThrownBy(() -> load(THREE, KEY)).hasMessageContaining("ZooKeeper has written");
    }

    private void assertFolders(Config config, String data, String log) {
        assertThat(List.of(config.get(Settings.DATA_DIR), config.get(Settings.DATA_LOG_DIR)))
                .containsExactly(root.resolve(data), root.resolve(log));
    }

    private Path mount(String path) throws IOException {
        mountInfo += "3 1 8:1 /var/lib/docker/volumes/" + path.replace('/', '-') + "/_data " + root.resolve(path)
                + " rw - ext4 sda rw\n";
        return Files.createDirectories(root.resolve(path));
    }

    private Path write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).resolveSibling(""));
        return Files.writeString(root.resolve(path), text);
    }

    private ContainerConfig container(String... variables) {
        var environment = new HashMap<String, String>();
        for (var variable : variables) {
            environment.put(variable.replaceFirst("=.*", ""), variable.substring(variable.indexOf('=') + 1));
        }
        return new ContainerConfig(root, environment, OwnImage.ENSEMBLE);
    }

    private Config load(String... variables) throws ConfigException, IOException {
        return container(variables).load(new Mounts(mountInfo));
    }
}
