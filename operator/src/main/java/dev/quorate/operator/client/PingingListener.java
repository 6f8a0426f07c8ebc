package dev.quorate.operator.client;

import java.io.IOException;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pings the WebSocket of a watch, and fails it if nothing arrives until the next ping is due. The watch then resumes at
 * its last resource version on a new connection, so it needs no list and misses no event.
 */
final class PingingListener implements WebSocket.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(PingingListener.class);

    private final WebSocket.Listener delegate;
    private final String path;
    private final Duration period;
    private final AtomicBoolean heard = new AtomicBoolean(true);
    private final CountDownLatch ended = new CountDownLatch(1);

    PingingListener(WebSocket.Listener delegate, String path, Duration period) {
        this.delegate = delegate;
        this.path = path;
        this.period = period;
    }

    @Override
    public void onOpen(WebSocket socket) {
        delegate.onOpen(socket);
        Thread.ofVirtual().name("watch-ping").start(() -> pingUntilEnded(socket));
    }

    private void pingUntilEnded(WebSocket socket) {
        try {
            while (!ended.await(period.toMillis(), TimeUnit.MILLISECONDS) && !socket.isInputClosed()) {
                if (!heard.getAndSet(false)) {
                    if (!socket.isOutputClosed()) {
                        LOG.warn(
                                "Reconnecting the watch of {}: no response to a ping in {} s",
                                path,
                                period.toSeconds());
                    }
                    socket.abort();
                    delegate.onError(socket, new IOException("The API server did not respond to a ping"));
                    return;
                }
                var unused = socket.sendPing(ByteBuffer.allocate(0));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
        heard.set(true);
        return delegate.onText(socket, data, last);
    }

    @Override
    public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
        heard.set(true);
        return delegate.onBinary(socket, data, last);
    }

    @Override
    public CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
        heard.set(true);
        return delegate.onPong(socket, message);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
        ended.countDown();
        return delegate.onClose(socket, code, reason);
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
        ended.countDown();
        delegate.onError(socket, error);
    }
}
