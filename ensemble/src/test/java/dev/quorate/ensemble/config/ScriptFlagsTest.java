package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.settings.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the settings that reach a member as they reach ZooKeeper: through variables, shell scripts and flags. */
class ScriptFlagsTest {
    private static final String REQUIRE_SASL = "-Dzookeeper.sessionRequireClientSASLAuth=true";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"SERVER_JVMFLAGS", "JVMFLAGS", "KAFKA_OPTS", "EXTRA_ARGS", "JAVA_OPTS"})
    void flagsInAVariableCount(String variable) throws Exception {
        var jaas = Files.writeString(
                folder.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_a=\"b\"; };");
        var flags = "-Djava.security.auth.login.config=" + jaas + "\n " + REQUIRE_SASL;

        for (var value : List.of(flags, '"' + flags + '"')) {
            var config = load("", Map.of(variable, value));
            assertThat(config.get(Settings.REQUIRE_SASL)).isTrue();
            assertThat(config.sasl()).isNotNull();
        }
    }

    @Test
    void laterVariableAndCommandLineTakePrecedence() throws Exception {
        var environment = Map.of(
                "SERVER_JVMFLAGS", "-Dzookeeper.snapCount=100 -Djute.maxbuffer=100 -Djava.security.krb5.conf=a=b",
                "JVMFLAGS", "-Dzookeeper.snapCount=200 -Djute.maxbuffer=200");
        var config = load("", environment, "jute.maxbuffer", "300");
        assertThat(config.get(Settings.SNAP_COUNT)).isEqualTo(200);
        assertThat(config.get(Settings.JUTE_MAXBUFFER)).isEqualTo(300);

        var process = new Properties();
        ScriptFlags.addTo(process, environment);
        assertThat(process).containsEntry("java.security.krb5.conf", "a=b");
    }

    @Test
    void otherJvmOptionsAreReportedWithoutTheirValues() throws Exception {
        assertThat(load("", Map.of("JVMFLAGS", "-XX:+UseConcMarkSweepGC -javaagent:a.jar=hunter2"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("JVMFLAGS", "UseConcMarkSweepGC", "-javaagent:a.jar", "QUORATE_JVM_FLAGS")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SERVER_JVMFLAGS        | -Xss1m @flags.txt                             | names a file of flags
            SERVER_JVMFLAGS        | -Xss1m "-Dzookeeper.sslQuorum=true"           | a flag in quotes
            SERVER_JVMFLAGS        | -Dzookeeper.quorum.auth.enableSasl=true       | quorate.peerKeyFile
            KAFKA_OPTS             | -Dquorum.auth.enableSasl=true                 | quorate.peerKeyFile
            KAFKA_OPTS             | -DrequireClientAuthScheme=sasl                | sessionRequireClientSASLAuth
            JVMFLAGS               | -DsessionRequireClientSASLAuth=true           | write it as -Dzookeeper.session
            JVMFLAGS               | -Dzookeeper.sessionRequireClientSaslAuth=true | write the key as session
            ZOO_ENABLE_AUTH        | yes                                           | java.security.auth.login.config
            ZOO_ENABLE_QUORUM_AUTH | yes                                           | quorate.peerKeyFile
            ZOO_TLS_CLIENT_ENABLE  | true                                          | secureClientPort
            ZOOKEEPER_SSL_QUORUM   | true                                          | sslQuorum=true
            ZOO_CFG_EXTRA          | enforce.auth.enabled=true                     | set enforce.auth.enabled in
            """)
    void securityThatWouldStayOffPreventsTheStart(String variable, String value, String message) {
        assertThatThrownBy(() -> load("", Map.of(variable, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Xms123m",
                "-verbose:gc",
                "-loggc",
                "--add-opens=a/b=hunter2",
                "-Dcom.sun.management.jmxremote.port=hunter2",
                "-Djava.library.path=hunter2",
                "-Dlog4j.configuration=hunter2",
                "-Dzookeeper.root.logger=hunter2"
            })
    void flagWithoutEffectGetsAWarning(String flag) throws Exception {
        assertThat(load("", Map.of("KAFKA_OPTS", flag)).warnings())
                .singleElement()
                .asString()
                .startsWith("KAFKA_OPTS: " + flag.replace("=a/b", "").replace("=hunter2", "") + " has no effect: ")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JMXPORT",
                "JMX_PORT",
                "ZOO_LOG_DIR",
                "ZOO_LOG4J_PROP",
                "KAFKA_LOG4J_OPTS",
                "LOG_DIR",
                "KAFKA_GC_LOG_OPTS",
                "ZOOPIDFILE",
                "CLASSPATH"
            })
    void variableWithoutEffectGetsAWarning(String name) throws Exception {
        assertThat(load("", Map.of(name, "hunter2")).warnings())
                .singleElement()
                .asString()
                .startsWith("The environment sets " + name + ", which has no effect: ")
                .doesNotContain("hunter2");
    }

    @Test
    void whatALogbackFileCanReadGetsNoWarning() throws Exception {
        var flags = "-Dlogback.configurationFile=log.xml -Dlogback.debug=true -Dzookeeper.log.dir=/logs";
        assertThat(load("", Map.of("JVMFLAGS", flags, "ZOO_LOG_DIR", "/logs")).warnings())
                .isEmpty();
        assertThat(load("", Map.of("JVMFLAGS", flags)).ignoredKeys()).isEmpty();
        assertThat(load("", Map.of("JVMFLAGS", flags + " -Dlog4j.configuration=a"))
                        .warnings())
                .singleElement()
                .asString()
                .startsWith("JVMFLAGS: -Dlog4j.configuration has no effect");
    }

    @Test
    void auditLogBesideALogbackFileGetsAWarningUntilItHasItsOwnFile() throws Exception {
        var logback = Map.of("JVMFLAGS", "-Dlogback.configurationFile=log.xml");
        assertThat(load("audit.enable=true", logback).warnings())
                .singleElement()
                .asString()
                .contains("standard output", "quorate.auditFile");
        assertThat(load("audit.enable=true\nquorate.auditFile=" + folder.resolve("audit"), logback)
                        .warnings())
                .isEmpty();
        assertThat(load("audit.enable=true", Map.of()).warnings()).isEmpty();
    }

    @Test
    void variablesThatAScriptCannotPassGetAWarning() throws Exception {
        var script = Files.writeString(folder.resolve("java.env"), """
                # ZOOPIDFILE=/run/zk.pid
                CLASSPATH=""
                HEAP=3g # was PIDDIR=/run
                JVMFLAGS="-Xmx$HEAP -DLOG_DIR=/log"
                export JAVA_HOME=/java8 ZOO_LOG_DIR="/log"
                if true; then JMXPORT=9999;JMXSSL=true; fi
                export QUORATE_JVM_FLAGS=-Xss1m
                """);
        assertThat(load("", Map.of(), "quorate.envFilesSourced", "true").warnings())
                .map(warning -> warning.replace(script + " sets ", "").replaceFirst(", which has no effect: .+", ""))
                .containsExactly("ZOO_LOG_DIR", "JMXPORT, JMXSSL", "JAVA_HOME", "QUORATE_JVM_FLAGS");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            JVMFLAGS       | -Xmx3g              | -Xmx3g -Xmx2g             | -Xmx3g has no effect: -Xmx2g overrides it
            JVMFLAGS       | -Xmx3g              | -Xmx3g -XX:MaxHeapSize=1g | -XX:MaxHeapSize=1g overrides it
            JVMFLAGS       | -Xmx3g              | -Xmx2g -Xmx3g             | ''
            ZK_SERVER_HEAP | 2048                | -Xmx2048m -Xmx2G          | ''
            ZK_SERVER_HEAP | 3000                | -Xmx3000m -Xmx2g          | -Xmx2g overrides it
            ZK_SERVER_HEAP | 3000                | -Xss1m                    | JAVA_TOOL_OPTIONS for the image
            JVMFLAGS       | -Djute.maxbuffer=9  | -Djute.maxbuffer=8        | the JVM got another value
            JVMFLAGS       | -Djava.io.tmpdir=/a | -Djava.io.tmpdir=/a       | ''
            JMXPORT        | 9999                | -Dcom.sun.management.jmxremote.port=9999 | ''
            """)
    void argumentsOfTheJvmDecideWhatTookEffect(String name, String value, String arguments, String warning) {
        var file = new ConfigFile(Map.of());
        new ScriptFlags(Map.of(name, value), () -> List.of(arguments.split(" "))).check(file, folder, new Properties());
        assertThat(file.warnings()).hasSize(warning.isEmpty() ? 0 : 1).allMatch(text -> text.contains(warning));
    }

    @Test
    void whatTheDropInImagesScriptsUseGetsNoWarning() throws Exception {
        Files.writeString(folder.resolve("java.env"), "JVMFLAGS=-Da\nTZ=UTC\n");
        var environment = Map.of("JVMFLAGS", "-Da", "TZ", "UTC", "ZOOPIDFILE", "/run/zk.pid");
        assertThat(load("", environment, "quorate.dropIn", "true").warnings()).isEmpty();
    }

    @Test
    void standaloneServerWarnsThatItWasDisabled() throws Exception {
        var flag = Map.of("JVMFLAGS", "-Dzookeeper.standaloneEnabled=false", "QUORATE_ID", "1");
        for (var config : List.of(load("standaloneEnabled=false", Map.of()), load("server.1=0.0.0.0:2:3", flag))) {
            assertThat(config.safetyWarnings())
                    .singleElement()
                    .asString()
                    .contains("standaloneEnabled=false", "serves alone");
        }
        assertThat(load("server.1=127.0.0.1:2:3", flag).warnings()).isEmpty();
    }

    @Test
    void variablesThatAskForNothingAreAccepted() throws Exception {
        var environment = Map.of(
                "ZOO_ENABLE_AUTH",
                "no",
                "ZOOKEEPER_SECURE_CLIENT_PORT",
                "tcp://10.0.0.1:2281",
                "ZOO_CFG_EXTRA",
                "clientPort=1 forceSync=no",
                "EXTRA_ARGS",
                "-name zookeeper -server -Dgroup=a -Dfile.encoding=UTF-8 -Dcom.sun.management.jmxremote",
                "JMX_PORT",
                "tcp://10.0.0.1:9999",
                "ZOO_LOG_DIR",
                "",
                "JAVA_HOME",
                "/java");
        assertThat(load("", environment).warnings()).isEmpty();
    }

    @Test
    void misspelledDemandPreventsTheStartUnlessItIsAlsoSet() throws Exception {
        assertThatThrownBy(() -> load("zookeeper.sslQuorum=true", Map.of()))
                .hasMessage("The key zookeeper.sslQuorum has no effect: write the key as sslQuorum");
        assertThat(load("zookeeper.sslQuorum=true\nsslQuorum=false", Map.of()).warnings())
                .hasSize(1);
        assertThat(load("zookeeper.sslQuorum=false", Map.of()).warnings()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"java.env", "zookeeper-env.sh"})
    void scriptThatWasNotRunPreventsTheStart(String name) throws Exception {
        var script = Files.writeString(
                folder.resolve(name), "# -Dzookeeper.sslQuorum=true\nJVMFLAGS=\"-Xmx1g -Dzookeeper.log.dir=/log\"\n");
        assertThat(load("", Map.of()).warnings())
                .singleElement()
                .asString()
                .startsWith(script + " sets JVMFLAGS, which has no effect");

        Files.writeString(script, "export SERVER_JVMFLAGS=\"" + REQUIRE_SASL + "\"\n");
        assertThatThrownBy(() -> load("", Map.of()))
                .hasMessageContaining(script + " sets zookeeper.sessionRequireClientSASLAuth");
        assertThat(ConfigReview.of(folder.resolve("zoo.cfg")).warnings())
                .anyMatch(warning -> warning.startsWith(script + " sets"));
        assertThat(load("", Map.of(), "quorate.envFilesSourced", "true").warnings())
                .isEmpty();
    }

    private Config load(String lines, Map<String, String> environment, String... flag) throws Exception {
        var flags = new Properties();
        if (flag.length > 0) {
            flags.setProperty(flag[0], flag[1]);
        }
        var file = Files.writeString(folder.resolve("zoo.cfg"), "clientPort=1\ndataDir=" + folder + "\n" + lines);
        return Config.load(file, environment, null, flags);
    }
}
