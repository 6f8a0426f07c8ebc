package dev.quorate.ensemble.net.tls;

import dev.quorate.ensemble.settings.ClientAuth;
import io.netty.channel.Channel;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Adds the TLS handlers to the Netty pipeline of each connection that is accepted on one port, or dialed to a peer. */
public final class PortTls {
    /** The content type of a handshake record and the major version. No protocol of a member starts like this. */
    public static final int HANDSHAKE_START = 0x1603;

    /** Adds nothing to a connection. */
    public static final PortTls PLAIN = new PortTls(PortMode.PLAIN, null, ClientAuth.NONE, HostCheck.NONE, 0);

    private final PortMode mode;
    /** Null only in the mode {@code PLAIN}. */
    private final @Nullable TlsContext context;

    private final ClientAuth clientAuth;
    private final HostCheck hostCheck;
    private final int timeoutMs;

    /** Sets up a new connection. It must be called before the handlers of the protocol are added. */
    public interface Setup {
        /** @param onFailure receives why the handshake failed, in a form that is safe to log */
        void addTo(Channel channel, Consumer<String> onFailure);
    }

    PortTls(PortMode mode, @Nullable TlsContext context, ClientAuth clientAuth, HostCheck hostCheck, int timeoutMs) {
        this.mode = mode;
        this.context = context;
        this.clientAuth = clientAuth;
        this.hostCheck = hostCheck;
        this.timeoutMs = timeoutMs;
    }

    public boolean needsCertificate() {
        return clientAuth == ClientAuth.NEED;
    }

    public PortMode mode() {
        return mode;
    }

    public PortTls withMode(PortMode other) {
        return new PortTls(other, context, clientAuth, hostCheck, timeoutMs);
    }

    public PortTls withHostCheck(HostCheck other) {
        return new PortTls(mode, context, clientAuth, other, timeoutMs);
    }

    /** The {@link Setup} of an accepted connection. */
    public void accept(Channel channel, Consumer<String> onFailure) {
        if (mode != PortMode.PLAIN) {
            var tls = Objects.requireNonNull(context);
            var gate = new TlsGate(tls, hostCheck, timeoutMs, onFailure);
            channel.pipeline().addLast(new TlsDetector(gate, mode, () -> tls.newServerEngine(clientAuth)), gate);
        }
    }

    /** Returns the setup of one connection that this member opens. It must not be called on a network thread. */
    public Setup prepareDial() throws SSLException {
        var tls = Objects.requireNonNull(context);
        var engine = tls.newClientEngine();
        return (channel, onFailure) -> {
            var gate = new TlsGate(tls, HostCheck.NONE, timeoutMs, onFailure);
            channel.pipeline().addLast(gate);
            gate.startHandshake(engine);
        };
    }

    /** Returns whether the connection has completed a TLS handshake. */
    public static boolean isEncrypted(Channel channel) {
        return channel.hasAttr(TlsGate.CHAIN);
    }

    /** Returns the verified certificate of the other side, followed by its issuers. Empty if it presented none. */
    public static List<X509Certificate> certificateChain(Channel channel) {
        return isEncrypted(channel) ? channel.attr(TlsGate.CHAIN).get() : List.of();
    }
}
