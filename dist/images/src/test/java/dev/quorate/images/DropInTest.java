package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the drop-in image with the mounts, users and commands that were written for ZooKeeper's images. */
@Tag("images")
class DropInTest {
    private static final String BOUND = "binding to port 0.0.0.0/0.0.0.0:";
    private static final String USER_OF_MEMBER = "stat --format=%u:%g /proc/1";

    /** Sets a variable to text that is not ASCII, whatever the locale of this test. */
    private static final String WORD = "word=$(printf 'gr\\303\\274n'); ";

    /** Does what the Pod commands of charts do. The last line is appended. */
    private static final String POD_COMMAND = """
            echo $((${HOSTNAME##*-} + 1)) >>"$ZOO_DATA_DIR/myid"
            printf '%s\\n' clientPort=2181 dataDir=/data dataLogDir=/data/log >>"$ZOO_CONF_DIR/zoo.cfg"
            for n in 1 2 3; do echo "server.$n=zk-$((n - 1)):2888:3888" >>"$ZOO_CONF_DIR/zoo.cfg"; done
            """;

    private final Containers containers = new Containers();

    @BeforeAll
    static void load() throws Exception {
        Containers.loadImage();
    }

    @AfterEach
    void remove() throws Exception {
        containers.removeAll();
    }

