package dev.quorate.localcluster.quickstart;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.TlsSpec;
import dev.quorate.crds.TlsStatus;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.operator.desired.meta.ResourceNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A file for the shell's {@code .} command, whose variables point {@code bin/quorate} at an Ensemble. They name its
 * Services, and let the tool resolve the cluster's names, so they stay valid when members join or restart.
 */
final class ShellFile {
    private final LocalCluster cluster;

    /** Only this user can read it. It is not in the data folder, because a JVM flag's path must have no space. */
    private final Path folder = Files.createTempDirectory("quorate-");

    private @Nullable String writtenCa;

    ShellFile(LocalCluster cluster) throws IOException {
        this.cluster = cluster;
        folder.toFile().deleteOnExit();
        Files.createSymbolicLink(temporary("hosts"), cluster.hostsFile().toAbsolutePath());
    }

    /** Writes the file unless it is current, and returns it. The Ensemble must have its credentials. */
    Path writeFor(String ensemble, @Nullable TlsStatus tls) throws IOException {
        boolean https = tls != null && tls.admin().equals(TlsSpec.AdminMode.Required.name());
        String authorities = https ? cluster.memberCa(ensemble).orElse("") : "";
        if (authorities.equals(writtenCa)) {
            return folder.resolve("env");
        }
        writtenCa = authorities;
        var secret = cluster.client()
                .secrets()
                .inNamespace(cluster.namespace())
                .withName(EnsembleNames.credentialsSecret(ensemble))
                .require();
        var token = Files.write(
                temporary(EnsembleNames.ADMIN_TOKEN_KEY),
                Base64.getDecoder().decode(secret.getData().get(EnsembleNames.ADMIN_TOKEN_KEY)));
        var domain = "." + cluster.namespace() + ".svc:";
        return Files.writeString(temporary("env"), """
                export QUORATE_SERVER=%s
                export QUORATE_ENDPOINTS=%s
                export QUORATE_TOKEN_FILE=%s
                export QUORATE_ADMIN_CACERT=%s
                export QUORATE_CLI_JVM_FLAGS='-Djdk.net.hosts.file=%s -Dsun.net.inetaddr.ttl=0 -Dsun.net.inetaddr.negative.ttl=0'
                """.formatted(
                        EnsembleNames.clientService(ensemble) + domain + EnsembleNames.CLIENT_PORT,
                        new ResourceNames(cluster.namespace(), ensemble).members() + domain + EnsembleNames.ADMIN_PORT,
                        token,
                        https ? Files.writeString(temporary(EnsembleNames.CA_BUNDLE_KEY), authorities) : "",
                        folder.resolve("hosts")));
    }

    private Path temporary(String name) {
        var file = folder.resolve(name);
        file.toFile().deleteOnExit();
        return file;
    }
}
