package dev.quorate.ensemble.net.tls;

import dev.quorate.ensemble.settings.ClientAuth;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a member.
 *
 * @param client null if no client port accepts TLS
 * @param quorum null if neither the peer port nor the admin port accepts TLS
 * @param secureClientPort the listen address of the client port that accepts only TLS; null if there is none
 * @param clientPort {@link PortMode#TLS} if the secure client port is the only one
 * @param dialsWithTls whether this member uses TLS when it connects to a peer
 */
public record TlsSettings(
        @Nullable Profile client,
        @Nullable Profile quorum,
        @Nullable InetSocketAddress secureClientPort,
        PortMode clientPort,
        PortMode peerPort,
        boolean dialsWithTls,
        PortMode adminPort,
        boolean adminNeedsCertificate,
        int handshakeTimeoutMs) {

    /** @param initial what the files held when the configuration was read */
    public record Profile(TlsFiles files, TlsOptions options, TlsMaterial initial) {}

    /** Returns whether only a party with a trusted certificate can connect to the peer port. */
    public boolean authenticatesPeers() {
        // The profile is missing only in a configuration that is refused for that reason.
        return peerPort == PortMode.TLS && (quorum == null || quorum.options().clientAuth() == ClientAuth.NEED);
    }

    /** Returns whether only a party with a trusted certificate can connect to a client port. */
    public boolean authenticatesClients() {
        return clientPort == PortMode.TLS && client != null && client.options().clientAuth() == ClientAuth.NEED;
    }
}
