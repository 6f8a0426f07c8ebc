package dev.quorate.ensemble.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Settings of ZooKeeper that a member must not pass over: without them it would count quorums in another way, or let
 * anybody in where it was told to ask who comes.
 */
final class UnsupportedSettings {
    private static final String CLIENTS = "clients can't be made to prove who they are, for SASL is not supported: let"
            + " only whom you trust reach the client port, protect znodes by access lists, and remove this";
    private static final String TLS = "TLS is not supported: let only whom you trust reach the port, or put a proxy before"
            + " it that ends TLS, and remove this";
    private static final String MEMBERS = "members prove to each other that they have the same key: set quorate.peerKeyFile"
            + " and remove this";

    private static final Map<String, String> ALWAYS = Map.of(
            "dynamicConfigFile", "put the server.N lines of that file into this one",
            "group", "quorums of groups are not supported: remove the group lines",
            "weight", "weighted quorums are not supported: remove the weight lines",
            "oraclePath", "quorums with an oracle are not supported: remove it");

    /** What a demand says when it is none. */
    private static final Set<String> OFF = Set.of("", "false", "no", "none", "-1");

    /**
     * Settings that demand security.
     *
     * @param key as it begins
     * @param unless another setting that switches this one off; empty when there is none
     */
    private record Demand(String key, String unless, String refusal) {}

    private static final List<Demand> DEMANDS = List.of(
            new Demand("enforce.auth.", "enforce.auth.enabled", CLIENTS),
            new Demand("sessionRequireClientSASLAuth", "", CLIENTS),
            new Demand("requireClientAuthScheme", "", CLIENTS),
            new Demand("secureClientPort", "secureClientPort", TLS),
            new Demand("ssl.clientAuth", "", TLS),
            new Demand("admin.forceHttps", "", TLS),
            new Demand("admin.needClientAuth", "", TLS),
            new Demand("sslQuorum", "sslQuorum", MEMBERS + "; what they send is not encrypted"),
            new Demand("ssl.quorum.clientAuth", "sslQuorum", MEMBERS),
            new Demand("quorum.auth.", "quorum.auth.enableSasl", MEMBERS));

    private UnsupportedSettings() {}

    /**
     * Why a member can't run with a setting, and what to do; null when it can.
     *
     * @param others the value of any other setting, null for one that is not given
     */
    static @Nullable String of(String key, String value, Function<String, @Nullable String> others) {
        var always = ALWAYS.get(key.replaceFirst("\\.\\d+$", ""));
        if (always != null || isOff(value)) {
            return always;
        }
        for (var demand : DEMANDS) {
            if (key.startsWith(demand.key())) {
                var unless = others.apply(demand.unless());
                return unless != null && isOff(unless) ? null : demand.refusal();
            }
        }
        return null;
    }

    private static boolean isOff(String value) {
        return OFF.contains(value.strip().toLowerCase(Locale.ROOT));
    }
}
