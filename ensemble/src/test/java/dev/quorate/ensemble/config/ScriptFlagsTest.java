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

    @Test
    void variablesThatAskForNothingAreAccepted() throws Exception {
        var environment = Map.of(
                "ZOO_ENABLE_AUTH", "no",
                "ZOOKEEPER_SECURE_CLIENT_PORT", "tcp://10.0.0.1:2281",
                "ZOO_CFG_EXTRA", "clientPort=1 forceSync=no",
                "EXTRA_ARGS", "-name zookeeper -loggc -Dgroup=a");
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
        assertThat(load("", Map.of()).warnings()).isEmpty();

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
