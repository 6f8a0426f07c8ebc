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

/** Sends a load in ZooKeeper's client protocol. It writes its requests once per selector round. */
final class ZooKeeperConnection implements Connection {
    /** More than any load keeps in flight on one connection; a power of two. */
    private static final int WINDOW = 1024;

    private static final int TLS_BUFFER_BYTES = 1 << 18;

    private final SocketChannel channel;
    /** The socket itself, or TLS over it. */
    private final ByteChannel stream;

    private final SelectionKey key;
    private final RequestSource source;
    private final ByteBuffer in;
    /** The requests being written. Newer requests wait until this buffer is drained. */
    private final ByteBuffer out;

    private final ReplyReader replies = new ReplyReader();
    private final long[] sentNanos = new long[WINDOW];
    private int sentXid;
    private int encodedXid;

    private ZooKeeperConnection(SocketChannel channel, ByteChannel stream, Selector selector, RequestSource source)
            throws IOException {
        this.stream = stream;
        this.channel = channel;
        this.source = source;
        // TLS needs space for whole records.
        int bufferBytes =
                stream instanceof TlsChannel ? TLS_BUFFER_BYTES : source.load().bufferBytes();
        this.in = ByteBuffer.allocateDirect(bufferBytes);
        this.out = ByteBuffer.allocateDirect(bufferBytes).limit(0);
        channel.configureBlocking(false);
        this.key = channel.register(selector, SelectionKey.OP_READ, this);
    }

    static ZooKeeperConnection open(InetSocketAddress member, Selector selector, RequestSource source)
            throws IOException {
        SocketChannel channel = BlockingClient.open(member).detach();
        return new ZooKeeperConnection(channel, channel, selector, source);
    }

    static ZooKeeperConnection openTls(
            InetSocketAddress member, SSLContext context, Selector selector, RequestSource source) throws IOException {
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
            return new ZooKeeperConnection(channel, tls, selector, source);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public int inFlight() {
        return sentXid - replies.lastXid();
    }

    @Override
    public void send(int count, long nowNanos) {
        for (int i = 0; i < count; i++) {
            sentXid++;
            sentNanos[sentXid & (WINDOW - 1)] = nowNanos;
        }
    }

    @Override
    public void flush() throws IOException {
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

    @Override
    public int receive(Histogram latencies, long nowNanos) throws IOException {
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

    @Override
    public void cleanUp() throws IOException {
        stream.write(ByteBuffer.wrap(RequestBytes.closeSession()));
        source.deleteCreated(sentXid);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
