package dev.quorate.ensemble.config;

import dev.quorate.ensemble.settings.Settings;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Refuses a configuration that lacks the security that a variable of ZooKeeper's container images asks for. This also
 * applies to a member that reads a file, whose variables are not translated.
 */
public final class ImageDemands {
    public static final String PEER_KEY = "QUORATE_PEER_KEY";
    public static final String PEER_KEY_FILE = "QUORATE_PEER_KEY_FILE";
    public static final String EXTRA = "ZOO_CFG_EXTRA";

    /**
     * @param variables a pattern of their names
     * @param keys what to set in a configuration file
     * @param otherVariables what to set if there is no file
     */
    private record Demand(String variables, Predicate<Config> isMet, String keys, String otherVariables) {}

    private static final List<Demand> DEMANDS = List.of(
            new Demand(
                    "ZOO_ENABLE_AUTH|ZOOKEEPER_AUTH_PROVIDER_(SASL|\\d+)",
                    config -> config.sasl() != null,
                    Settings.JAAS_FILE + " or " + Settings.SASL_USERS_DIR,
                    "ZOO_SERVER_USERS and ZOO_SERVER_PASSWORDS with ZOO_ENABLE_AUTH, or -D" + Settings.JAAS_FILE
                            + " in JVMFLAGS"),
            new Demand(
                    "ZOOKEEPER_(SESSION_REQUIRE_CLIENT_SASL_AUTH|REQUIRE_CLIENT_AUTH_SCHEME|ENFORCE_AUTH_ENABLED)",
                    config -> config.get(Settings.REQUIRE_SASL) || config.get(Settings.ENFORCE_AUTH),
                    Settings.REQUIRE_SASL + "=true",
                    "ZOOKEEPER_SESSION_REQUIRE_CLIENT_SASL_AUTH=true"),
            new Demand(
                    "ZOO_TLS_CLIENT_ENABLE",
                    config -> config.tls().client() != null,
                    Settings.SECURE_CLIENT_PORT.key(),
                    "ZOO_TLS_CLIENT_KEYSTORE_FILE and ZOO_TLS_CLIENT_TRUSTSTORE_FILE, and check their passwords"),
            new Demand(
                    "ZOOKEEPER_SECURE_CLIENT_PORT",
                    config -> config.tls().client() != null,
                    Settings.SECURE_CLIENT_PORT.key(),
                    "ZOOKEEPER_SSL_KEYSTORE_LOCATION and ZOOKEEPER_SSL_TRUSTSTORE_LOCATION, and check their passwords"),
            new Demand(
                    "ZOO_TLS_QUORUM_ENABLE|ZOOKEEPER_SSL_QUORUM",
                    config -> config.get(Settings.SSL_QUORUM),
                    Settings.SSL_QUORUM + "=true",
                    "no other value for " + Settings.SSL_QUORUM),
            new Demand(
                    "ZOO_ENABLE_QUORUM_AUTH",
                    config -> config.peers().key() != null || config.tls().authenticatesPeers(),
                    Settings.PEER_KEY_FILE.key(),
                    PEER_KEY));

    /** Excludes {@code tcp://...}, which Kubernetes sets for a Service whose name happens to match. */
    private static final String ON = "(?i)yes|true|[1-9]\\d*|sasl|.*SASLAuthenticationProvider";

    private ImageDemands() {}

    static void check(ConfigFile file, Map<String, String> environment, Config config) {
        for (var demand : DEMANDS) {
            environment.forEach((name, value) -> {
                if (name.matches(demand.variables())
                        && TextFiles.unquote(value.strip()).matches(ON)
                        && !demand.isMet().test(config)) {
                    file.problem(
                            file.isFromVariables()
                                    ? name + " asks for security that is not configured: set " + demand.otherVariables()
                                    : "The variable " + name + " of ZooKeeper's image has no effect here: set "
                                            + demand.keys() + " in the configuration file, or unset the variable");
                }
            });
        }
        if (Stream.of(PEER_KEY, PEER_KEY_FILE)
                        .anyMatch(name -> !environment.getOrDefault(name, "").isBlank())
                && config.peers().key() == null) {
            file.problem("The variable " + PEER_KEY + " has no effect here: set " + Settings.PEER_KEY_FILE
                    + " in the configuration file, or unset the variable");
        }
        for (var entry : environment.getOrDefault(EXTRA, "").split("\\s+", -1)) {
            var key = entry.replaceFirst("=.*", "");
            if (file.lacks(key)) {
                file.problem("The variable ZOO_CFG_EXTRA of ZooKeeper's image has no effect here: set " + key
                        + " in the configuration file, or remove it from the variable");
            }
        }
    }
}
