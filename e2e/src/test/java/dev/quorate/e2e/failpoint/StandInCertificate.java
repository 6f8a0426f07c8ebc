package dev.quorate.e2e.failpoint;

import dev.quorate.admin.TlsStatus;
import dev.quorate.admin.tls.KeyStores;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.TlsSpec.AdminMode;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.desired.tls.TlsObjects;
import dev.quorate.operator.plan.state.CertificateBundle;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The certificate that a {@link StandInMember} loads at its start. It never reloads it.
 *
 * @param context null if the admin port is plain
 */
record StandInCertificate(@Nullable SSLContext context, TlsStatus status) {
    static StandInCertificate of(KubernetesClient client, Pod pod, String ensemble) {
        TlsModes modes = PodInputs.tlsModes(
                Labels.annotation(pod, Labels.INPUTS).flatMap(PodInputs::parse).orElse(null));
        if (!modes.usesTls()) {
            return new StandInCertificate(null, status(TlsStatus.PLAIN, null));
        }
        Secret secret = client.secrets()
                .inNamespace(pod.getMetadata().getNamespace())
                .withName(EnsembleNames.memberCertificatesSecret(ensemble))
                .require();
        try {
            var bundle = CertificateBundle.parse(secret);
            var key = CertificateBundle.keyEntry(secret, TlsObjects.CERTIFICATE, TlsObjects.KEY);
            var context = SSLContext.getInstance("TLS");
            context.init(KeyStores.keyManagers(List.of(key)), null, null);
            var loaded = new TlsStatus.Loaded(
                    CertificateBundle.fingerprints(List.of(bundle.certificate()))
                            .getFirst(),
                    "model",
                    bundle.notAfter().toString(),
                    List.copyOf(CertificateBundle.fingerprints(bundle.authorities())),
                    null);
            return new StandInCertificate(
                    modes.admin() == AdminMode.Required ? context : null, status(TlsStatus.TLS, loaded));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot load the certificate of " + ensemble, e);
        }
    }

    private static TlsStatus status(String mode, TlsStatus.@Nullable Loaded loaded) {
        return new TlsStatus(0, TlsStatus.PLAIN, mode, mode, loaded != null, 0, 0, null, loaded, false);
    }
}
