package dev.quorate.ensemble.member.port;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The services that a member uses to authenticate and audit clients. The event loop calls them, and none blocks.
 *
 * @param sasl null if this member does not offer SASL
 * @param superPassword returns the current password of the user {@code super}; empty if there is none
 * @param audit null if there is no audit log
 */
public record ClientSecurity(
        @Nullable SaslAuthenticator sasl,
        Supplier<String> superPassword,
        @Nullable Consumer<AuditEvent> audit) {
    public static final ClientSecurity NONE = new ClientSecurity(null, () -> "", null);
}
