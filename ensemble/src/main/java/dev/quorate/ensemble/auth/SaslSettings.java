package dev.quorate.ensemble.auth;

import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The mechanisms that a member offers, at least one, and how it names their users.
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

    /** Looks up passwords. It may read files. */
    public interface Passwords {
        /** Returns null for an unknown user. */
        @Nullable
        String find(String user) throws IOException;
    }
}
