package dev.quorate.cli.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.connect.Tls;
import dev.quorate.crds.TlsSpec;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when the plugin uses TLS on an Ensemble's client port. */
class ClientPortTest {
    private static TlsSpec spec(String yaml) {
        return new KubernetesSerialization().unmarshal(yaml, TlsSpec.class);
    }

    @Test
    void tlsIsUsedOnceAllMembersAcceptItWhateverTheAdminPortUses() {
        assertThat(ClientPort.usesTls(spec("admin: Disabled"), null, () -> true))
                .isTrue();
        assertThat(ClientPort.usesTls(spec("admin: Required"), null, () -> false))
                .isFalse();
        assertThat(ClientPort.usesTls(spec("clients: Disabled"), null, () -> true))
                .isFalse();
        assertThat(ClientPort.usesTls(null, null, () -> true)).isFalse();
        assertThat(ClientPort.usesTls(null, new Tls(List.of(), null, null), () -> false))
                .isTrue();
    }

    @Test
    void missingClientCertificateIsNamedUnlessPlainTextWorks() {
        assertThatThrownBy(() -> ClientPort.usesTls(spec("clientAuth: Need"), null, () -> true))
                .hasMessageContaining("use --cert and --key");
        assertThat(ClientPort.usesTls(spec("clientAuth: Need\nclients: Optional"), null, () -> true))
                .isFalse();
    }
}
