package dev.quorate.ensemble;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** Helpers for the TLS tests. They build PEM settings, and open plain and TLS sockets. */
final class TlsTests {
    static final Duration LIMIT = Duration.ofSeconds(60);
    static final String HOST = "127.0.0.1";

    private TlsTests() {}

    /** @param prefix {@code ssl.} or {@code ssl.quorum.} */
    static String pemLines(String prefix, Path directory) {
        return "quorate.%1$scertFile=%2$s/tls.crt\nquorate.%1$skeyFile=%2$s/tls.key\nquorate.%1$scaFile=%2$s/ca.crt"
                .formatted(prefix, directory);
    }

    static Socket plain(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    static SSLSocket secure(SSLContext context, int port) throws IOException {
        return (SSLSocket) context.getSocketFactory().createSocket(plain(port), HOST, port, true);
    }

    /** Sends the text and returns all that the member answers. Empty if the handshake or the connection fails. */
    static String exchange(Socket socket, String request) throws IOException {
        try (socket) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (SSLException | SocketException refused) {
            return "";
        }
    }

    /** Sends the start of a handshake record, and returns once the member has closed the connection. */
    static void stallHandshake(int port) throws IOException {
        try (var socket = plain(port)) {
            socket.getOutputStream().write(new byte[] {0x16, 0x03, 0x01, 0x02, 0x00, 0x01});
            socket.getInputStream().readAllBytes();
        }
    }
}
