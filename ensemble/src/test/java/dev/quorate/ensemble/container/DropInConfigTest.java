package dev.quorate.ensemble.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where the drop-in image reads a container differently from the operator's image. */
class DropInConfigTest {
    private static final String THREE = "ZOO_SERVERS=server.1=a:2888:3888 server.2=b:2888:3888 server.3=c:2888:3888";

    @TempDir
    Path root;

    private String mountInfo = "1 0 0:1 / / rw - overlay overlay rw\n";

    @BeforeEach
    void resolveLinks() throws IOException {
        root = root.toRealPath();
    }

    @ParameterizedTest
    @CsvSource({
        "data, data, data",
        "data datalog, data, datalog",
        "datalog, datalog, datalog",
        "bitnami/zookeeper, bitnami/zookeeper/data, bitnami/zookeeper/data",
        "var/lib/zookeeper, var/lib/zookeeper/data, var/lib/zookeeper/log",
        "var/lib/zookeeper/log, var/lib/zookeeper/log, var/lib/zookeeper/log",
        "zookeeper/data zookeeper/txns, zookeeper/data, zookeeper/txns",
        "opt/zookeeper-3.4.13/data, opt/zookeeper-3.4.13/data, opt/zookeeper-3.4.13/data",
        "opt/zookeeper-3.4.9/data, opt/zookeeper-3.4.9/data, opt/zookeeper-3.4.9/data",
        "tmp/zookeeper, tmp/zookeeper, tmp/zookeeper"
    })
    void dataGoesToTheUsersVolumeAndIsFoundThereAgain(String volumes, String data, String log) throws Exception {
        for (var declared : List.of("data", "datalog")) {
            if (!List.of(volumes.split(" ", -1)).contains(declared)) {
                mountAnonymous(declared);
            }
        }
        for (var volume : volumes.split(" ", -1)) {
            mount(volume);
        }
        var config = dropIn("ZOOKEEPER_CLIENT_PORT=2181");
        assertFolders(config, data, log);
        assertThat(config.warnings()).isEmpty();
        write(data + "/epoch.0", "");
        assertThat(dropIn().get(Settings.DATA_DIR)).isEqualTo(root.resolve(data));
    }

    @Test
    void anonymousVolumeIsUsedOnlyUntilTheUserMountsOne() throws Exception {
        mountAnonymous("data");
        mountAnonymous("datalog");
        var config = dropIn("ZOO_SERVER_ID=1");
        assertFolders(config, "data", "data");
        assertThat(config.warnings()).singleElement().asString().contains("the data is lost");

        write("data/epoch.0", "");
        mount("bitnami");
        assertFolders(dropIn("ZOO_SERVER_ID=1"), "bitnami/zookeeper/data", "bitnami/zookeeper/data");
    }

    @Test
    void dataInTheLogsFolderStaysThereWhenADataVolumeIsAdded() throws Exception {
        mount("data");
        mount("datalog");
        write("datalog/epoch.0", "");
        assertFolders(dropIn(), "datalog", "datalog");
    }

    @Test
    void confluentsFolderVariableCountsIfItIsOnAVolume() throws Exception {
        var variable = "ZOOKEEPER_DATA_DIR=" + root.resolve("store");
        mountAnonymous("data");
        assertFolders(dropIn(variable), "data", "data");
        mount("store");
        assertFolders(dropIn(variable), "store", "store");
    }

    @Test
    void unusedVolumeIsReportedByBothImages() throws Exception {
        var volume = mount("opt/zookeeper-3.4.13/data");
        var warning = "THE VOLUME AT " + volume + " IS NOT USED";
        assertThat(operatorsImage().warnings()).anyMatch(text -> text.startsWith(warning));
        write("conf/zoo.cfg", "clientPort=2181\ndataDir=" + root.resolve("elsewhere"));
        assertThat(dropIn().warnings()).anyMatch(text -> text.startsWith(warning));
    }

