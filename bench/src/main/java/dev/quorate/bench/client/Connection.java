package dev.quorate.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import org.HdrHistogram.Histogram;

/** One non-blocking, pipelined connection of the {@link Generator}. It writes its requests once per selector round. */
final class Connection {
    /** More than any load keeps in flight on one connection; a power of two. */
    private static final int WINDOW = 256;

    private final SocketChannel channel;
    /** The socket itself, or TLS over it. */
    private final ByteChannel stream;

    private final SelectionKey key;
    private final RequestSource source;
    private final ByteBuffer in = ByteBuffer.allocateDirect(1 << 18);
    /** The requests being written. Newer requests wait until this buffer is drained. */
    private final ByteBuffer out = ByteBuffer.allocateDirect(1 << 18).limit(0);

    private final ReplyReader replies = new ReplyReader();
    private final long[] sentNanos = new long[WINDOW];
    private int sentXid;
    private int encodedXid;

    private Connection(SocketChannel channel, ByteChannel stream, Selector selector, RequestSource source)
            throws IOException {
        this.stream = stream;
        this.channel = channel;
        this.source = source;
        channel.configureBlocking(false);
        this.key = channel.register(selector, SelectionKey.OP_READ, this);
    }

    static Connection open(InetSocketAddress member, Selector selector, RequestSource source) throws IOException {
        SocketChannel channel = BlockingClient.open(member).detach();
        return new Connection(channel, channel, selector, source);
    }

    static Connection openTls(InetSocketAddress member, SSLContext context, Selector selector, RequestSource source)
            throws IOException {
        SocketChannel channel = SocketChannel.open(member);
        try {
            channel.socket().setTcpNoDelay(true);
            TlsChannel tls = TlsChannel.open(channel, context);
            tls.write(ByteBuffer.wrap(BlockingClient.newSessionRequest()));
            ByteBuffer response = ByteBuffer.allocate(1 << 16);
            while (response.position() < Integer.BYTES || response.position() < Integer.BYTES + response.getInt(0)) {
                if (tls.read(response) < 0) {
                    throw new IOException("The member refused a session over TLS.");
                }
            }
            return new Connection(channel, tls, selector, source);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    int inFlight() {
        return sentXid - replies.lastXid();
    }

    /** Queues {@code count} requests, which {@link #flush} sends. */
    void send(int count, long nowNanos) {
        for (int i = 0; i < count; i++) {
            sentXid++;
            sentNanos[sentXid & (WINDOW - 1)] = nowNanos;
        }
    }

    /** Writes the queued requests. If the socket is full, the rest is written when it becomes writable. */
    void flush() throws IOException {
        boolean taken = true;
        while (taken && (out.hasRemaining() || encodedXid != sentXid)) {
            if (!out.hasRemaining()) {
                source.encode(out, encodedXid + 1, sentXid - encodedXid);
                encodedXid = sentXid;
            }
            stream.write(out);
            taken = !out.hasRemaining();
        }
        int wanted = taken ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
        if (key.interestOps() != wanted) {
            key.interestOps(wanted);
        }
    }

    /** Reads all available replies, records their latencies in ns, and returns their number. */
    int receive(Histogram latencies, long nowNanos) throws IOException {
        if (stream.read(in) < 0) {
            throw new IOException("The member closed a connection under load.");
        }
        in.flip();
        int before = replies.lastXid();
        while (replies.take(in)) {}
        if (in.hasRemaining()) {
            in.compact();
        } else {
            in.clear();
        }
        record(latencies, nowNanos, before);
        return replies.lastXid() - before;
    }

    /** Records requests with the same send and reply time in one call, which is much cheaper. */
    private void record(Histogram latencies, long nowNanos, int before) {
        int first = before + 1;
        while (first <= replies.lastXid()) {
            long sent = sentNanos[first & (WINDOW - 1)];
            int next = first + 1;
            while (next <= replies.lastXid() && sentNanos[next & (WINDOW - 1)] == sent) {
                next++;
            }
            latencies.recordValueWithCount(nowNanos - sent, next - first);
            first = next;
        }
    }

    /** Closes the session and the connection. All replies must have been read. */
    void close() throws IOException {
        key.cancel();
        channel.configureBlocking(true);
        try (channel) {
            stream.write(ByteBuffer.wrap(RequestBytes.closeSession()));
        }
    }
}
