package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.auth.SaslSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a JAAS file is read. */
class SaslConfigTest {
    private static final String MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule";

    @TempDir
    Path folder;

    @Test
    void fileFromAWindowsEditorIsRead() throws Exception {
        String text = """
                \uFEFF/* Users,
                   by team. */
                QuorumServer { com.example.Other required user_eve="no"; };
                Server {
                    // user_retired="old"
                    org.apache.kafka.common.security.plain.PlainLoginModule REQUIRED
                    user_alice = "a \\"b\\" // c;"
                    user_kafka-1.x=unquoted
                    user_bob="${java.version}";
                };""".replace("\n", "\r\n");
        var passwords = Objects.requireNonNull(sasl(load(text, "")).passwords());

        assertThat(passwords.find("alice")).isEqualTo("a \"b\" // c;");
        assertThat(passwords.find("kafka-1.x")).isEqualTo("unquoted");
        assertThat(passwords.find("bob")).isEqualTo(System.getProperty("java.version"));
        assertThat(passwords.find("retired")).isNull();
        assertThat(passwords.find("eve")).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Server { MODULE required user_a "hunter2"; };                   | check line 1
            Server { MODULE required user_a="hunter2" };                    | check line 1
            Server { MODULE required user_a="${hunter2}"; };                | an unknown system property
            Server { MODULE user_a="hunter2"; };                            | a module without
            Server { MODULE required; }; Server { MODULE required; };       | a repeated section
            Server { com.example.Ldap required; };                          | com.example.Ldap is not supported: use
            Server { com.sun.security.auth.module.Krb5LoginModule required; }; | the options keyTab and principal
            Server { com.sun.security.auth.module.Krb5LoginModule required keyTab="missing" principal="*"; }; \
            | Cannot read the keytab missing: the file does not exist
            """)
    void unusableFileIsRefusedWithoutQuotingAPassword(String text, String message) {
        assertThatThrownBy(() -> load(text.replace("MODULE", MODULE), ""))
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'hunter2'",
                "`hunter2`",
                "hunter2,",
                "\"hunter2\",",
                "hunter2, user_b=c",
                "hunter2,user_b=c",
                "hunter2@",
                "2hunter2"
            })
    void punctuationThatTheJdkRefusesIsNotPartOfAPassword(String value) {
        assertThatThrownBy(() -> load("Server {\n" + MODULE + " required\nuser_a=" + value + ";\n};", ""))
                .hasMessageContaining("line 3")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void byteOrderMarkIsNotPartOfTheFirstSectionsName() throws Exception {
        var config = load("\uFEFFServer { " + MODULE + " required user_a=\"bö\"; };", "");
        assertThat(Objects.requireNonNull(sasl(config).passwords()).find("a")).isEqualTo("bö");
    }

    @Test
    void latin1IsAcceptedOnlyInAComment() throws Exception {
        String text = "// Größe\nServer { " + MODULE + " required user_a=b; };";
        assertThat(load(text.getBytes(StandardCharsets.ISO_8859_1), "").sasl()).isNotNull();
        for (byte[] file : List.of(
                text.replace("=b", "=bö").getBytes(StandardCharsets.ISO_8859_1),
                text.replace("_a", "_ä").getBytes(StandardCharsets.ISO_8859_1),
                text.getBytes(StandardCharsets.UTF_16LE))) {
            assertThatThrownBy(() -> load(file, "")).hasMessageContaining("save it as UTF-8");
        }
    }

    @Test
    void typographicQuotesAndFipsModeAreWarnedOf() throws Exception {
        assertThat(load("Server { " + MODULE + " required user_a=“hunter2”; };", "fips-mode=true")
                        .warnings())
                .satisfiesExactly(
                        quotes -> assertThat(quotes)
                                .contains("quotes around user_a")
                                .doesNotContain("hunter2"),
                        fips -> assertThat(fips).startsWith("fips-mode=true has no effect"));
    }

    @Test
    void sectionIsSelectedByName() throws Exception {
        String text = "Other { " + MODULE + " required user_a=\"b\"; };";
        var withoutSection = load(text, "");

        assertThat(withoutSection.sasl()).isNull();
        assertThat(withoutSection.warnings()).anyMatch(warning -> warning.contains("has no section Server"));
        assertThat(sasl(load(text, "sasl.serverconfig=Other\nsuperUser=a")).superusers())
                .containsExactlyInAnyOrder("a", "by flag");
    }

    @Test
    void fileMayBeNamedAsTheJdkAllows() throws Exception {
        String setting = "java.security.auth.login.config==file://" + folder.resolve("my jaas.conf");
        assertThat(load("Server { " + MODULE + " required; };", setting).sasl()).isNotNull();
    }

    private static SaslSettings sasl(Config config) {
        return Objects.requireNonNull(config.sasl());
    }

    private Config load(String jaas, String settings) throws Exception {
        return load(jaas.getBytes(StandardCharsets.UTF_8), settings);
    }

    private Config load(byte[] jaas, String settings) throws Exception {
        var flags = new Properties();
        flags.setProperty(
                "java.security.auth.login.config",
                Files.write(folder.resolve("my jaas.conf"), jaas).toString());
        flags.setProperty("zookeeper.superUser.2", "by flag");
        String text = "clientPort=1\ndataDir=" + folder + "\n" + settings;
        return Config.load(Files.writeString(folder.resolve("zoo.cfg"), text), Map.of(), null, flags);
    }
}
