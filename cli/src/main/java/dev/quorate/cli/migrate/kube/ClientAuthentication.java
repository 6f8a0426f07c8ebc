package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.LoginRequirement;
import dev.quorate.crds.AuthSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares how ZooKeeper authenticates its clients with an Ensemble's {@code spec.auth}.
 *
 * @param zooKeeper its settings, by their keys in zoo.cfg
 */
record ClientAuthentication(Map<String, String> zooKeeper) {
    /** The variable with which Bitnami's image turns on DIGEST-MD5. It is kept among the settings under this name. */
    static final String BITNAMI_SWITCH = "ZOO_ENABLE_AUTH";

    static final List<String> REQUIRING_KEYS =
            List.of(LoginRequirement.REQUIRE_SASL, LoginRequirement.ENFORCE, LoginRequirement.SCHEMES);

    private boolean hasPasswords() {
        return zooKeeper.containsKey(BITNAMI_SWITCH);
    }

    private boolean offersSasl() {
        return hasPasswords()
                || zooKeeper.entrySet().stream()
                        .anyMatch(line -> line.getKey().startsWith("authProvider.")
                                && line.getValue().endsWith("SASLAuthenticationProvider"));
    }

    private boolean isRequired() {
        return LoginRequirement.ofSettings(zooKeeper) != LoginRequirement.NONE;
    }

    /** @param auth null if the Ensemble has none, or does not exist yet */
    List<String> warnings(@Nullable AuthSpec auth) {
        var lines = new ArrayList<String>();
        if (offersSasl() && (auth == null || (auth.usersSecret() == null && auth.kerberos() == null))) {
            lines.add("Warning: ZooKeeper's clients may log in by SASL, so the Ensemble needs "
                    + (hasPasswords()
                            ? "spec.auth.usersSecret: a Secret with each user of ZOO_SERVER_USERS as a key, and the"
                                    + " password as its value."
                            : "spec.auth.usersSecret with the users of ZooKeeper's JAAS file, or spec.auth.kerberos."));
        }
        return lines;
    }

    /** Says so if the Ensemble would admit clients that ZooKeeper refuses. */
    Optional<String> exposure(@Nullable AuthSpec auth) {
        return isRequired() && (auth == null || !Boolean.TRUE.equals(auth.required()))
                ? Optional.of(LoginRequirement.OF_ZOOKEEPER
                        + ", but the Ensemble admits them: set spec.auth.required to true")
                : Optional.empty();
    }

    /** Returns lines for the spec of a new Ensemble. A JAAS file is not read, so its mechanism is unknown. */
    List<String> manifest(String ensemble) {
        var lines = new ArrayList<String>();
        if (hasPasswords()) {
            lines.addAll(List.of("  auth:", "    usersSecret: " + ensemble + "-users"));
            if (isRequired()) {
                lines.add("    required: true");
            }
        }
        return lines;
    }
}
