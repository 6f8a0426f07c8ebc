package dev.quorate.cli.connect;

import dev.quorate.admin.tls.Pem;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for TLS, on the client port and the admin port alike. */
public final class TlsOptions {
    private static final int MAX_FILE_BYTES = 16 << 20;

    @Option(names = "--tls", description = "Connect with TLS. --cacert and --cert imply it.")
    private boolean enabled;

    @Option(names = "--cacert", paramLabel = "FILE", description = "The PEM certificates of the CAs to trust.")
    private @Nullable Path caFile;

    @Option(names = "--cert", paramLabel = "FILE", description = "The client's PEM certificate chain.")
    private @Nullable Path certificateFile;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "The client's unencrypted PEM key. Default: the file of --cert.")
    private @Nullable Path keyFile;

    /** Returns null if no option asks for TLS. */
    public @Nullable Tls tls() {
        if (!enabled && caFile == null && certificateFile == null && keyFile == null) {
            return null;
        }
        return new Tls(caFile == null ? List.of() : authorities("--cacert", caFile), identity(), null);
    }

    static List<X509Certificate> authorities(String option, Path file) {
        try {
            return Pem.certificates(read(option, file));
        } catch (GeneralSecurityException e) {
            throw new CliException(ExitCode.USAGE, "Cannot use " + option + " " + file + ": " + e.getMessage(), e);
        }
    }

    private KeyStore.@Nullable PrivateKeyEntry identity() {
        if (certificateFile == null) {
            if (keyFile != null) {
                throw CliException.usage("--key needs --cert");
            }
            return null;
        }
        byte[] chain = read("--cert", certificateFile);
        try {
            return Pem.keyEntry(chain, keyFile == null ? chain : read("--key", keyFile), new char[0]);
        } catch (GeneralSecurityException e) {
            throw new CliException(ExitCode.USAGE, "Cannot use --cert and --key: " + e.getMessage(), e);
        }
    }

    private static byte[] read(String option, Path file) {
        try (var in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_FILE_BYTES);
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "Cannot read " + option + ": " + CliException.describe(e), e);
        }
    }
}
