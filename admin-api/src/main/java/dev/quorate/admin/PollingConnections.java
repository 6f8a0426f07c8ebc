package dev.quorate.admin;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends GET requests over blocking connections that stay open. {@code java.net.http} would need a thread for each TLS
 * context and 37 KiB for each connection, which an operator cannot afford for thousands of members.
 */
final class PollingConnections implements AutoCloseable {
    static {
        // In seconds, as java.net.http has it. The default of 5 would end a connection just before its next poll.
        System.getProperties().putIfAbsent("http.keepAlive.time.server", "30");
    }

    /** The JDK reuses a connection only for the same factory, and so only for the same trusted CAs. */
    private final @Nullable SSLSocketFactory sockets;

    /** Interrupting a virtual thread closes the socket on which it waits. */
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    record Reply(int status, String body) {}

    PollingConnections(@Nullable SSLContext tls) {
        sockets = tls == null ? null : tls.getSocketFactory();
    }

    /** The request has no timeout. Cancelling the result closes its connection. */
    CompletableFuture<Reply> get(URI uri, int maxBytes) {
        var reply = new CompletableFuture<Reply>();
        try {
            Future<?> request = threads.submit(() -> {
                try {
                    reply.complete(read(uri, maxBytes));
                } catch (IOException | RuntimeException e) {
                    reply.completeExceptionally(e);
                }
            });
            var unused = reply.whenComplete((_, _) -> {
                if (reply.isCancelled()) {
                    request.cancel(true);
                }
            });
        } catch (RejectedExecutionException closed) {
            reply.completeExceptionally(new IOException("the client is closed", closed));
        }
        return reply;
    }

    private Reply read(URI uri, int maxBytes) throws IOException {
        var connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setInstanceFollowRedirects(false);
        if (sockets != null && connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(sockets);
        }
        try {
            int status = status(connection);
            InputStream body = status < HttpURLConnection.HTTP_BAD_REQUEST
                    ? connection.getInputStream()
                    : Objects.requireNonNullElseGet(connection.getErrorStream(), InputStream::nullInputStream);
            byte[] bytes = body.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw ReplyStream.tooLarge(maxBytes);
            }
            body.close(); // keeps the connection
            return new Reply(status, new String(bytes, StandardCharsets.UTF_8));
        } catch (IOException e) {
            connection.disconnect();
            throw e;
        }
    }

    private static int status(HttpURLConnection connection) throws IOException {
        try {
            int status = connection.getResponseCode();
            if (status >= 0) {
                return status;
            }
        } catch (IOException e) {
            if (!"Invalid Http response".equals(e.getMessage())) {
                throw e;
            }
        }
        throw new ProtocolException("the response is not HTTP");
    }

    /** Aborts the requests in flight. The JDK closes idle connections later. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