    @Test
    @Tag("smoke")
    void memberTakesAFolderOfRootPassesHealthChecksAndKeepsItsData() throws Exception {
        var options = List.of(containers.volume("/data"), "--env=ZOO_PORT=2182");
        containers.start("zk", options, "sh", "-c", "chmod 700 /data && exec zkServer.sh start-foreground");
        containers.awaitLog("zk", BOUND + 2182);
        containers.shell("zk", "cub zk-ready localhost:2182 200 && nc -z localhost 2182 && ! nc -z localhost 2181");
        assertThat(containers.shell("zk", USER_OF_MEMBER)).isEqualTo("1000:1000");
        assertThat(containers.shell("zk", "echo ruok | nc -w 60 127.0.0.1 2182"))
                .isEqualTo("imok");
        assertThat(containers.shell("zk", "./bin/zkServer.sh status")).isEqualTo("Mode: standalone");
        containers.shell("zk", "zkCli.sh -server localhost:2182 create /kept value");

        containers.start("zk", options);
        containers.awaitLog("zk", "Started AdminServer on address 0.0.0.0, port 8080");
        assertThat(containers.shell("zk", "zookeeper-shell localhost:2182 get /kept"))
                .endsWith("value");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bash /usr/bin/start-zk.sh  | /opt/zookeeper-3.4.13/data | --init=false     | 1000:1000
            /entrypoint.sh /run.sh     | /bitnami                   | --read-only      | 1001:0
            /etc/confluent/docker/run  | /var/lib/zookeeper         | --user=4711:4712 | 4711:4712
            zookeeper-server-start.sh  | /tmp/zookeeper             | --init=false     | 1000:1000
            start                      | /zookeeper/data            | --user=zookeeper | 1000:1000
            --container                | /data                      | --cap-drop=ALL   | 0:0
            """)
    void startCommandOfEachImageUsesItsVolume(String command, String path, String option, String user)
            throws Exception {
        containers.start("zk", List.of(containers.volume(path), option), command.split(" ", -1));
        assertThat(containers.awaitLog("zk", BOUND + 2181)).contains("dataDir=" + path);
        assertThat(containers.shell("zk", USER_OF_MEMBER)).isEqualTo(user);
    }

    @Test
    void entrypointWithoutACommandReturnsToTheScript() throws Exception {
        var script = "/docker-entrypoint.sh; echo clientPort=2182 >>/conf/zoo.cfg; exec zkServer.sh start-foreground";
        containers.start("zk", List.of("--entrypoint=bash"), "-ec", script);
        assertThat(containers.awaitLog("zk", BOUND)).contains(BOUND + 2182);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--init=false", "--init"})
    void entrypointWithoutACommandStartsTheMemberAsTheMainProcess(String option) throws Exception {
        containers.start("zk", List.of("--entrypoint=/docker-entrypoint.sh", option));
        containers.awaitLog("zk", BOUND);
    }

    /** The image exports none of the official image's settings, so a copy of its entrypoint writes empty values. */
    @Test
    void ownEntrypointLeavesRootWithGosu() throws Exception {
        var script = """
                printf '%s\\n' dataDir=$ZOO_DATA_DIR tickTime=$ZOO_TICK_TIME standaloneEnabled=$ZOO_STANDALONE_ENABLED \\
                  admin.enableServer=$ZOO_ADMINSERVER_ENABLED 'server.1=localhost:2888:3888;2181' >$ZOO_CONF_DIR/zoo.cfg
                exec gosu zookeeper zkServer.sh start-foreground""";
        containers.start("zk", List.of("--entrypoint=bash", "--group-add=99"), "-ec", script);
        containers.awaitLog("zk", BOUND + 2181);
        assertThat(containers.shell("zk", USER_OF_MEMBER)).isEqualTo("1000:1000");
        assertThat(containers.shell("zk", """
                        for user in zookeeper 1000:users 4711 4711:4712; do
                          su-exec $user sh -c 'echo $(id -u) $(id -G) $HOME'
                        done
                        ! gosu unknown true 2>/dev/null""").lines())
                .containsExactly("1000 1000 /tmp", "1000 100 /tmp", "4711 0 /", "4711 4712 /");
    }

    @Test
    void scriptOfAnyUserReadsAndEditsTheOfficialImagesFiles() throws Exception {
        var script = """
                cp /conf/configuration.xsl /conf/logback.xml /tmp
                echo zookeeper.log.dir=/logs >>/conf/log4j.properties
                sed s/clientPort=2181/clientPort=2182/ /conf/zoo_sample.cfg >/conf/zoo.cfg
                . /apache-zookeeper-3.9.3-bin/bin/zkEnv.sh
                $JAVA -cp "$CLASSPATH" org.apache.zookeeper.version.VersionInfoMain
                exec $JAVA -cp "$CLASSPATH" org.apache.zookeeper.server.quorum.QuorumPeerMain $ZOOCFG""";
        containers.start("zk", List.of("--user=4711"), "sh", "-euc", script);
        assertThat(containers.awaitLog("zk", BOUND + 2182))
                .contains("Apache ZooKeeper, version", "/conf/log4j.properties has no effect")
                .doesNotContain("logback.xml", "CLASSPATH");
    }

    @Test
    void logbackFileWritesToAVolumeOfRoot() throws Exception {
        var script = """
                chmod 755 /logs
                sed -i 's|ConsoleAppender">|FileAppender"><file>${zookeeper.log.dir}/member.log</file>|' /conf/logback.xml
                exec zkServer.sh start-foreground""";
        var flags = "--env=JVMFLAGS=-Dlogback.configurationFile=/conf/logback.xml -Dzookeeper.log.dir=/logs";
        containers.start("zk", List.of(containers.volume("/logs"), flags), "sh", "-ec", script);
        containers.shell("zk", "timeout 200 sh -c 'until grep -qs Started.member /logs/member.log; do sleep 1; done'");
        assertThat(containers.shell("zk", "cat /logs/member.log")).doesNotContain("has no effect");
        assertThat(containers.shell("zk", USER_OF_MEMBER)).isEqualTo("1000:1000");
    }

    @Test
    void rootGivesAwayNoFolderThatALinkLeadsTo() throws Exception {
        var script = "mkdir /other && ln -s /other /data/link && ZOO_DATA_DIR=/data/link zkServer.sh start-foreground;"
                + " stat -c 'owner: %u' /other";
        containers.start("zk", List.of(containers.volume("/data")), "sh", "-c", script);
        containers.awaitLog("zk", "owner: 0");
    }

    @Test
    void noCommandRunsAnEnvironmentFileAsRoot() throws Exception {
        var script = """
                echo 'id -u >>/tmp/users; JVMFLAGS=-Dzookeeper.maxClientCnxns=7' >/conf/java.env
                install -m 666 /dev/null /tmp/users && chmod 700 /data && exec zkServer.sh start-foreground""";
        containers.start("zk", List.of(containers.volume("/data")), "sh", "-c", script);
        containers.awaitLog("zk", BOUND);
        containers.shell("zk", "cub zk-ready localhost 200 && zkServer.sh status && quorate-health && zkCli.sh ls /");
        assertThat(containers.shell("zk", "cat /tmp/users").lines()).containsExactly("1000", "1000", "1000", "1000");
    }

    @Test
    void containerThatHasOnlyRootStillRunsItsEnvironmentFile() throws Exception {
        var script = "echo 'echo sourced' >/conf/java.env; exec zkServer.sh start-foreground";
        containers.start("zk", List.of("--cap-drop=ALL"), "sh", "-c", script);
        assertThat(containers.awaitLog("zk", BOUND)).contains("sourced");
    }

    @Test
    void unreadableEnvironmentFileStopsTheStart() throws Exception {
        var script = "install -m 600 /dev/null /conf/java.env; zkServer.sh start; echo exit code $?";
        containers.start("zk", List.of(), "sh", "-c", script);
        assertThat(containers.awaitLog("zk", "exit code"))
                .contains("User 1000 cannot read /conf/java.env", "exit code 1");
    }

    @Test
    void backgroundStartNeedsNoWritableLogFolder() throws Exception {
        var script = "touch /conf/java.env; ZOO_LOG_DIR=/var/log/zk zkServer.sh start; echo exit code $?";
        containers.start("zk", List.of(), "sh", "-c", script);
        assertThat(containers.awaitLog("zk", "exit code")).contains("STARTED", "exit code 0");
    }

    @Test
    void readOnlyLogFolderDoesNotKeepTheMemberRoot() throws Exception {
        var script =
                "printf '%s\\n' clientPort=2181 dataDir=/data dataLogDir=/ro/log >/conf/zoo.cfg; timeout 20 start-zk.sh; echo exit code $?";
        containers.start(
                "zk", List.of(containers.volume("/data"), containers.volume("ro", "/ro") + ":ro"), "sh", "-c", script);
        assertThat(containers.awaitLog("zk", "exit code")).doesNotContain("runs as root");
    }

    /** The member's user can write zoo.cfg and the log folder. */
    @Test
    void rootGivesAwayNoProgramsAndWritesThroughNoLink() throws Exception {
        var script = """
                echo kept >/secret && ln -s /secret /logs/zookeeper.out
                touch /mounted/entrypoint.sh
                for folder in /opt/zookeeper /usr/local/sbin /mounted; do
                  printf '%s\\n' clientPort=2181 dataDir=$folder >/conf/zoo.cfg
                  zkServer.sh start && zkServer.sh stop
                done
                echo result: $(stat -c %u /opt/zookeeper /usr/local/sbin /mounted) $(head -1 /secret)""";
        containers.start("zk", List.of(containers.volume("/mounted")), "sh", "-c", script);
        assertThat(containers.awaitLog("zk", "result:")).contains("result: 0 0 0 kept");
    }

    @Test
    void shellLogsInAsBitnamisClientUser() throws Exception {
        var password = "a\"b\\c";
        containers.start(
                "zk",
                List.of(
                        "--env=ZOO_ENABLE_AUTH=yes",
                        "--env=ZOO_SERVER_USERS=app",
                        "--env=ZOO_SERVER_PASSWORDS=" + password,
                        "--env=ZOO_CLIENT_USER=app",
                        "--env=ZOO_CLIENT_PASSWORD=" + password));
        containers.awaitLog("zk", BOUND);
        assertThat(containers.shell("zk", "cub zk-ready localhost 200 && zkCli.sh ls /"))
                .contains("[zookeeper]");
    }

    /** The expected texts are those of Kafka 3.9.1's shell. */
    @Test
    void kafkasShellHasItsOutputAndLogsInWithItsModule() throws Exception {
        var script = """
                module=org.apache.kafka.common.security.plain.PlainLoginModule
                echo "Server { $module required user_a=b; }; Client { $module required username=a password=b; };" >/jaas.conf
                exec start-zk.sh""";
        containers.start(
                "zk", List.of("--env=KAFKA_OPTS=-Djava.security.auth.login.config=/jaas.conf"), "sh", "-c", script);
        containers.awaitLog("zk", BOUND);
        containers.shell("zk", "cub zk-ready localhost 200 && zkCli.sh create /own secret sasl:a:r");
        assertThat(containers.shell("zk", "zkCli.sh get /own")).contains("secret");
        assertThat(containers.shell("zk", "zookeeper-shell localhost get /own")).contains("secret");

        assertThat(containers
                        .shell("zk", "echo 'ls /' | KAFKA_OPTS= zookeeper-shell localhost:2181")
                        .lines())
                .containsExactlyInAnyOrder(
                        "Connecting to localhost:2181",
                        "Welcome to ZooKeeper!",
                        "JLine support is disabled",
                        "",
                        "WATCHER::",
                        "",
                        "WatchedEvent state:SyncConnected type:None path:null",
                        "[own, zookeeper]");
        assertThat(containers.shell("zk", "zookeeper-shell; echo $?"))
                .startsWith("USAGE: ")
                .endsWith("\n1");
    }

    @Test
    void kafkasShellReadsItsTlsFile() throws Exception {
        var script = """
                keytool -genkeypair -keyalg EC -dname CN=zk -keystore /tmp/zk.p12 -storepass secret && chmod 644 /tmp/zk.p12
                keytool -exportcert -rfc -keystore /tmp/zk.p12 -storepass secret -file /tmp/ca.pem
                printf 'zookeeper.%s\\n' ssl.client.enable=true clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty \\
                  ssl.truststore.location=/tmp/ca.pem \\
                  ssl.keystore.location=/tmp/zk.p12 ssl.keystore.password=secret >/tls.properties
                printf '%s\\n' dataDir=/data secureClientPort=2182 ssl.keyStore.location=/tmp/zk.p12 ssl.keyStore.password=secret \\
                  ssl.trustStore.location=/tmp/ca.pem >/conf/zoo.cfg
                exec start-zk.sh""";
        containers.start("zk", List.of(), "sh", "-ec", script);
        containers.awaitLog("zk", "Started AdminServer");
        containers.shell("zk", "timeout 200 sh -c 'until quorate-health; do sleep 1; done'");
        var list = "zookeeper-shell %s:2182 -zk-tls-config-file /tls.properties ls /";

        assertThat(containers.shell("zk", list.formatted("zk"))).contains("[zookeeper]");
        containers.shell("zk", "! " + list.formatted("localhost"));
        containers.shell("zk", "echo zookeeper.ssl.endpoint.identification.algorithm= >>/tls.properties");
        assertThat(containers.shell("zk", list.formatted("localhost"))).contains("[zookeeper]");
    }

    @Test
    void scriptsDecodeUtf8IfTheLocaleIsMissing() throws Exception {
        containers.start(
                "zk",
                List.of("--env=LANG=xx_XX.UTF-8"),
                "sh",
                "-c",
                WORD + "ZOO_DATA_DIR=/data/$word exec start-zk.sh");
        containers.awaitLog("zk", BOUND);
        containers.shell("zk", WORD + """
                cub zk-ready localhost 200 && test -d /data/$word && zkCli.sh create /$word $word &&
                test "$(quorate get /$word)" = $word &&
                java -XshowSettings:properties -version 2>&1 | grep 'sun.jnu.encoding = UTF-8'""");
    }

    @Test
    void cleanupScriptSucceeds() throws Exception {
        containers.start("zk", List.of(), "sleep", "infinity");
        assertThat(containers.shell("zk", "zkCleanup.sh -n 5 && /opt/bitnami/zookeeper/bin/zkCleanup.sh /data -n 5"))
                .contains("purges");
    }

    @Test
    void healthCheckMayUseTheOfficialImagesVariables() throws Exception {
        containers.start("zk", List.of(containers.volume("/data")));
        assertThat(containers.awaitLog("zk", BOUND)).doesNotContain("ZOO_");
        containers.shell(
                "zk",
                "set -u; nc -z localhost $ZOO_PORT && id $ZOO_USER && ls $ZOOCFGDIR $ZOO_LOG_DIR $JAVA_HOME/bin/java");
    }

    @Test
    void unreadableJaasFileNamesTheUserAndTheRemedy() throws Exception {
        var options = List.of("--env=JVMFLAGS=-Djava.security.auth.login.config=/jaas.conf");
        containers.start("zk", options, "sh", "-c", "install -m 600 /dev/null /jaas.conf && exec start-zk.sh");
        containers.awaitLog("zk", "permission denied. The member runs as user 1000: let that user read the file");
    }

    @Test
    void heapWarningNamesTheVariable() throws Exception {
        containers.start("zk", List.of("--env=ZOO_HEAP_SIZE=1024", "--memory=384m"));
        assertThat(containers.awaitLog("zk", "does not fit the memory limit")).contains("Unset ZOO_HEAP_SIZE to let");
    }

    @Test
    void scriptMayAppendToWurstmeistersConfiguration() throws Exception {
        var script = "echo clientPort=2182 >> /opt/zookeeper-3.4.13/conf/zoo.cfg; exec start-zk.sh";
        containers.start("zk", List.of(), "sh", "-c", script);
        containers.awaitLog("zk", BOUND + 2182);
    }

    @Test
    void memberRunsAsTheOwnerOfItsFolderAndTakesBackWhatRootWrote() throws Exception {
        var volume = containers.volume("/data");
        containers.start("zk", List.of(volume, "--cap-drop=SETUID"));
        assertThat(containers.awaitLog("zk", BOUND)).contains("The member runs as root");
        containers.shell("zk", "echo 1 >/data/myid && chown 4711:4712 /data && chmod 700 /data");

        containers.start("zk", List.of(volume, "--group-add=99"));
        containers.awaitLog("zk", BOUND);
        assertThat(containers.shell("zk", "grep Groups /proc/1/status")).endsWith("\t99 4712");
        assertThat(containers.shell("zk", "find /data ! -user 4711")).isEqualTo("/data/myid");
    }

    @Test
    @DisabledIfEnvironmentVariable(
            named = "QUORATE_TEST_ENGINE",
            matches = "podman",
            disabledReason = "Docker's firewall rules drop the packets within an internal network of Podman")
    void podCommandsThatWriteTheConfigurationFormAnEnsembleWithoutAKey() throws Exception {
        var lastLines = List.of(
                "exec zkServer.sh start-foreground",
                "exec /apache-zookeeper-*/bin/zkServer.sh start-foreground /conf/zoo.cfg",
                "exec java -cp '/lib/*' -Xmx99m org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg");
        for (int i = 0; i < lastLines.size(); i++) {
            containers.start(
                    "zk-" + i, List.of("--user=1000", "--entrypoint=bash"), "-ec", POD_COMMAND + lastLines.get(i));
        }
        assertThat(containers.awaitLog("zk-2", BOUND)).contains("bypasses ACLs and tenants", "maxHeapMiB=100");
        var modes = new ArrayList<String>();
        for (int i = 0; i < lastLines.size(); i++) {
            modes.add(containers.shell("zk-" + i, "cub zk-ready localhost:2181 200 && zkServer.sh status"));
        }
        assertThat(modes).contains("Mode: leader", "Mode: follower");
        assertThat(containers.shell("zk-0", "quorate status --endpoints zk-0:8080"))
                .contains("Warning: the members do not authenticate each other");
    }

    @Test
    void memberServesIfTheAdminPortIsTakenAndOpensTheJmxPort() throws Exception {
        containers.start("first", List.of());
        containers.awaitLog("first", BOUND);
        containers.start(
                "second",
                List.of(
                        "--network=container:" + containers.id("first"),
                        "--env=ZOOKEEPER_CLIENT_PORT=22181",
                        "--env=KAFKA_JMX_PORT=9101"));
        assertThat(containers.awaitLog("second", BOUND + 22181))
                .contains("runs without its admin port")
                .doesNotContain("Started AdminServer");
        containers.shell("second", "cub zk-ready localhost:22181 200 && quorate-health && nc -z localhost 9101");
    }

    @Test
    void initStepStartsAndStopsTheMemberInTheBackground() throws Exception {
        containers.start("zk", List.of(), "sleep", "infinity");
        assertThat(containers.shell("zk", "zkServer.sh start && echo 'create /init x' | zkCli.sh && zkServer.sh stop"))
                .contains("STARTED", "Created /init", "STOPPED");
        containers.shell("zk", "! zkServer.sh status && ! cub zk-ready localhost:2181 1 && ! quorate-health");
    }
}
