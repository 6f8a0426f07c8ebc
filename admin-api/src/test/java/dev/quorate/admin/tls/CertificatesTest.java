package dev.quorate.admin.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.TestCa;
import java.security.cert.X509Certificate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which hosts a certificate's subject alternative names match. */
class CertificatesTest {
    private static final X509Certificate CERTIFICATE = new TestCa("ca")
            .issue("CN=common.test", "Exact.test", "*.members.test", "127.0.0.1", "::1")
            .certificate();

    @ParameterizedTest
    @ValueSource(strings = {"exact.test", "EXACT.test.", "zk-1.members.test", "127.0.0.1", "0:0:0:0:0:0:0:1", "[::1]"})
    void alternativeNamesMatch(String host) {
        assertThat(Certificates.isValidFor(CERTIFICATE, host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"common.test", "members.test", "a.b.members.test", ".members.test", "localhost", "127.0.0.2"})
    void otherHostsDoNotMatch(String host) {
        assertThat(Certificates.isValidFor(CERTIFICATE, host)).isFalse();
    }
}
