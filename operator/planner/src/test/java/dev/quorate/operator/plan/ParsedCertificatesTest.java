package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.desired.tls.TlsObjects;
import dev.quorate.operator.plan.state.CertificateBundle;
import dev.quorate.operator.plan.state.ParsedCertificates;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class ParsedCertificatesTest {
    private final TestCa ca = new TestCa("ca");
    private final Credential issued = ca.issue("CN=zk", "zk");
    private final ParsedCertificates parsed = ParsedCertificates.NONE.updatedTo(List.of(secret(issued, ca)));

    @Test
    void equalContentIsParsedOnceAcrossObservations() throws Exception {
        Secret readAgain = secret(issued, ca);
        assertThat(parsed.updatedTo(List.of(readAgain)).parse(readAgain)).isSameAs(parsed.parse(secret(issued, ca)));
    }

    @Test
    void changedSecretOfTheSameNameAndVersionIsParsedAgain() throws Exception {
        Credential renewed = ca.issue("CN=zk", "zk");
        assertThat(parsed.parse(secret(renewed, ca)).certificate()).isEqualTo(renewed.certificate());

        Secret otherCa = secret(issued, new TestCa("ca"));
        assertThat(parsed.usable(otherCa)).isEmpty();
        assertThatThrownBy(() -> parsed.updatedTo(List.of(otherCa)).parse(otherCa))
                .hasMessage("the chain in tls.crt does not lead to a CA in ca.crt");
    }

    @Test
    void certificatesOfFormerSecretsAreReleased() throws Exception {
        Secret secret = secret(issued, ca);
        assertThat(parsed.updatedTo(List.of()).parse(secret))
                .isEqualTo(parsed.parse(secret))
                .isNotSameAs(parsed.parse(secret));
    }

    private static Secret secret(Credential credential, TestCa trusted) {
        return new SecretBuilder()
                .withNewMetadata()
                .withName("tls")
                .withResourceVersion("1")
                .endMetadata()
                .addToData(TlsObjects.CERTIFICATE, CertificateBundle.secretData(List.of(credential.certificate())))
                .addToData(TlsObjects.CA, CertificateBundle.secretData(List.of(trusted.certificate())))
                .build();
    }
}
