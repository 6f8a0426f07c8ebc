package dev.quorate.ensemble.config;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.net.tls.TlsFileException;
import dev.quorate.ensemble.net.tls.TlsFiles;
import dev.quorate.ensemble.net.tls.TlsMaterial;
import dev.quorate.ensemble.net.tls.TlsOptions;
import dev.quorate.ensemble.net.tls.TlsSettings;
import dev.quorate.ensemble.settings.ClientAuth;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.settings.TlsKeys;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Builds the {@link TlsSettings}. It loads the certificate files, so that an unusable one prevents the start. */
final class TlsConfigReader {
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    private final ConfigFile file;
    private final SettingValues values;

    TlsConfigReader(ConfigFile file, SettingValues values) {
        this.file = file;
        this.values = values;
    }

    /**
     * @param secure the listen address of {@code secureClientPort}; null if it is unset
     * @param secureOnly whether there is no other client port
     */
    TlsSettings read(@Nullable InetSocketAddress secure, boolean secureOnly) {
        if (secure == null && file.has(Settings.SECURE_CLIENT_PORT_ADDRESS) && !file.has(Settings.SECURE_CLIENT_PORT)) {
            file.problem("secureClientPortAddress is set, but secureClientPort is not: set both or neither");
        }
        var clientPort = secureOnly
                ? PortMode.TLS
                : PortMode.of(false, unifies(Settings.CLIENT_PORT_UNIFICATION, Settings.CLIENT_TLS));
        var peerPort = PortMode.of(
                values.get(Settings.SSL_QUORUM), unifies(Settings.PEER_PORT_UNIFICATION, Settings.QUORUM_TLS));
        var adminPort = adminMode();
        boolean adminNeedsCertificate = values.get(Settings.ADMIN_NEED_CLIENT_AUTH);
        if (adminNeedsCertificate && adminPort == PortMode.PLAIN && values.get(Settings.ADMIN_ENABLED)) {
            file.problem("admin.needClientAuth has no effect on plain HTTP: set admin.forceHttps=true or remove it");
        } else if (adminNeedsCertificate && adminPort == PortMode.BOTH) {
            file.safetyWarning("admin.needClientAuth has no effect on plain HTTP, which admin.portUnification admits:"
                    + " set admin.forceHttps=true");
        }
        TlsSettings.Profile client = null;
        if (secure != null || clientPort != PortMode.PLAIN) {
            client = profile(
                    Settings.CLIENT_TLS,
                    secure != null ? Settings.SECURE_CLIENT_PORT : Settings.CLIENT_PORT_UNIFICATION,
                    values.get(Settings.CLIENT_TLS.clientAuth()) != ClientAuth.NONE);
        }
        TlsSettings.Profile quorum = null;
        if (peerPort != PortMode.PLAIN) {
            var cause = peerPort == PortMode.TLS ? Settings.SSL_QUORUM : Settings.PEER_PORT_UNIFICATION;
            quorum = profile(Settings.QUORUM_TLS, cause, true);
        } else if (adminPort != PortMode.PLAIN) {
            var cause = adminPort == PortMode.TLS ? Settings.ADMIN_FORCE_HTTPS : Settings.ADMIN_PORT_UNIFICATION;
            quorum = profile(Settings.QUORUM_TLS, cause, adminNeedsCertificate);
        }
        return new TlsSettings(
                client,
                quorum,
                secure,
                clientPort,
                peerPort,
                values.get(Settings.SSL_QUORUM),
                adminPort,
                adminNeedsCertificate,
                values.get(Settings.HANDSHAKE_TIMEOUT_MS));
    }

    /** Warns if other members, given the same settings, will refuse this member's certificate for its host. */
    void checkOwnHost(TlsSettings tls, ServerLine own) {
        var profile = tls.quorum();
        if (profile == null
                || tls.peerPort() == PortMode.PLAIN
                || !profile.options().verifiesDialedHost()) {
            return;
        }
        var certificate = profile.initial().certificate();
        var hosts = Certificates.peerHosts(certificate);
        boolean anyHost = ServerLine.isWildcard(own.host());
        if (anyHost ? hosts.isEmpty() : !Certificates.isValidForPeer(certificate, own.host())) {
            file.warning("Other members will refuse this member's TLS certificate, which "
                    + (hosts.isEmpty() ? Certificates.describeHosts(certificate) : "is valid for " + hosts)
                    + ": issue one with the subject alternative name of " + ServerLine.key(own.id())
                    + (anyHost ? " in their lists" : ", " + own.host()) + ", or set "
                    + Settings.QUORUM_TLS.hostnameVerification() + "=false on all members");
        }
    }

    /** Unification only offers TLS, so a member without any certificate still starts. */
    private boolean unifies(Setting<Boolean> unification, TlsKeys keys) {
        boolean hasCertificate = file.has(keys.certFile())
                || file.has(keys.keyFile())
                || file.has(keys.keyStore().location());
        if (values.get(unification) && !hasCertificate) {
            file.safetyWarning(unification + " has no effect without a TLS certificate: " + askForCertificate(keys));
        }
        return values.get(unification) && hasCertificate;
    }

