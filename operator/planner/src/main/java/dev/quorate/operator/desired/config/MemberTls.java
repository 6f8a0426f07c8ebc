package dev.quorate.operator.desired.config;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.TlsSpec.AdminMode;
import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.crds.TlsSpec.PeerMode;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.desired.tls.TlsObjects;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.Locale;
import java.util.Map;

/**
 * Mounts the members' certificate and writes the TLS settings. Every port keeps its number in every mode, so Services,
 * connect strings and the addresses in {@code /zookeeper/config} stay valid.
 */
final class MemberTls implements PodFeature {
    private static final String DIRECTORY = "/etc/quorate/tls";
    private static final String VOLUME = "member-certs";

    @Override
    public void addTo(PodParts parts, ResourceNames names, EnsembleSpec spec) {
        TlsModes modes = TlsModes.of(spec.tls());
        if (!modes.usesTls()) {
            return;
        }
        parts.volumes.add(new VolumeBuilder()
                .withName(VOLUME)
                .withNewSecret()
                .withSecretName(names.memberCertificates())
                .withDefaultMode(0440)
                .endSecret()
                .build());
        parts.mounts.add(new VolumeMountBuilder()
                .withName(VOLUME)
                .withMountPath(DIRECTORY)
                .withReadOnly(true)
                .build());
        if (modes.verifiesMembers()) {
            files(parts.settings, "quorate.ssl.quorum.");
        }
        peers(parts.settings, modes.peers());
        if (modes.admin() == AdminMode.Required) {
            parts.settings.put("admin.forceHttps", "true");
            parts.annotations.put(TlsAnnotations.ADMIN_SCHEME, "https");
        }
        if (modes.clients() != ClientMode.Disabled) {
            clients(parts.settings, modes);
        }
    }

    private static void peers(Map<String, String> settings, PeerMode mode) {
        if (mode == PeerMode.Optional || mode == PeerMode.Preferred) {
            settings.put("portUnification", "true");
        }
        if (mode == PeerMode.Preferred || mode == PeerMode.Required) {
            settings.put("sslQuorum", "true");
        }
    }

    private static void clients(Map<String, String> settings, TlsModes modes) {
        files(settings, "quorate.ssl.");
        settings.put("ssl.clientAuth", modes.clientAuth().name().toLowerCase(Locale.ROOT));
        if (modes.clients() == ClientMode.Optional) {
            settings.put("client.portUnification", "true");
        } else {
            settings.put("secureClientPort", Integer.toString(ServerConfig.CLIENT_PORT));
        }
    }

    private static void files(Map<String, String> settings, String prefix) {
        settings.put(prefix + "certFile", DIRECTORY + "/" + TlsObjects.CERTIFICATE);
        settings.put(prefix + "keyFile", DIRECTORY + "/" + TlsObjects.KEY);
        settings.put(prefix + "caFile", DIRECTORY + "/" + TlsObjects.CA);
    }
}
