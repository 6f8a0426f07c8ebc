package dev.quorate.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a member uses TLS now. The mode of a port is {@link #PLAIN}, {@link #BOTH} or {@link #TLS}.
 *
 * @param secureClientPort the number of the client port that accepts only TLS, or 0 if there is none
 * @param clientPort the mode of the client port; {@link #TLS} if the secure port is the only one
 * @param peerPort the mode of the peer port
 * @param adminPort the mode of the admin port; the probes are served in plain text in every mode
 * @param dialsWithTls whether the member uses TLS when it connects to a peer
 * @param plainSessions the sessions that are connected to this member in plain text
 * @param tlsSessions the sessions that are connected to this member over TLS
 * @param client what the client ports have loaded; null if they use no TLS
 * @param quorum what the peer port and the admin port have loaded; null if they use no TLS
 * @param clientHandshakesFail whether a client's handshake has failed within {@link LimitStatus#RECENT_MS}
 */
public record TlsStatus(
        int secureClientPort,
        String clientPort,
        String peerPort,
        String adminPort,
        boolean dialsWithTls,
        int plainSessions,
        int tlsSessions,
        @MayBeNull @Nullable Loaded client,
        @MayBeNull @Nullable Loaded quorum,

        boolean clientHandshakesFail) {
    public static final String PLAIN = "plain";
    public static final String BOTH = "both";
    public static final String TLS = "tls";

    /**
     * The certificates that new connections use. Fingerprints are SHA-256 in lower-case hexadecimal.
     *
     * @param sha256 the fingerprint of the member's certificate
     * @param notAfter when that certificate expires, in ISO 8601
     * @param trustedSha256 the fingerprints of the trusted CAs
     * @param reloadError why some files on disk are not in use; null if all are
     */
    public record Loaded(
            String sha256,
            String subject,
            String notAfter,
            List<String> trustedSha256,
            @MayBeNull @Nullable String reloadError) {}
}
