package dev.quorate.ensemble.net.client;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A blocking test client that sends arbitrary bytes to the client port. */
public final class RawClient implements AutoCloseable {
    public static final int PING_XID = -2;

    private static final int PING = 11;
    private static final int TIMEOUT_MS = 20_000;

    private final Socket socket = new Socket();
    private final DataInputStream in;

    public RawClient(InetSocketAddress server) throws IOException {
        this(server, 0);
    }

    /** @param receiveBufferBytes 0 for the default; a small buffer lets the server detect a slow reader early */
    RawClient(InetSocketAddress server, int receiveBufferBytes) throws IOException {
        if (receiveBufferBytes > 0) {
            socket.setReceiveBufferSize(receiveBufferBytes);
        }
        socket.setTcpNoDelay(true);
        socket.setSoLinger(true, 0); // sockets in TIME_WAIT would use up the ephemeral ports
        socket.connect(server, TIMEOUT_MS);
        socket.setSoTimeout(TIMEOUT_MS);
        in = new DataInputStream(socket.getInputStream());
    }

    /** A reply header and the bytes that follow it. */
    public record Reply(int xid, long zxid, int error, byte[] body) {}

    /** Requests a new session and returns its id, or 0 if the server refused. */
    public long handshake() throws IOException {
        send(connectRequest());
        var answer = receive();
        return answer == null ? 0 : ByteBuffer.wrap(answer).getLong(8);
    }

    /** Returns the connect request for a new session. */
    public static byte[] connectRequest() {
        return ByteBuffer.allocate(45)
                .putInt(0)
                .putLong(0)
                .putInt(10_000)
                .putLong(0)
                .putInt(16)
                .put(new byte[17])
                .array();
    }

    /** Returns a request without a body. */
    static byte[] request(int xid, int opcode) {
        return ByteBuffer.allocate(8).putInt(xid).putInt(opcode).array();
    }

    /** Sends a packet with its length prefix. */
    public void send(byte[] packet) throws IOException {
        sendBytes(ByteBuffer.allocate(4 + packet.length)
                .putInt(packet.length)
                .put(packet)
                .array());
    }

    /** Sends bytes without a length prefix. */
    public void sendBytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Half-closes the connection. Replies can still be received. */
    void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Half-closes the connection and reads until the server closes it. */
    public void awaitClose() throws IOException {
        try {
            shutdownOutput();
            in.transferTo(OutputStream.nullOutputStream());
        } catch (SocketException closed) {
            // The server resets the connection if it has unread input.
        }
    }

    public void ping() throws IOException {
        send(request(PING_XID, PING));
    }

    /** Returns the next packet without its length, or null if the server closed the connection. */
    public byte @Nullable [] receive() throws IOException {
        try {
            byte[] packet = new byte[in.readInt()];
            in.readFully(packet);
            return packet;
        } catch (EOFException | SocketException closed) {
            return null;
        }
    }

    /** Reads the next packet in pieces, pausing after each, and returns its length. */
    int receiveSlowly(int pieceBytes, Duration pause) throws IOException, InterruptedException {
        int length = in.readInt();
        for (int left = length; left > 0; left -= Math.min(left, pieceBytes)) {
            in.readFully(new byte[Math.min(left, pieceBytes)]);
            Thread.sleep(pause);
        }
        return length;
    }

    /** Returns the next reply or event, or null if the server closed the connection. */
    public @Nullable Reply reply() throws IOException {
        var packet = receive();
        if (packet == null) {
            return null;
        }
        var head = ByteBuffer.wrap(packet);
        int xid = head.getInt();
        long zxid = head.getLong();
        int error = head.getInt();
        byte[] body = new byte[head.remaining()];
        head.get(body);
        return new Reply(xid, zxid, error, body);
    }

    /** Returns everything that the server sends until it closes the connection. */
    String text() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
