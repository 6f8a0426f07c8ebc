package dev.quorate.cli.connect;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Short exchanges with a port that may belong to any program. Their size and their whole time are bounded. */
public final class Sockets {
    private static final int MAX_REPLY_BYTES = 4096;

    private Sockets() {}

    /**
     * Connects the socket, sends a four-letter word, and closes the socket.
     *
     * @return what arrived until the connection ended or the time was over
     * @throws IOException if the word could not be sent
     */
    public static String ask(Socket socket, InetSocketAddress address, String word, Duration timeout)
            throws IOException {
        return ask(socket, address, word, timeout, MAX_REPLY_BYTES);
    }

    /** For a word whose reply can be long. */
    public static String ask(Socket socket, InetSocketAddress address, String word, Duration timeout, int maxReplyBytes)
            throws IOException {
        try (socket) {
            socket.connect(address, Math.toIntExact(timeout.toMillis()));
            var unused = closeAfter(socket, timeout);
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return readReply(socket, maxReplyBytes);
        }
    }

    private static String readReply(Socket socket, int maxReplyBytes) {
        byte[] reply = new byte[maxReplyBytes];
        int length = 0;
        try {
            for (int count = 0; count >= 0 && length < reply.length; ) {
                count = socket.getInputStream().read(reply, length, reply.length - length);
                length += Math.max(count, 0);
            }
        } catch (IOException ended) {
            // A server that has not read the whole request resets the connection after its reply.
        }
        return new String(reply, 0, length, StandardCharsets.UTF_8);
    }

    /**
     * Sets a deadline, which a socket's own timeout is not: that starts again with every byte that arrives.
     *
     * @return can be cancelled until the time is over
     */
    public static Future<?> closeAfter(Socket socket, Duration timeout) {
        var due = new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
        var unused = due.thenRunAsync(() -> {
            try {
                socket.close();
            } catch (IOException alreadyBroken) {
                // The socket is closed either way.
            }
        });
        return due;
    }
}
