package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warnings for certificates that can be loaded, but that the other side will refuse. */
class TlsConfigTest {
    private static final String PEERS = "sslQuorum=true\nserver.1=a:1:2\nserver.2=b:1:2\n";

    private final TestCa ca = new TestCa("ca");

    @TempDir
    Path folder;

    @Test
    void expiredAuthorityIsNamed() throws Exception {
        var middle = ca.request("CN=middle").expired().issueAuthority();

        assertThat(warnings(middle.issue("CN=member", "a"), middle.pem(), ca.pem(), ""))
                .singleElement()
                .asString()
                .contains("\"CN=middle\" in this member's chain expired at");
        assertThat(warnings(ca.issue("CN=member", "a"), "", middle.pem(), ""))
                .singleElement()
                .asString()
                .contains("\"CN=middle\" among the trusted CAs expired at");
        assertThat(warnings(ca.issue("CN=member", "a"), "", middle.pem() + ca.pem(), ""))
                .isEmpty();
    }

    @Test
    void certificateThatDoesNotNameTheOwnHostIsExplained() throws Exception {
        assertThat(warnings(ca.issue("O=x, CN=a"), "", ca.pem(), "")).isEmpty();
        assertThat(warnings(ca.issue("CN=b, CN=a"), "", ca.pem(), ""))
                .singleElement()
                .asString()
                .contains("is valid for [b]");
        assertThat(warnings(ca.issue("O=a"), "", ca.pem(), ""))
                .singleElement()
                .asString()
                .contains("has no subject alternative name", "ssl.quorum.hostnameVerification=false");
        assertThat(warnings(ca.issue("CN=a", "other"), "", ca.pem(), ""))
                .singleElement()
                .asString()
                .contains("is valid for [other]", "server.1, a");
        assertThat(warnings(ca.issue("CN=b"), "", ca.pem(), "ssl.quorum.hostnameVerification=false"))
                .isEmpty();
    }

    private List<String> warnings(Credential own, String issuers, String trusted, String lines) throws Exception {
        var keys = Files.writeString(folder.resolve("keys"), own.keyPem() + own.certificatePem() + issuers);
        var text = "clientPort=3\ndataDir=" + folder + "\nssl.quorum.keyStore.location=" + keys
                + "\nssl.quorum.trustStore.location=" + Files.writeString(folder.resolve("trust"), trusted) + "\n"
                + PEERS + lines;
        return Config.load(Files.writeString(folder.resolve("zoo.cfg"), text), Map.of("QUORATE_ID", "1"), null)
                .warnings();
    }
}
