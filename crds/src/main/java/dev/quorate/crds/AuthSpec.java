package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** How clients authenticate, and whether they must. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AuthSpec(
        @JsonPropertyDescription("A Secret whose key password holds the password of the user super, who bypasses all "
                + "ACLs and logs in by digest or by SASL DIGEST-MD5. A new password needs no restart.")
        @Nullable
        @ValidationRule(
                value = SECRET_NAME,
                message = "auth.superUserSecret must be the name of a Secret in the Ensemble's namespace")
        String superUserSecret,

        @JsonPropertyDescription("A Secret with the users of SASL DIGEST-MD5. Each key is a user name, and its value "
                + "is the password. A change of the users needs no restart.")
        @Nullable
        @ValidationRule(
                value = SECRET_NAME,
                message = "auth.usersSecret must be the name of a Secret in the Ensemble's namespace")
        String usersSecret,

        @JsonPropertyDescription("Authenticates clients by their Kerberos tickets.") @Nullable
        Kerberos kerberos,

        @JsonPropertyDescription("Disconnects clients that have neither logged in by SASL nor presented a TLS "
                + "certificate. If omitted, they may do what the ACLs allow.")
        @Nullable
        Boolean required) {

    /** The key of the password in {@code superUserSecret}. */
    public static final String PASSWORD_KEY = "password";

    /** The key of the keytab in {@code kerberos.keytabSecret}. */
    public static final String KEYTAB_KEY = "keytab";

    private static final String SECRET_NAME = "self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')";

    /** The members' Kerberos keys. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Kerberos(
            @JsonPropertyDescription("A Secret whose key keytab holds the keys of zookeeper/HOST, for each HOST by "
                    + "which clients name a member. New keys need no restart.")
            @Required
            @ValidationRule(
                    value = SECRET_NAME,
                    message = "auth.kerberos.keytabSecret must be the name of a Secret in the Ensemble's namespace")
            String keytabSecret,

            @JsonPropertyDescription("The local realm. The kerberos.* settings of spec.config shorten only its "
                    + "principals, unless security.auth_to_local has other rules.")
            @Required
            @ValidationRule(
                    value = "self.size() <= 253 && self.matches('^[-A-Za-z0-9._]+$')",
                    message = "auth.kerberos.realm must be a realm such as EXAMPLE.COM")
            String realm) {}
}
