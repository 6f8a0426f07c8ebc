package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.LimitStatus;
import dev.quorate.admin.TlsStatus;
import dev.quorate.admin.tls.Certificates;
import dev.quorate.ensemble.settings.ClientAuth;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sets up TLS for one member: supplies the {@link PortTls} of the client, peer and admin ports, reloads the certificate
 * files periodically, and reports the TLS status.
 */
public final class MemberTls implements AutoCloseable {
    private static final int RELOAD_INTERVAL_MS = 2500;

    private final TlsSettings settings;
    private final @Nullable TlsContext client;
    private final @Nullable TlsContext quorum;
    /** Compares contents and does not watch directories, which misses changes behind links and on network mounts. */
    private final ScheduledExecutorService reloader = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("tls-reload").factory());

    public MemberTls(TlsSettings settings) {
        this.settings = settings;
        this.client = settings.client() == null ? null : new TlsContext("client", settings.client(), false);
        this.quorum = settings.quorum() == null
                ? null
                : new TlsContext("quorum", settings.quorum(), settings.peerPort() != PortMode.PLAIN);
    }

    /**
     * Starts to reload the files. Without TLS, no thread is created.
     *
     * @param onRevoked runs after the clients' revocation lists have changed
     */
    public void start(Runnable onRevoked) {
        if (!contexts().isEmpty()) {
            var unused = reloader.scheduleWithFixedDelay(
                    () -> reload(onRevoked), 0, RELOAD_INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
    }

    void reload(Runnable onRevoked) {
        if (client != null) {
            var before = client.material().parts().revocations();
            client.reload();
            if (!client.material().parts().revocations().equals(before)) {
                onRevoked.run();
            }
        }
        if (quorum != null) {
            quorum.reload();
        }
    }

    /** Whether {@code quorate.ssl.crlFile} has the certificate. Does not block. */
    public boolean isClientRevoked(X509Certificate certificate) {
        return client != null && client.material().isRevoked(certificate);
    }

    public List<TlsContext> contexts() {
        return Stream.of(client, quorum).filter(Objects::nonNull).toList();
    }

    public long outstandingClientHandshakes() {
        return client == null ? 0 : client.outstandingHandshakes();
    }

    public long failedClientHandshakes() {
        return client == null ? 0 : client.failedHandshakes();
    }

    public PortTls clientPort() {
        if (client == null) {
            return PortTls.PLAIN;
        }
        var options = client.options();
        return port(settings.clientPort(), client, options.clientAuth())
                .withHostCheck(options.verifiesConnectingHost() ? HostCheck::requireAddress : HostCheck.NONE);
    }

    public PortTls peerPort() {
        return quorum == null
                ? PortTls.PLAIN
                : port(settings.peerPort(), quorum, quorum.options().clientAuth());
    }

    public PortTls adminPort() {
        return quorum == null
                ? PortTls.PLAIN
                : port(
                        settings.adminPort(),
                        quorum,
                        settings.adminNeedsCertificate() ? ClientAuth.NEED : ClientAuth.NONE);
    }

    public TlsSettings settings() {
        return settings;
    }

    private PortTls port(PortMode mode, TlsContext context, ClientAuth clientAuth) {
        return new PortTls(mode, context, clientAuth, HostCheck.NONE, settings.handshakeTimeoutMs());
    }

    /** Any thread may call this. The arguments are those of {@link TlsStatus}. */
    public TlsStatus status(int secureClientPort, int plainSessions, int tlsSessions) {
        return new TlsStatus(
                secureClientPort,
                text(settings.clientPort()),
                text(settings.peerPort()),
                text(settings.adminPort()),
                settings.dialsWithTls(),
                plainSessions,
                tlsSessions,
                loaded(client),
                loaded(quorum),
                client != null && client.hasFailedWithin(LimitStatus.RECENT_MS));
    }

    private static String text(PortMode mode) {
        return switch (mode) {
            case PLAIN -> TlsStatus.PLAIN;
            case BOTH -> TlsStatus.BOTH;
            case TLS -> TlsStatus.TLS;
        };
    }

    private static TlsStatus.@Nullable Loaded loaded(@Nullable TlsContext context) {
        if (context == null) {
            return null;
        }
        var material = context.material();
        var certificate = material.certificate();
        return new TlsStatus.Loaded(
                Certificates.sha256(certificate),
                certificate.getSubjectX500Principal().getName(),
                certificate.getNotAfter().toInstant().toString(),
                material.trusted().stream().map(Certificates::sha256).toList(),
                context.reloadError());
    }

    @Override
    public void close() {
        reloader.shutdown();
    }
}
