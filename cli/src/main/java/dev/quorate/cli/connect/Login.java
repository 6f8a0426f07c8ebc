package dev.quorate.cli.connect;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** How a session proves its identity, apart from a TLS certificate. */
public sealed interface Login {
    /** No authentication. */
    record Anonymous() implements Login {}

    /** ZooKeeper's {@code digest} scheme, or SASL with DIGEST-MD5. */
    record Password(String user, String password, boolean sasl) implements Login {
        @Override
        public String toString() {
            return user;
        }
    }

    /** SASL as the section {@code Client} of a JAAS file configures it, usually with Kerberos. */
    record Jaas(Path file, @Nullable String serverPrincipal) implements Login {}
}
