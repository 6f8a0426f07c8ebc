package dev.quorate.bench.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** The client side of TLS over a socket. After {@link #open}, the socket may be made non-blocking. */
final class TlsChannel implements ByteChannel {
    private static final int BUFFER_BYTES = 1 << 17;

    private final SocketChannel socket;
    private final SSLEngine engine;
    /** Records that are received and not decrypted yet, ready for writing into. */
    private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);

    private final ByteBuffer encrypted = ByteBuffer.allocate(BUFFER_BYTES);

    private TlsChannel(SocketChannel socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
    }

    /** Runs the handshake on a blocking socket. */
    static TlsChannel open(SocketChannel socket, SSLContext context) throws IOException {
        var engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        var channel = new TlsChannel(socket, engine);
        channel.handshake();
        return channel;
    }

    private void handshake() throws IOException {
        var scratch = ByteBuffer.allocate(BUFFER_BYTES);
        engine.beginHandshake();
        while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> write(ByteBuffer.allocate(0));
                default -> {
                    if (!decrypt(scratch) && socket.read(received) < 0) {
                        throw new IOException("The member closed a connection during the TLS handshake.");
                    }
                }
            }
        }
    }

    /** Decrypts every complete record, so that a selector never waits for data that has already arrived. */
    @Override
    public int read(ByteBuffer target) throws IOException {
        if (socket.read(received) < 0) {
            return -1;
        }
        int before = target.position();
        while (decrypt(target)) {}
        return target.position() - before;
    }

    /** Returns whether it made progress. */
    private boolean decrypt(ByteBuffer target) throws SSLException {
        var result = engine.unwrap(received.flip(), target);
        received.compact();
        return result.bytesConsumed() > 0;
    }

    /** Writes everything, and spins if the socket is full. The requests that a load has in flight never fill it. */
    @Override
    public int write(ByteBuffer source) throws IOException {
        int bytes = source.remaining();
        do {
            if (engine.wrap(source, encrypted.clear()).bytesProduced() == 0) {
                throw new IOException("The TLS connection is closed.");
            }
            encrypted.flip();
            while (encrypted.hasRemaining()) {
                socket.write(encrypted);
            }
        } while (source.hasRemaining());
        return bytes;
    }

    @Override
    public boolean isOpen() {
        return socket.isOpen();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
