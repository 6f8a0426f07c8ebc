package dev.quorate.ensemble.config;

import dev.quorate.ensemble.settings.Settings;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks the variables from which the container images of ZooKeeper (Docker's, Bitnami's and Confluent's) write their
 * zoo.cfg. A member only reads its file, so it refuses to start without the security that such a variable asks for.
 */
final class ImageVariables {
    /** @param variables a pattern of their names */
    private record Demand(String variables, Predicate<Config> isMet, String remedy) {}

    private static final List<Demand> DEMANDS = List.of(
            new Demand(
                    "ZOO_ENABLE_AUTH|ZOOKEEPER_AUTH_PROVIDER_(SASL|\\d+)",
                    config -> config.sasl() != null,
                    Settings.JAAS_FILE + " or " + Settings.SASL_USERS_DIR),
            new Demand(
                    "ZOOKEEPER_(SESSION_REQUIRE_CLIENT_SASL_AUTH|REQUIRE_CLIENT_AUTH_SCHEME|ENFORCE_AUTH_ENABLED)",
                    config -> config.get(Settings.REQUIRE_SASL) || config.get(Settings.ENFORCE_AUTH),
                    Settings.REQUIRE_SASL + "=true"),
            new Demand(
                    "ZOO_TLS_CLIENT_ENABLE|ZOOKEEPER_SECURE_CLIENT_PORT",
                    config -> config.tls().client() != null,
                    Settings.SECURE_CLIENT_PORT.key()),
            new Demand(
                    "ZOO_TLS_QUORUM_ENABLE|ZOOKEEPER_SSL_QUORUM",
                    config -> config.get(Settings.SSL_QUORUM),
                    Settings.SSL_QUORUM + "=true"),
            new Demand(
                    "ZOO_ENABLE_QUORUM_AUTH",
                    config -> config.peers().key() != null || config.tls().authenticatesPeers(),
                    Settings.PEER_KEY_FILE.key()));

    /** Excludes {@code tcp://...}, which Kubernetes sets for a Service whose name happens to match. */
    private static final String ON = "(?i)yes|true|[1-9]\\d*|sasl|.*SASLAuthenticationProvider";

    private ImageVariables() {}

    static void check(ConfigFile file, Map<String, String> environment, Config config) {
        for (var demand : DEMANDS) {
            environment.forEach((name, value) -> {
                if (name.matches(demand.variables())
                        && TextFiles.unquote(value.strip()).matches(ON)
                        && !demand.isMet().test(config)) {
                    file.problem("The variable " + name + " of ZooKeeper's image has no effect here: set "
                            + demand.remedy() + " in the configuration file, or unset the variable");
                }
            });
        }
        for (var entry : environment.getOrDefault("ZOO_CFG_EXTRA", "").split("\\s+", -1)) {
            var key = entry.replaceFirst("=.*", "");
            if (file.lacks(key)) {
                file.problem("The variable ZOO_CFG_EXTRA of ZooKeeper's image has no effect here: set " + key
                        + " in the configuration file, or remove it from the variable");
            }
        }
    }
}
