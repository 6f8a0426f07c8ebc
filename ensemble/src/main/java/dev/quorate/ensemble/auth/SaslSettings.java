package dev.quorate.ensemble.auth;

import dev.quorate.ensemble.member.port.Password;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A member's SASL configuration: the mechanisms that it offers, the rules that map principals to ids,
 * and the superusers.
 *
 * @param passwords the users of DIGEST-MD5; null if the mechanism is not offered
 * @param kerberos the service keys of GSSAPI; null if the mechanism is not offered
 * @param superusers the ids that bypass all ACLs
 * @param superPasswordIsSet whether DIGEST-MD5's user {@code super} bypasses all ACLs too
 */
public record SaslSettings(
        @Nullable Passwords passwords,
        @Nullable KerberosService kerberos,
        PrincipalRules rules,
        Set<String> superusers,
        boolean superPasswordIsSet) {

    /** Those of a member that offers SASL only for the passwords of tenants. */
    public static final SaslSettings NONE =
            new SaslSettings(null, null, new PrincipalRules("", "", false, false), Set.of(), false);

    /** Looks up passwords. It may read files. */
    public interface Passwords {
        /** Returns null for an unknown user. */
        @Nullable
        Password find(String user) throws IOException;
    }
}
