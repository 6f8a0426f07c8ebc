package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.auth.SaslSettings;
import dev.quorate.ensemble.member.port.Password;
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

        assertThat(passwords.find("alice")).isEqualTo(new Password("a \"b\" // c;", null));
        assertThat(passwords.find("kafka-1.x")).isEqualTo(new Password("unquoted", null));
        assertThat(passwords.find("bob")).isEqualTo(new Password(System.getProperty("java.version"), null));
        assertThat(passwords.find("retired")).isNull();
        assertThat(passwords.find("eve")).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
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

    /** Each text follows a comment of three lines, which the JDK does not count. A ~ is a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            S { M required~a="hunter2"~~};                 | line 5 and line 7: expected a semicolon after the last option
            S { M required~a="hunter2"                     | line 5: expected a semicolon after the last option
            S { M required a="hunter2";~}~~T { M required; }; | line 5 and line 7: expected a semicolon after }
            S { M required a="hunter2";~~T { M required; };   | line 4 and line 6: expected }; at the end of the section
            S { M required a="hunter2";~~                  | line 4: expected }; at the end of the section
            S { M required~a "hunter2"; };                 | line 5: expected = after an option's name
            S { M required a=b~M required; };              | line 4 and line 5: expected a semicolon after the last option
            S { M required a=b;~c="hunter2"; };            | line 4 and line 5: expected a module's class name, or no semicolon
            S { M required~a=~; };                         | line 5 and line 6: expected a value in double quotes
            S { M required~a=/hunter2~b=c; };              | line 5: expected a value in double quotes
            S { M required~a=x/hunter2;~};                 | line 5: expected double quotes around the value
            S { M required~a="hunter2;~};                  | line 5: expected a closing double quote
            S { M required a="x\\~y"~b=1; };               | line 6: expected a value in double quotes
            S { M required~~# hunter2~a=b; };              | line 6: expected // or /* to start a comment
            `#~S { M required; };`                         | line 4: expected // or /* to start a comment
            S { M required~/* a="hunter2";~};              | line 5: expected */ to end the comment
            S { M~a="hunter2"; };                          | line 4 and line 5: expected required, requisite
            S { M~hunter2 a=b; };                          | line 5: expected required, requisite
            S~M required a="hunter2"; };                   | line 4 and line 5: expected { after the section's name
            S { M required; };~};                          | line 5: expected a section's name
            S { M required;~; };                           | line 5: expected a module's class name
            S { M required; };~S { M required; };          | line 5: expected a section's name that is not used yet
            S { M required~a="${hunter2}"; };              | line 5: expected a system property that is set
            """)
    void syntaxErrorNamesItsLineAndWhatWasExpected(String text, String message) {
        assertThatThrownBy(() -> load("/*\n * \"Users\"\n */\n" + text.replace('~', '\n'), ""))
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain.PlainLoginModule", "scram.ScramLoginModule"})
    void kafkasModulesCarryUsers(String module) throws Exception {
        var config = load("Server { org.apache.kafka.common.security." + module + " required user_a=b; };", "");
        assertThat(Objects.requireNonNull(sasl(config).passwords()).find("a")).isEqualTo(new Password("b", null));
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
        assertThat(Objects.requireNonNull(sasl(config).passwords()).find("a")).isEqualTo(new Password("bö", null));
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
