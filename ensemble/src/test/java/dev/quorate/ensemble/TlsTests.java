package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Helpers for the TLS tests. They build PEM settings, open plain and TLS sockets, and capture the warnings that the
 * members in this process log.
 */
final class TlsTests implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(60);
    static final String HOST = "127.0.0.1";

    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final ch.qos.logback.classic.Logger logger =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("dev.quorate.ensemble");
    private final @Nullable Level previousLevel = logger.getLevel();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
        }
    };

    TlsTests() {
        appender.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);
    }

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

    void assertNoWarning(String part) {
        assertThat(warnings).noneMatch(line -> line.contains(part));
    }

    void awaitWarning(String... parts) {
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(warnings).anySatisfy(line -> assertThat(line).contains(parts)));
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        logger.setLevel(previousLevel);
    }
}
