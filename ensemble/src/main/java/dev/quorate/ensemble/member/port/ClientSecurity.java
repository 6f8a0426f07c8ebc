package dev.quorate.ensemble.member.port;

import java.security.cert.X509Certificate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The services that a member uses to authenticate and audit clients. The event loop calls them, and none blocks.
 *
 * @param sasl null if this member does not offer SASL
 * @param superPassword returns the current password of the user {@code super}; null if there is none
 * @param isRevoked whether the clients' revocation lists have a certificate
 * @param audit null if there is no audit log
 */
public record ClientSecurity(
        @Nullable SaslAuthenticator sasl,
        Supplier<@Nullable Password> superPassword,
        Predicate<X509Certificate> isRevoked,
        @Nullable Consumer<AuditEvent> audit) {

    public static final ClientSecurity NONE = ofSasl(null);

    public static ClientSecurity ofSasl(@Nullable SaslAuthenticator sasl) {
        return new ClientSecurity(sasl, () -> null, certificate -> false, null);
    }
}
