package dev.quorate.admin.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.testkit.TestCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the reason for refusing a certificate or a file names the real cause. */
class RefusalMessagesTest {
    private final TestCa ca = new TestCa("ca");

    @Test
    void expiredIntermediateIsToldFromAnExpiredCertificate() throws Exception {
        var middle = ca.request("CN=middle").expired().issueAuthority();
        assertThat(refusal(middle.issue("CN=a").certificate(), middle.certificate()))
                .startsWith("the intermediate CA CN=middle expired at");
        assertThat(refusal(ca.request("CN=a").expired().issue().certificate()))
                .startsWith("the certificate has expired");
        assertThat(refusal(middle.issue("CN=a").certificate())).startsWith("no trusted CA");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void storeInPlaceOfPemIsNamed(String type, @TempDir Path folder) throws Exception {
        byte[] store = Files.readAllBytes(ca.writeTrustStore(folder.resolve("store"), type, "secret"));
        assertThatThrownBy(() -> Pem.certificates(store))
                .hasMessageContaining("it is a " + type + " store: convert it");
    }

    private String refusal(X509Certificate... chain) throws Exception {
        var trust = KeyStores.trustManager(List.of(ca.certificate()));
        return String.valueOf(Certificates.refusal(catchThrowable(() -> trust.checkClientTrusted(chain, "EC"))));
    }
}
