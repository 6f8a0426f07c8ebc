package dev.quorate.cli.kube;

import dev.quorate.cli.connect.Tls;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.crds.TlsSpec;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Chooses between TLS and plain text for an Ensemble's client port, which has the same number for both. */
final class ClientPort {
    private ClientPort() {}

    /**
     * @param given the TLS options of the command line, or null
     * @param allAcceptTls whether every member has restarted with TLS; it reads a Secret, so it is asked last
     */
    static boolean usesTls(@Nullable TlsSpec spec, @Nullable Tls given, BooleanSupplier allAcceptTls) {
        if (spec == null || spec.clients() == TlsSpec.ClientMode.Disabled) {
            return given != null;
        }
        boolean lacksCertificate =
                spec.clientAuth() == TlsSpec.ClientAuth.Need && (given == null || given.identity() == null);
        if (given == null) {
            boolean onlyPlainWorks = lacksCertificate && spec.clients() == TlsSpec.ClientMode.Optional;
            if (onlyPlainWorks || !allAcceptTls.getAsBoolean()) {
                return false;
            }
        }
        if (lacksCertificate) {
            throw CliException.usage("The Ensemble has spec.tls.clientAuth Need: use --cert and --key");
        }
        return true;
    }
}
