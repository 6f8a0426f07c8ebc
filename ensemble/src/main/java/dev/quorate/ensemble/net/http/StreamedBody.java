package dev.quorate.ensemble.net.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.NoSuchElementException;

/**
 * The body of a response of unknown length. A write blocks until the socket has taken it, so a slow client holds no
 * more memory than one write. It must therefore not be used on a network thread. Closing it closes the connection.
 */
final class StreamedBody extends OutputStream {
    private static final int STALL_TIMEOUT_MS = 60_000;

    private final Channel channel;
    private final Runnable onProgress;

    private StreamedBody(Channel channel, Runnable onProgress) {
        this.channel = channel;
        this.onProgress = onProgress;
    }

    /** Sends the status 200 and the headers. */
    static OutputStream begin(Channel channel, String contentType, Runnable onProgress) throws IOException {
        try {
            channel.pipeline().remove(ReadTimeoutHandler.class); // the client sends nothing more
        } catch (NoSuchElementException closed) {
            throw new IOException("The client closed the connection", closed);
        }
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        var body = new StreamedBody(channel, onProgress);
        body.send(response);
        return body;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        // A copy, because the channel still holds the content after a timeout.
        send(new DefaultHttpContent(Unpooled.wrappedBuffer(Arrays.copyOfRange(bytes, offset, offset + length))));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
    private void send(Object message) throws IOException {
        var written = channel.writeAndFlush(message);
        if (!written.awaitUninterruptibly(STALL_TIMEOUT_MS)) {
            channel.close();
            throw new IOException("The client has read nothing for " + STALL_TIMEOUT_MS + " ms");
        }
        if (!written.isSuccess()) {
            channel.close();
            throw new IOException("The client closed the connection", written.cause());
        }
        onProgress.run();
    }

    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            send(LastHttpContent.EMPTY_LAST_CONTENT); // the keep-alive handler then closes the connection
        }
    }
}
