package dev.quorate.bench.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of gRPC over HTTP/2 (RFC 9113) that the etcd workloads need. A gRPC library would take as much CPU time from
 * the members as ZooKeeper's Java client does.
 *
 * <p>It decodes neither response headers nor messages. It also ignores the server's flow control, so the requests in
 * flight must stay well below the initial window of 64 KiB.
 */
final class GrpcChannel implements Closeable {
    /** Receives the events of the calls, which are identified by their stream. */
    interface Listener {
        void onMessage(int stream) throws IOException;

        /** A call that fails ends without a message. */
        void onEnd(int stream) throws IOException;
    }

    private static final int FRAME_HEADER_BYTES = 9;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int NO_ERROR = 0;
    private static final int END_HEADERS = 4;
    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int WINDOW_BYTES = 1 << 30;

    // Header compression, RFC 7541.
    private static final int INDEXED = 0x80;
    private static final int LITERAL_TO_INDEX = 0x40;
    private static final int STATIC_TABLE_SIZE = 61;

    private final SocketChannel channel;
    private final SelectionKey key;
    private final ByteBuffer in;
    private final ByteBuffer out;
    /** The header values in the server's dynamic table, oldest first. No two headers have the same value. */
    private final List<String> indexedValues = new ArrayList<>();

    private int nextStream = 1;
    private int consumedWindowBytes;

    GrpcChannel(InetSocketAddress member, Selector selector, Object attachment, int bufferBytes) throws IOException {
        this.in = ByteBuffer.allocate(bufferBytes);
        this.out = ByteBuffer.allocate(bufferBytes);
        this.channel = SocketChannel.open(member);
        channel.socket().setTcpNoDelay(true);
        channel.configureBlocking(false);
        this.key = channel.register(selector, SelectionKey.OP_READ, attachment);
        out.put("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        frame(6, SETTINGS, 0, 0).putShort(INITIAL_WINDOW_SIZE).putInt(WINDOW_BYTES);
        frame(4, WINDOW_UPDATE, 0, 0).putInt(WINDOW_BYTES);
        flush();
    }

    /** Queues a call with one request message, and returns its stream. A streaming call stays open. */
    int call(String method, byte[] message, boolean streaming) {
        int stream = nextStream;
        nextStream += 2;
        int frameAt = out.position();
        frame(0, HEADERS, END_HEADERS, stream);
        header(":method", "POST");
        header(":scheme", "http");
        header(":path", method);
        header(":authority", "localhost");
        header("content-type", "application/grpc");
        header("te", "trailers");
        out.putInt(frameAt, ((out.position() - frameAt - FRAME_HEADER_BYTES) << 8) | HEADERS);
        frame(5 + message.length, DATA, streaming ? 0 : END_STREAM, stream)
                .put((byte) 0) // not compressed
                .putInt(message.length)
                .put(message);
        return stream;
    }

    private void header(String name, String value) {
        int position = indexedValues.indexOf(value);
        if (position >= 0) {
            out.put((byte) (INDEXED | (STATIC_TABLE_SIZE + indexedValues.size() - position)));
        } else {
            out.put((byte) LITERAL_TO_INDEX);
            out.put((byte) name.length()).put(name.getBytes(US_ASCII));
            out.put((byte) value.length()).put(value.getBytes(US_ASCII));
            indexedValues.add(value);
        }
    }

    private ByteBuffer frame(int length, int type, int flags, int stream) {
        return out.putInt((length << 8) | type).put((byte) flags).putInt(stream);
    }

    /** Writes the queued frames. If the socket is full, the key is selected when it becomes writable. */
    void flush() throws IOException {
        if (out.position() > 0) {
            channel.write(out.flip());
            key.interestOps(SelectionKey.OP_READ | (out.hasRemaining() ? SelectionKey.OP_WRITE : 0));
            out.compact();
        }
    }

    /** Handles the frames that have arrived. This may queue acknowledgements, so {@link #flush} must follow. */
    void read(Listener listener) throws IOException {
        if (!in.hasRemaining()) {
            throw new IOException("etcd sent a frame of more than " + in.capacity() + " bytes.");
        }
        if (channel.read(in) < 0) {
            throw new IOException("etcd closed a connection.");
        }
        in.flip();
        while (in.remaining() >= FRAME_HEADER_BYTES
                && in.remaining() >= FRAME_HEADER_BYTES + (in.getInt(in.position()) >>> 8)) {
            int lengthAndType = in.getInt();
            int length = lengthAndType >>> 8;
            int flags = in.get();
            int stream = in.getInt();
            handle(lengthAndType & 0xff, flags, stream, length, listener);
            in.position(in.position() + length);
        }
        in.compact();
    }

    private void handle(int type, int flags, int stream, int length, Listener listener) throws IOException {
        switch (type) {
            case DATA -> {
                consumedWindowBytes += length;
                if (consumedWindowBytes > WINDOW_BYTES / 2) {
                    frame(4, WINDOW_UPDATE, 0, 0).putInt(consumedWindowBytes);
                    consumedWindowBytes = 0;
                }
                listener.onMessage(stream); // the messages are small enough for one frame
            }
            case HEADERS -> {
                if ((flags & END_STREAM) != 0) {
                    listener.onEnd(stream);
                }
            }
            case SETTINGS, PING -> {
                if ((flags & ACK) == 0) {
                    int echoedBytes = type == PING ? length : 0;
                    frame(echoedBytes, type, ACK, 0).put(in.slice(in.position(), echoedBytes));
                }
            }
            case RST_STREAM -> {
                // A server that answers before it has seen the end of the request resets the stream without an error.
                int code = in.getInt(in.position());
                if (code != NO_ERROR) {
                    throw new IOException("etcd aborted a call with the HTTP/2 error " + code + ".");
                }
            }
            case GOAWAY -> throw new IOException("etcd is closing a connection.");
            default -> {
                // Window updates are not needed.
            }
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