    @ParameterizedTest
    @CsvSource({
        "var/lib/zookeeper/data/version-2, var/lib/zookeeper/data",
        "var/lib/zookeeper/log/version-2, var/lib/zookeeper/data",
        "data/version-2, data",
        "datalog/version-2, data",
        "bitnami/zookeeper/data/version-2, bitnami/zookeeper/data"
    })
    void volumeOnVersion2PreventsTheFirstStartUntilTheNamedFolderIsMounted(String path, String data) throws Exception {
        var volume = mount(path);
        for (var image : List.of(OwnImage.DROP_IN, OwnImage.ENSEMBLE)) {
            assertThatThrownBy(() -> container(image).load(new Mounts(mountInfo)))
                    .isInstanceOf(UnusableDataDirException.class)
                    .hasMessageContainingAll(volume.toString(), "Mount a volume on " + root.resolve(data) + ".");
        }
        mount(data);
        assertFolders(dropIn(), data, data);
        assertThat(dropIn().warnings()).isEmpty();
        assertFolders(operatorsImage(), data, data);
    }

    /** An import would write the member's data, with which the member would then start. */
    @Test
    void volumeOnVersion2IsRefusedInsteadOfBeingImported() throws Exception {
        mountAnonymous("data");
        mount("data/version-2");
        write("data/version-2/log.1", "");
        assertThatThrownBy(() -> dropIn("QUORATE_IMPORT_ZOOKEEPER=true"))
                .hasMessageContaining("Mount a volume on " + root.resolve("data") + ".");
    }

