package dev.quorate.ensemble.config;

import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rejects ZooKeeper settings that are not supported and would be unsafe to ignore. Ignoring them would change how
 * quorums are counted, or would turn off security that the administrator asked for.
 */
public final class UnsupportedSettings {
    private static final String NOT_A_ZOOKEEPER_SETTING = "ZooKeeper ignores this setting and admits every client."
            + " Remove it, and set sessionRequireClientSASLAuth=true to require SASL";
    private static final String NO_TLS_PLUG_IN =
            "no class is loaded: configure the certificates with a key store and a trust store, and remove this setting";
    private static final String USE_PEER_KEY =
            "members authenticate with a shared key: set quorate.peerKeyFile and" + " remove this setting";

    private static final Map<String, String> ALWAYS_REJECTED = Map.of(
            "group", "hierarchical quorums are not supported: remove the group lines",
            "weight", "weighted quorums are not supported: remove the weight lines",
            "oraclePath", "quorums with an oracle are not supported: remove it");

    /** The supported settings that close a member to some clients or peers. */
    private static final List<Setting<?>> DEMANDS = List.of(
            Settings.REQUIRE_SASL,
            Settings.ENFORCE_AUTH,
            Settings.SSL_QUORUM,
            Settings.ADMIN_FORCE_HTTPS,
            Settings.ADMIN_NEED_CLIENT_AUTH);

    /** Values that turn a security setting off. */
    private static final Set<String> OFF = Set.of("", "false", "no", "none", "-1");

    /**
     * Settings that turn on a security feature.
     *
     * @param keyPrefix the start of their keys
     * @param masterSwitch the key that turns the whole feature off; empty if there is none
     */
    private record SecuritySetting(String keyPrefix, String masterSwitch, String rejection) {}

    private static final List<SecuritySetting> SECURITY_SETTINGS = List.of(
            new SecuritySetting("requireClientAuthScheme", "", NOT_A_ZOOKEEPER_SETTING),
            new SecuritySetting("ssl.context.supplier.class", "", NO_TLS_PLUG_IN),
            new SecuritySetting("ssl.quorum.context.supplier.class", "", NO_TLS_PLUG_IN),
            new SecuritySetting("quorum.auth.", "quorum.auth.enableSasl", USE_PEER_KEY));

    /**
     * Settings that name a plug-in. No class is loaded, so only the names of what is built in are accepted.
     *
     * @param keyPrefix the start of their keys
     */
    private record PlugIn(String keyPrefix, String builtInPattern, String rejection) {}

    private static final List<PlugIn> PLUG_INS = List.of(
            new PlugIn(
                    "authProvider.",
                    "org\\.apache\\.zookeeper\\.server\\.auth\\.(Ensemble|Digest|IP|SASL|X509)AuthenticationProvider",
                    "authentication plug-ins are not supported: use the built-in scheme sasl"
                            + " (java.security.auth.login.config), x509 (secureClientPort), digest or ip"),
            new PlugIn(
                    "ssl.authProvider",
                    "x509",
                    "authentication plug-ins are not supported: remove this setting to use the built-in scheme x509"),
            new PlugIn(
                    "audit.impl.class",
                    "org\\.apache\\.zookeeper\\.audit\\.Slf4jAuditLogger",
                    "audit plug-ins are not supported: remove this setting, and collect the JSON lines from standard"
                            + " output or from quorate.auditFile"));

    private UnsupportedSettings() {}

    /**
     * Returns why the setting is rejected and what to do instead, or null if it is acceptable.
     *
     * @param others looks up the value of another key, and returns null if it is unset
     */
    static @Nullable String rejection(String key, String value, Function<String, @Nullable String> others) {
        var always = ALWAYS_REJECTED.get(key.replaceFirst("\\.\\d+$", ""));
        if (always != null || isOff(value)) {
            return always;
        }
        for (var plugIn : PLUG_INS) {
            if (key.startsWith(plugIn.keyPrefix()) && !value.matches(plugIn.builtInPattern())) {
                return plugIn.rejection();
            }
        }
        for (var setting : SECURITY_SETTINGS) {
            if (key.startsWith(setting.keyPrefix())) {
                var masterSwitch = others.apply(setting.masterSwitch());
                return masterSwitch != null && isOff(masterSwitch) ? null : setting.rejection();
            }
        }
        return null;
    }

    /** Returns whether the key belongs to a security feature that is not supported. */
    static boolean isSecuritySetting(String key) {
        return SECURITY_SETTINGS.stream().anyMatch(setting -> key.startsWith(setting.keyPrefix()));
    }

    /** Returns whether the member would be less protected than this setting asks for, if it were ignored. */
    public static boolean demandsSecurity(String key, String value) {
        return !isOff(value)
                && (isSecuritySetting(key)
                        || DEMANDS.stream().anyMatch(setting -> setting.key().equals(key)));
    }

    private static boolean isOff(String value) {
        return OFF.contains(value.strip().toLowerCase(Locale.ROOT));
    }
}
