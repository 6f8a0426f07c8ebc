package dev.quorate.cli.migrate;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/** What a server demands of every client, from the least to the most. */
public enum LoginRequirement {
    NONE,
    /** A login that may be a digest, for which any password will do. */
    ANY_LOGIN,
    /** An identity that the server has verified, as by SASL or a certificate. */
    VERIFIED_LOGIN;

    public static final String REQUIRE_SASL = "sessionRequireClientSASLAuth";
    public static final String ENFORCE = "enforce.auth.enabled";
    public static final String SCHEMES = "enforce.auth.schemes";

    /** The start of a refusal. */
    public static final String OF_ZOOKEEPER =
            "ZooKeeper refuses clients without a login (by " + REQUIRE_SASL + ", " + ENFORCE + " or ssl.clientAuth)";

    /** @param schemes a client needs an identity in one of these. Every client has one in {@code ip} */
    public static LoginRequirement ofSchemes(Collection<String> schemes) {
        if (schemes.isEmpty() || schemes.contains("ip")) {
            return NONE;
        }
        return schemes.contains("digest") ? ANY_LOGIN : VERIFIED_LOGIN;
    }

    /** @param settings by their keys in zoo.cfg, as far as they are known */
    public static LoginRequirement ofSettings(Map<String, String> settings) {
        if (Boolean.parseBoolean(settings.get(REQUIRE_SASL))) {
            return VERIFIED_LOGIN;
        } else if (!Boolean.parseBoolean(settings.get(ENFORCE))) {
            return NONE;
        }
        String schemes = settings.get(SCHEMES);
        return schemes == null ? ANY_LOGIN : ofSchemes(List.of(schemes.strip().split("\\s*,\\s*", -1)));
    }

    /** @param lines all of a zoo.cfg, so that they also show whether there is a port without TLS */
    public static LoginRequirement ofZooCfg(Map<String, String> lines) {
        boolean onlyTls = lines.containsKey("secureClientPort")
                && !lines.containsKey("clientPort")
                && lines.entrySet().stream().noneMatch(LoginRequirement::hasPlainPort);
        return onlyTls && lines.getOrDefault("ssl.clientAuth", "need").equalsIgnoreCase("need")
                ? VERIFIED_LOGIN
                : ofSettings(lines);
    }

    private static boolean hasPlainPort(Map.Entry<String, String> line) {
        return line.getKey().startsWith("server.") && line.getValue().matches("[^;]*;[^;]*[0-9].*");
    }

    public boolean exceeds(LoginRequirement other) {
        return compareTo(other) > 0;
    }
}
