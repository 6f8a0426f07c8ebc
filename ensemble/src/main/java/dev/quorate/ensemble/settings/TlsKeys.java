package dev.quorate.ensemble.settings;

import static dev.quorate.ensemble.settings.SettingType.PATH;
import static dev.quorate.ensemble.settings.SettingType.lenientSwitch;
import static dev.quorate.ensemble.settings.Settings.define;
import static dev.quorate.ensemble.settings.Settings.optional;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The TLS setting definitions for one prefix: {@code ssl.} for the client ports, or {@code ssl.quorum.} for the peer
 * and admin ports.
 */
public record TlsKeys(
        Setting<Path> certFile,
        Setting<Path> keyFile,
        Setting<Path> caFile,
        Setting<Path> crlFile,
        Store keyStore,
        Store trustStore,
        Setting<String> protocol,
        Setting<Set<String>> enabledProtocols,
        Setting<List<String>> cipherSuites,
        Setting<ClientAuth> clientAuth,
        Setting<Boolean> hostnameVerification,
        Setting<Boolean> clientHostnameVerification,
        Setting<Boolean> crl,
        Setting<Boolean> ocsp) {

    /** The settings of a key store or of a trust store. */
    public record Store(
            Setting<Path> location, Setting<String> password, Setting<Path> passwordPath, Setting<String> type) {}

    private static final Path UNSET = Path.of("");

    /**
     * Declares the settings with one prefix.
     *
     * @param holder whose certificate they configure, for the descriptions
     * @param remote the side that is verified, for the descriptions
     * @param verifiesClientHost the default of {@code clientHostnameVerification}
     */
    static TlsKeys declare(String prefix, String holder, String remote, boolean verifiesClientHost) {
        var own = "quorate." + prefix;
        return new TlsKeys(
                optional(own + "certFile", PATH, UNSET, "PEM certificate chain of " + holder + ", such as `tls.crt`."),
                optional(own + "keyFile", PATH, UNSET, "PEM private key of that certificate, such as `tls.key`."),
                optional(own + "caFile", PATH, UNSET, "PEM file with the CAs of " + remote + ", such as `ca.crt`."),
                optional(own + "crlFile", PATH, UNSET, "Revocation lists for " + remote + ", in PEM or DER."),
                declareStore(prefix + "keyStore.", "Key store of " + holder + ". Replaces `certFile` and `keyFile`."),
                declareStore(prefix + "trustStore.", "Trust store with the CAs of " + remote + ". Replaces `caFile`."),
                define(
                        prefix + "protocol",
                        new SettingType<String>("TLSv1.3, TLSv1.2 or TLS", text -> text),
                        "TLSv1.3",
                        "The newest TLS version. The oldest is 1.2."),
                optional(
                        prefix + "enabledProtocols",
                        SettingType.NAMES,
                        Set.of(),
                        "The exact TLS versions. Overrides `protocol`."),
                optional(
                        prefix + "ciphersuites",
                        new SettingType<>(SettingType.NAMES.accepted(), text -> List.of(text.split("\\s*,\\s*"))),
                        List.of(),
                        "Cipher suites in the order of preference; those of the JDK if unset."),
                define(
                        prefix + "clientAuth",
                        SettingType.oneOf(ClientAuth.class).whenOff(ClientAuth.NONE),
                        "need",
                        "Whether " + remote + " that connect must present a certificate."),
                define(
                        prefix + "hostnameVerification",
                        lenientSwitch(true),
                        "true",
                        "If false, the host names of " + remote + " are never checked."),
                define(
                        prefix + "clientHostnameVerification",
                        lenientSwitch(verifiesClientHost),
                        Boolean.toString(verifiesClientHost),
                        "Checks the host names of " + remote + " that connect to this member."),
                define(
                        prefix + "crl",
                        lenientSwitch(false),
                        "false",
                        "Checks certificates against the revocation lists at their distribution points."),
                define(
                        prefix + "ocsp",
                        lenientSwitch(false),
                        "false",
                        "Checks certificates with their OCSP responders."));
    }

    private static Store declareStore(String prefix, String description) {
        return new Store(
                optional(prefix + "location", PATH, UNSET, description),
                optional(
                        prefix + "password",
                        new SettingType<String>("text", text -> text),
                        "",
                        "The password of the store.",
                        Setting.Trait.SECRET),
                optional(prefix + "passwordPath", PATH, UNSET, "File with the password. Overrides `password`."),
                optional(
                        prefix + "type",
                        new SettingType<String>("PEM, PKCS12 or JKS", text -> text),
                        "",
                        "Optional, because the format is recognized from the content."));
    }
}
