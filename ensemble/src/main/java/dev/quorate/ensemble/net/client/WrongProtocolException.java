package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.net.tls.PortTls;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Thrown when a connection to the client port starts with TLS, HTTP, a PROXY header or other text instead of
 * ZooKeeper's protocol. {@link #check} detects this. The message says what was sent, and is safe to log.
 */
final class WrongProtocolException extends Exception {
    private static final long serialVersionUID = 1;

    private static final Set<String> HTTP_STARTS =
            Set.of("GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI ");
    /** Versions 1 and 2 of the header that a load balancer puts before the client's bytes. */
    private static final Set<String> PROXY_STARTS = Set.of("PROX", "\r\n\r\n");

    private WrongProtocolException(String message) {
        super(message, null, false, false);
    }

    /** Throws if the first four readable bytes belong to another protocol. None of them is a valid packet length. */
    static void check(ByteBuf in) throws WrongProtocolException {
        if (in.getUnsignedShort(in.readerIndex()) == PortTls.HANDSHAKE_START) {
            throw new WrongProtocolException(
                    "it started a TLS handshake, but this port is plaintext. Use secureClientPort or"
                            + " client.portUnification");
        }
        String start = in.toString(in.readerIndex(), Integer.BYTES, StandardCharsets.ISO_8859_1);
        if (HTTP_STARTS.contains(start)) {
            throw new WrongProtocolException("it sent an HTTP request to the client port. Use admin.serverPort");
        }
        if (PROXY_STARTS.contains(start)) {
            throw new WrongProtocolException("it sent a PROXY protocol header. Turn that off in the load balancer");
        }
        if (start.chars().allMatch(c -> (c >= ' ' && c <= '~') || c == '\r' || c == '\n')) {
            throw new WrongProtocolException("it sent text that starts with " + LogText.quote(start)
                    + ", which is neither a connect request nor a four-letter word in lower case");
        }
    }
}