    @ParameterizedTest
    @ValueSource(strings = {"store/version-2", "data/version-2"})
    void refusalOfAVolumeOnVersion2NamesTheConfiguredFolder(String path) throws Exception {
        mount(path);
        write("conf/zoo.cfg", "clientPort=2181\ndataDir=" + root.resolve("store"));
        assertThatThrownBy(this::dropIn).hasMessageContaining("Mount a volume on " + root.resolve("store") + ".");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data/quorate"})
    void containerWithMemberDataStartsBesideAVolumeOnVersion2(String data) throws Exception {
        mountAnonymous("data");
        var volume = mount("data/version-2");
        write(data + "/epoch.0", "");
        var config = dropIn();
        assertFolders(config, data, data);
        assertThat(config.safetyWarnings())
                .anyMatch(text -> text.startsWith(
                        "THE VOLUME AT " + volume + " IS NOT USED: the data goes to " + root.resolve("data")));
    }

    @Test
    void mountedMyidAndAnonymousVolumeOnVersion2PreventNoStart() throws Exception {
        mountAnonymous("data");
        mountAnonymous("data/version-2");
        mountInfo += "3 1 8:1 /home/user/myid " + write("data/myid", "1") + " rw - ext4 sda rw\n";
        assertThat(dropIn().warnings()).singleElement().asString().contains("the data is lost");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZOO_MY_ID=1                                   | 2182
            ZOO_SERVERS=server.1=a:1:2 server.2=b:1:2     | 2182
            ZOO_SERVERS=server.1=a:1:2;9 server.2=b:1:2;9 | 9
            ZOOKEEPER_CLIENT_PORT=9                       | 9
            """)
    void oldPortVariableYieldsToTheNewerWays(String variable, int port) throws Exception {
        assertThat(dropIn("ZOO_PORT=2182", variable).ports().client().getPort()).isEqualTo(port);
    }

    @Test
    void debeziumsVariablesListTheMembers() throws Exception {
        var config = dropIn("SERVER_ID=2", "SERVER_COUNT=3");
        assertThat(config.identity().id()).isEqualTo(2);
        assertThat(config.servers())
                .extracting(ServerLine::host)
                .containsExactly("zookeeper-1", "zookeeper-2", "zookeeper-3");
        assertThat(dropIn("SERVER_ID=1", "SERVER_COUNT=1").servers()).isEmpty();
    }

    @Test
    void ensembleStartsWithoutAKeyUnlessClientsMustAuthenticate() throws Exception {
        assertThat(dropIn(THREE, "ZOO_MY_ID=2").warnings())
                .anyMatch(text -> text.contains("bypasses ACLs and tenants"));
        var authority = new TestCa("ca");
        var keys = authority.issue("CN=zk", "zk").writeKeyStore(root.resolve("keys.p12"), "PKCS12", "secret");
        var trust = authority.writeTrustStore(root.resolve("trust.p12"), "PKCS12", "secret");
        for (var demand : List.of(
                "ZOO_ENABLE_AUTH=yes & ZOO_SERVER_USERS=a & ZOO_SERVER_PASSWORDS=b",
                "ZOO_CFG_EXTRA=enforce.auth.enabled=true enforce.auth.schemes=digest",
                "ZOO_CFG_EXTRA=secureClientPort=2281 ssl.keyStore.password=secret ssl.trustStore.password=secret"
                        + " ssl.keyStore.location=" + keys + " ssl.trustStore.location=" + trust)) {
            assertThatThrownBy(() -> dropIn((THREE + " & ZOO_MY_ID=2 & " + demand).split(" & ", -1)))
                    .hasMessageStartingWith("Members must authenticate each other");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MY_ID=2",
                "SERVER_ID=3",
                "ZK_REPLICAS=3",
                "SERVERS=a,b,c",
                "ZOO_SERVER=server.1=a:2888:3888 server.2=b:2888:3888",
                "ZOOKEEPER_SERVER_1=a:2888:3888 & ZOOKEEPER_SERVER_2=b:2888:3888"
            })
    void ensembleInUnknownVariablesIsRefusedByBothImages(String variables) throws Exception {
        var name = variables.replaceFirst("=.*", "");
        assertThatThrownBy(() -> dropIn(variables.split(" & ", -1)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("does not read " + name);
        assertThatThrownBy(() -> operatorsImage(variables.split(" & ", -1)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("does not read " + name);
    }

    @Test
    void variablesOfASingleServerOrOfItsClientsAreNoEnsemble() throws Exception {
        String[] variables = {
            "ZOOKEEPER_ID=1", "ZOOKEEPER_SERVER_1=zk:2888:3888", "ZK_HOSTS=a:2181,b:2181", "SERVER_TIME=12:30:45"
        };
        assertThat(dropIn(variables).servers()).isEmpty();
        assertThat(operatorsImage(variables).servers()).isEmpty();
    }

    @Test
    void onlyAFileNeedsServerLinesToDisableStandalone() throws Exception {
        mount("data");
        MissingLinesGuard.check(dropIn("ZOO_STANDALONE_ENABLED=false"));
        MissingLinesGuard.check(operatorsImage("ZOO_STANDALONE_ENABLED=false"));
        write("conf/zoo.cfg", "clientPort=2181\nstandaloneEnabled=false\ndataDir=" + mount("data"));
        for (var config : List.of(dropIn(), operatorsImage())) {
            assertThatThrownBy(() -> MissingLinesGuard.check(config)).hasMessageContaining("no server.N line");
        }
    }

    @Test
    void ensembleInAFileThatIsNotReadIsRefused() throws Exception {
        mount("etc/zk");
        var file = write("etc/zk/zoo.cfg", "dataDir=" + mount("data") + "\nserver.1=a:1:2;3\nserver.2=b:1:2;3");
        assertThatThrownBy(this::dropIn).hasMessageContaining("does not read " + file);
        assertThat(dropIn("ZOOCFG=" + file).servers()).hasSize(2);
    }

    @Test
    void fileWithoutMembersDoesNotHideThoseOfTheVariables() throws Exception {
        write("conf/zoo.cfg", "clientPort=2181\ndataDir=" + mount("data"));
        assertThat(dropIn(THREE, "ZOO_MY_ID=2").servers()).hasSize(3);
        assertThat(operatorsImage(THREE, "ZOO_MY_ID=2", "QUORATE_PEER_KEY=sixteen bytes or more")
                        .servers())
                .hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"etc/kafka/zookeeper.properties", "zookeeper/conf/zoo.cfg", "opt/zookeeper-3.4.13/conf/zoo.cfg"})
    void fileOfEachImageIsReadWithAnIdThatWasAppendedTwice(String file) throws Exception {
        write(file, "dataDir=" + mount("store") + "\nserver.1=a:1:2;3\nserver.2=b:1:2;3");
        write("store/myid", "2\n2\n");
        assertThat(dropIn().identity().id()).isEqualTo(2);
    }

    @Test
    void idIsFoundInTheDataFolderOfTheImageThatAScriptExpected() throws Exception {
        mountAnonymous("data");
        write("opt/zookeeper-3.4.13/conf/zoo.cfg", "server.1=a:1:2\nserver.2=b:1:2\n");
        write("opt/zookeeper-3.4.13/data/myid", "2\n");
        assertThat(dropIn().identity().id()).isEqualTo(2);
    }

    @Test
    void idInUtf16IsNotTakenForAMissingOne() throws Exception {
        mountAnonymous("data");
        write("conf/zoo.cfg", "server.1=a:1:2\nserver.2=b:1:2\n");
        write("data/myid", "2\0");
        assertThatThrownBy(this::dropIn).hasMessageContainingAll("myid", "save it as UTF-8");
    }

    @Test
    void dataFolderThatLinksOutOfItsVolumeIsNotTakenForKept() throws Exception {
        var link = mount("bitnami/zookeeper").resolve("data");
        Files.createSymbolicLink(link, Files.createDirectory(root.resolve("other")));
        assertThat(dropIn("ZOO_SERVER_ID=1").warnings()).anyMatch(text -> text.contains("the data is lost"));
    }

    @Test
    void commandMayNameOnlyTheMissingFileThatItsImageGenerates() throws Exception {
        var generated = "ZOOCFG=" + root.resolve("etc/kafka/zookeeper.properties");
        assertThat(dropIn(generated, "ZOOKEEPER_CLIENT_PORT=9").ports().client().getPort())
                .isEqualTo(9);
        assertThatThrownBy(() -> dropIn("ZOOCFG=other.cfg")).hasMessageContaining("conf/other.cfg does not exist");
    }

    @Test
    void linesThatAScriptAppendedAddToTheVariables() throws Exception {
        write("etc/kafka/zookeeper.properties", "maxClientCnxns=7\n");
        var config = dropIn("ZOOKEEPER_CLIENT_PORT=9");
        assertThat(config.get(Settings.MAX_CLIENT_CNXNS)).isEqualTo(7);
        assertThat(config.ports().client().getPort()).isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZOOKEEPER_REQUIRE_CLIENT_AUTH_SCHEME=sasl                | clients without a login are admitted
            KAFKA_OPTS=-DrequireClientAuthScheme=sasl                | clients without a login are admitted
            KAFKA_OPTS=-Dzookeeper.requireClientAuthScheme=sasl      | clients without a login are admitted
            ZOO_CFG_EXTRA=requireClientAuthScheme=sasl               | clients without a login are admitted
            KAFKA_OPTS=-Dquorum.auth.enableSasl=true                 | only with QUORATE_PEER_KEY
            JVMFLAGS=-Dzookeeper.quorum.auth.enableSasl=true         | only with QUORATE_PEER_KEY
            JVMFLAGS=-DsessionRequireClientSASLAuth=true             | write it as -Dzookeeper.session
            ZOOKEEPER_SASL_ENABLED=true                              | ZOOKEEPER_SASL_ENABLED is not known
            ALLOW_ANONYMOUS_LOGIN=yes & ZOO_SASL_ENABLED=true        | ZOO_SASL_ENABLED is not known
            ZOOKEEPER_AUTH_PROVIDER_1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider | no client can log in
            """)
    void securityThatTheOriginalIgnoresIsOnlyAWarning(String variables, String warning) throws Exception {
        assertThat(dropIn(variables.split(" & ", -1)).warnings())
                .anyMatch(text -> text.startsWith("LESS SECURE THAN IT LOOKS") && text.contains(warning));
        assertThatThrownBy(() -> operatorsImage(variables.split(" & ", -1))).isInstanceOf(ConfigException.class);
    }

    @Test
    void ignoredSchemeMayBeInAFileOrAScript() throws Exception {
        var flag = "JVMFLAGS=-Dzookeeper.requireClientAuthScheme=sasl";
        write("conf/java.env", flag);
        assertThat(dropIn(flag).warnings()).anyMatch(text -> text.contains("without a login are admitted"));
        write("conf/zoo.cfg", "clientPort=2181\nrequireClientAuthScheme=sasl\ndataDir=" + mount("data"));
        assertThat(dropIn().warnings()).anyMatch(text -> text.contains("without a login are admitted"));
    }

    @Test
    void ignoredSchemeIsNoWarningIfClientsMustLogIn() throws Exception {
        var config = dropIn(
                "ZOO_CFG_EXTRA=requireClientAuthScheme=sasl",
                "ZOO_ENABLE_AUTH=yes",
                "ZOO_SERVER_USERS=a",
                "ZOO_SERVER_PASSWORDS=b");
        assertThat(config.warnings()).noneMatch(text -> text.contains("requireClientAuthScheme"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ZOO_ENABLE_AUTHENTICATION=true & ZOO_SERVER_USERS=a",
                "ZOOKEEPER_SESSION_REQUIRE_CLIENT_SASL_AUTH=true",
                "JVMFLAGS=-Dzookeeper.ssl.context.supplier.class=a.B"
            })
    void securityThatTheOriginalEnforcesIsStillRefused(String variables) {
        assertThatThrownBy(() -> dropIn(variables.split(" & ", -1))).isInstanceOf(ConfigException.class);
    }

    @Test
    void joiningMemberGetsNoPlaintextPortIfTheOthersHaveOnlyTls() {
        assertThatThrownBy(() -> dropIn("ZOO_MY_ID=4", THREE.replace("3888", "3888;;2281")))
                .hasMessageContaining("clientPort");
    }

    @Test
    void protectionThatIsSwitchedOffIsASafetyWarning() throws Exception {
        assertThat(dropIn("ALLOW_ANONYMOUS_LOGIN=yes", "ZOO_SERVER_USERS=a").safetyWarnings())
                .anyMatch(text -> text.contains("ZOO_SERVER_USERS has no effect without"))
                .anyMatch(text -> text.contains("is not on a named volume"));
    }

    @Test
    void peerKeyReplacesSaslBetweenMembers() throws Exception {
        var sasl = "ZOO_CFG_EXTRA=quorum.auth.enableSasl=true quorum.auth.serverRequireSasl=true";
        assertThatThrownBy(() -> dropIn(THREE, sasl)).hasMessageContaining("set QUORATE_PEER_KEY");
        assertThat(dropIn(THREE, sasl, "QUORATE_PEER_KEY=sixteen bytes or more")
                        .peers()
                        .key())
                .isNotNull();
    }

    @Test
    void variablesThatTheImageExportsAndHarmlessOnesCauseNoWarning() throws Exception {
        mount("data");
        var config = dropIn(
                "ZOO_USER=zookeeper",
                "ZOO_AUTOPURGE_PURGE_INTERVAL=1",
                "ZOO_AUTOPURGE_SNAP_RETAIN_COUNT=5",
                "JVMFLAGS=-server");
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"conf/logback.xml", "opt/bitnami/zookeeper/conf/logback.xml"})
    void logbackFileGetsAWarningUntilAFlagNamesIt(String path) throws Exception {
        mount("data");
        var flag = "-Dlogback.configurationFile=" + write(path, "<configuration/>");
        for (var config : List.of(dropIn(), operatorsImage())) {
            assertThat(config.warnings()).singleElement().asString().contains(flag, "quorate.auditFile");
        }
        assertThat(dropIn("JVMFLAGS=" + flag).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"logback.xml", "log4j.properties"})
    void imagesOwnLogFileGetsAWarningOnlyAfterAnEdit(String name) throws Exception {
        mount("data");
        write("opt/quorate/conf/" + name, "INFO");
        write("conf/" + name, "INFO");
        assertThat(dropIn().warnings()).isEmpty();
        var edited = write("conf/" + name, "WARN");
        assertThat(dropIn().warnings()).singleElement().asString().startsWith(edited + " has no effect");
    }

    @Test
    void zooKeeperIsImitatedUnlessTheContainerHasQuoratesOwnFile() throws Exception {
        assertThat(dropIn().imitations()).containsOnly(Config.Imitation.values());
        assertThat(operatorsImage().imitations()).isEmpty();
        write("etc/quorate/zoo.cfg", "clientPort=2181\ndataDir=" + mount("data"));
        assertThat(dropIn().imitations()).isEmpty();
    }

    @Test
    void jmxVariablesBecomeFlags() {
        assertThat(container(OwnImage.DROP_IN, "KAFKA_JMX_PORT=9101", "KAFKA_JMX_HOSTNAME=zk", "JMXAUTH=true")
                        .jmxFlags())
                .containsExactly(
                        "-Dcom.sun.management.jmxremote.authenticate=true",
                        "-Dcom.sun.management.jmxremote.port=9101",
                        "-Dcom.sun.management.jmxremote.rmi.port=9101",
                        "-Dcom.sun.management.jmxremote.ssl=false",
                        "-Djava.rmi.server.hostname=zk");
        assertThat(container(OwnImage.DROP_IN, "JVMFLAGS=-Dcom.sun.management.jmxremote.port=")
                        .jmxFlags())
                .isEmpty();
        assertThat(container(OwnImage.DROP_IN, "JMXPORT=9101", "JMXDISABLE=true")
                        .jmxFlags())
                .isEmpty();
        assertThat(container(OwnImage.ENSEMBLE, "JMXPORT=9101").jmxFlags()).isEmpty();
    }

    private void assertFolders(Config config, String data, String log) {
        assertThat(List.of(config.get(Settings.DATA_DIR), config.get(Settings.DATA_LOG_DIR)))
                .containsExactly(root.resolve(data), root.resolve(log));
    }

    private Path mount(String path) throws IOException {
        return mount("/home/user/project/" + path, path);
    }

    private void mountAnonymous(String path) throws IOException {
        mount("/var/lib/docker/volumes/" + "ab".repeat(32) + "/_data", path);
    }

    private Path mount(String source, String path) throws IOException {
        mountInfo += "3 1 8:1 " + source + " " + root.resolve(path) + " rw - ext4 sda rw\n";
        return Files.createDirectories(root.resolve(path));
    }

    private Path write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).resolveSibling(""));
        return Files.writeString(root.resolve(path), text);
    }

    private ContainerConfig container(OwnImage image, String... variables) {
        var environment = new HashMap<String, String>();
        for (var variable : variables) {
            environment.put(variable.replaceFirst("=.*", ""), variable.substring(variable.indexOf('=') + 1));
        }
        return new ContainerConfig(root, environment, image);
    }

    private Config dropIn(String... variables) throws ConfigException, IOException {
        return container(OwnImage.DROP_IN, variables).load(new Mounts(mountInfo));
    }

    private Config operatorsImage(String... variables) throws ConfigException, IOException {
        return container(OwnImage.ENSEMBLE, variables).load(new Mounts(mountInfo));
    }
}
