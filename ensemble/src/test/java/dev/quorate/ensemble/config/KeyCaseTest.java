package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests keys in the wrong letter case, and flags that repeat a line. */
class KeyCaseTest {
    private static final String CRL = "quorate.ssl.crlFile";

    private static ConfigFile read(Map<String, String> lines, Map<String, String> flags) throws ConfigException {
        var properties = new Properties();
        properties.putAll(flags);
        return new ConfigFile(lines, null, properties);
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorate.ssl.crlfile", "Quorate.SSL.CRLFile"})
    void ownKeyTakesEffectInAnyCase(String key) throws Exception {
        for (var file : new ConfigFile[] {
            read(Map.of(key, "/ca.crl"), Map.of()), read(Map.of(), Map.of("zookeeper." + key, "/ca.crl"))
        }) {
            assertThat(file.lines()).isEqualTo(Map.of(CRL, "/ca.crl"));
            assertThat(file.warnings()).isEmpty();
        }
    }

    @Test
    void exactKeyWins() throws Exception {
        var file = read(Map.of(CRL, "/right.crl", "quorate.ssl.CRLFile", "/forgotten.crl"), Map.of());
        assertThat(file.lines()).containsEntry(CRL, "/right.crl");
        assertThat(file.warnings()).singleElement().asString().contains("quorate.ssl.CRLFile has no effect");
    }

    @Test
    void twoWrongSpellingsMustAgree() throws Exception {
        read(Map.of("quorate.ssl.crlfile", "/a.crl", "quorate.ssl.CRLFile", "/a.crl"), Map.of())
                .throwProblems();
        var file = read(Map.of("quorate.ssl.crlfile", "/a.crl", "quorate.ssl.CRLFile", "/b.crl"), Map.of());
        assertThatThrownBy(file::throwProblems)
                .hasMessageContainingAll("quorate.ssl.crlfile", "quorate.ssl.CRLFile", CRL);
    }

    /** The last one is ZooKeeper's, which ignores it too. */
    @ParameterizedTest
    @CsvSource({
        "quorate.peerauth, quorate.peerAuth, none",
        "quorate.admindetails, quorate.adminDetails, true",
        "quorate.ondivergence, quorate.onDivergence, alarm",
        "skipacl, skipACL, yes"
    })
    void keyThatRemovesAProtectionNeedsItsExactCase(String written, String key, String value) throws Exception {
        for (var file : new ConfigFile[] {
            read(Map.of(written, value), Map.of()), read(Map.of(), Map.of("zookeeper." + written, value))
        }) {
            assertThat(file.lines()).doesNotContainKey(key);
            assertThat(file.warnings()).singleElement().asString().endsWith("write the key as " + key);
        }
    }

    @Test
    void flagIsReportedOnlyIfTheFileHasAnotherValue() throws Exception {
        var lines = Map.of("snapCount", "500");
        assertThat(read(lines, Map.of("zookeeper.snapCount", "500")).warnings()).isEmpty();
        assertThat(read(lines, Map.of("zookeeper.snapCount", "600")).warnings()).hasSize(1);
    }
}