    private static String askForCertificate(TlsKeys keys) {
        return "set " + keys.certFile() + " and " + keys.keyFile() + ", or "
                + keys.keyStore().location();
    }

    /** Unlike on the peer port, the stricter switch takes precedence here, as in ZooKeeper. */
    private PortMode adminMode() {
        if (!values.get(Settings.ADMIN_ENABLED)) {
            return PortMode.PLAIN;
        }
        return values.get(Settings.ADMIN_FORCE_HTTPS)
                ? PortMode.TLS
                : PortMode.of(false, unifies(Settings.ADMIN_PORT_UNIFICATION, Settings.QUORUM_TLS));
    }

    /**
     * Returns null after it has recorded a problem.
     *
     * @param cause the setting that asks for TLS
     * @param needsTrust whether the certificates of other parties are verified
     */
    private TlsSettings.@Nullable Profile profile(TlsKeys keys, Setting<?> cause, boolean needsTrust) {
        checkServerTrustStore(keys);
        var options = options(keys);
        var key = store(keys.keyFile(), keys.keyStore());
        var trust = store(keys.caFile(), keys.trustStore());
        if (key == null || file.has(keys.certFile()) != file.has(keys.keyFile())) {
            file.problem(cause + " needs a TLS certificate: " + askForCertificate(keys));
            return null;
        }
        if (trust == null && needsTrust) {
            // ZooKeeper would trust the JDK's public CAs, and so any holder of a certificate from them.
            file.problem(cause + " needs the CAs that TLS trusts: set " + keys.caFile() + " or "
                    + keys.trustStore().location());
            return null;
        }
        var files = new TlsFiles(key, path(keys.certFile()), trust, path(keys.crlFile()));
        try {
            var material = TlsMaterial.load(files);
            var invalid = material.validityProblem();
            if (invalid != null) {
                file.warning("TLS handshakes for " + cause + " will fail: " + invalid);
            }
            material.authorityProblems()
                    .forEach(problem -> file.warning("TLS handshakes for " + cause + " may fail: " + problem));
            return new TlsSettings.Profile(files, options, material);
        } catch (TlsFileException unusable) {
            file.problem(cause + " needs its TLS files, but " + unusable.getMessage());
            return null;
        }
    }

    /** ZooKeeper 3.10 verifies incoming connections with this store. The general one may admit other certificates. */
    private void checkServerTrustStore(TlsKeys keys) {
        var general = keys.trustStore().location();
        var key = general.key().replace("trustStore.", "server.trustStore.");
        var location = file.undeclared(key);
        if (!location.isEmpty() && !location.equals(file.text(general))) {
            file.problem(key + ": a separate trust store for incoming connections is not supported: name the CAs to"
                    + " trust in " + general + ", and remove this setting");
        }
    }

    private TlsFiles.@Nullable Store store(Setting<Path> pemFile, TlsKeys.Store store) {
        if (file.has(pemFile) && file.has(store.location())) {
            file.problem(pemFile + " and " + store.location() + " are mutually exclusive: remove one");
        }
        var location = path(file.has(pemFile) ? pemFile : store.location());
        return location == null
                ? null
                : new TlsFiles.Store(location, values.get(store.password()), path(store.passwordPath()));
    }

    private @Nullable Path path(Setting<Path> setting) {
        return file.has(setting) ? values.get(setting) : null;
    }

    private TlsOptions options(TlsKeys keys) {
        boolean verifiesHosts = values.get(keys.hostnameVerification());
        return new TlsOptions(
                protocols(keys),
                file.has(keys.cipherSuites()) ? supportedOf(keys.cipherSuites(), supportedCipherSuites()) : List.of(),
                values.get(keys.clientAuth()),
                verifiesHosts,
                verifiesHosts && values.get(keys.clientHostnameVerification()),
                values.get(keys.crl()),
                values.get(keys.ocsp()));
    }

    private List<String> protocols(TlsKeys keys) {
        if (file.has(keys.enabledProtocols())) {
            return supportedOf(keys.enabledProtocols(), PROTOCOLS);
        }
        var newest = values.get(keys.protocol());
        if (!PROTOCOLS.contains(newest) && !newest.equals("TLS")) {
            file.problem(keys.protocol() + "=" + newest + ": expected "
                    + keys.protocol().accepted());
        }
        return newest.equals("TLSv1.2") ? List.of(newest) : PROTOCOLS;
    }

    /** A list that was written for an older JDK stays usable as long as one of its names is. */
    private List<String> supportedOf(Setting<? extends Collection<String>> setting, List<String> supported) {
        var byOutcome = values.get(setting).stream().collect(Collectors.partitioningBy(supported::contains));
        var usable = byOutcome.getOrDefault(true, List.of());
        var unusable = byOutcome.getOrDefault(false, List.of());
        if (usable.isEmpty()) {
            file.problem(setting + " has no supported name: choose from " + String.join(", ", supported));
        } else if (!unusable.isEmpty()) {
            file.warning(
                    setting + ": ignoring " + String.join(", ", unusable) + ", which this server does not support");
        }
        return usable;
    }

    private static List<String> supportedCipherSuites() {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            return List.of(context.getSupportedSSLParameters().getCipherSuites());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK does not provide TLS", e);
        }
    }
}
