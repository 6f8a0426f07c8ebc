package dev.quorate.ensemble.container;

import dev.quorate.ensemble.config.ConfigFile;
import dev.quorate.ensemble.config.ImageDemands;
import dev.quorate.ensemble.settings.Settings;
import java.util.Map;

/**
 * Turns the refusal of a security setting into a warning if ZooKeeper's image ignores that setting too. The drop-in
 * image then starts where the original does, with the same protection.
 */
final class IgnoredSecurity {
    static final String SCHEME_VARIABLE = "ZOOKEEPER_REQUIRE_CLIENT_AUTH_SCHEME";

    private static final String SCHEME_KEY = "requireClientAuthScheme";
    private static final String PEER_SASL = "quorum.auth.";

    private IgnoredSecurity() {}

    static void tolerate(ConfigFile file, Translation variables) {
        for (var hint : file.unmetDemands()) {
            if (file.withdraw(hint)) {
                warn(file, hint);
            }
        }
        file.rejections().forEach((problem, key) -> {
            if (key.equals(SCHEME_KEY) || key.startsWith(PEER_SASL)) {
                file.withdraw(problem);
                file.set(key, ""); // or else java.env would seem not to have been run
                if (key.equals(SCHEME_KEY)) {
                    reportScheme(file, SCHEME_KEY);
                } else {
                    reportPeerSasl(file, variables, problem.startsWith("-D"));
                }
            }
        });
        if (!variables.value(SCHEME_VARIABLE).isEmpty()) {
            reportScheme(file, SCHEME_VARIABLE);
        }
    }

    /** Removes the variables that {@link ImageDemands} would refuse, although they protect nothing in the original. */
    static void removeDemands(ConfigFile file, Translation variables, Map<String, String> environment) {
        environment.remove(SCHEME_VARIABLE);
        boolean namedSasl = environment
                .entrySet()
                .removeIf(variable -> variable.getKey().startsWith("ZOOKEEPER_AUTH_PROVIDER_")
                        && variable.getValue().endsWith("SASLAuthenticationProvider"));
        if (namedSasl
                && !file.has(Settings.JAAS_FILE)
                && !file.has(Settings.SASL_USERS_DIR)
                && variables.secrets().saslUsers().isEmpty()) {
            warn(
                    file,
                    "no client can log in, because the SASL provider has no JAAS file: set -D" + Settings.JAAS_FILE
                            + " in KAFKA_OPTS");
        }
    }

    static void warn(ConfigFile file, String warning) {
        file.safetyWarning("LESS SECURE THAN IT LOOKS: " + warning);
    }

    private static void reportScheme(ConfigFile file, String source) {
        if (!file.parse(Settings.REQUIRE_SASL) && !file.parse(Settings.ENFORCE_AUTH)) {
            warn(
                    file,
                    source + " has no effect, as in ZooKeeper, so clients without a login are admitted."
                            + " To refuse them, set -Dzookeeper." + Settings.REQUIRE_SASL + "=true");
        }
    }

    /** ZooKeeper reads these keys only from its configuration file. */
    private static void reportPeerSasl(ConfigFile file, Translation variables, boolean isFlag) {
        boolean hasKey = variables.secrets().peerKey() != null || file.has(Settings.PEER_KEY_FILE);
        if ((file.servers().isEmpty() && !isFlag) || (hasKey && !file.has(Settings.PEER_AUTH))) {
            file.ignore(PEER_SASL + "*");
        } else if (isFlag) {
            warn(
                    file,
                    "the flags " + PEER_SASL + "* have no effect, as in ZooKeeper. Members authenticate"
                            + " each other only with " + ImageDemands.PEER_KEY + " or mutual TLS");
        } else {
            file.problem(PEER_SASL + "*: members authenticate with a shared key instead of SASL: set "
                    + ImageDemands.PEER_KEY + " to the same secret on all members, and no " + Settings.PEER_AUTH);
        }
    }
}
