package dev.quorate.cli.connect;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for TLS, on the client port and the admin port alike. */
final class TlsOptions {
    @Option(names = "--tls", description = "Connect with TLS. --cacert and --cert imply it.")
    private boolean enabled;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "The PEM certificates of the CAs to trust. Default: the JDK's CAs.")
    private @Nullable Path caFile;

    @Option(names = "--cert", paramLabel = "FILE", description = "The client's PEM certificate chain.")
    private @Nullable Path certificateFile;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "The client's unencrypted PEM key. Default: the file of --cert.")
    private @Nullable Path keyFile;

    /** Returns null for plain text. */
    @Nullable
    Tls tls() {
        if (!enabled && caFile == null && certificateFile == null && keyFile == null) {
            return null;
        }
        return new Tls(
                caFile == null ? null : Pem.trustStore("--cacert " + caFile, SecretFiles.read("--cacert", caFile)),
                Pem.keyStore(certificateFile, keyFile),
                true);
    }
}
