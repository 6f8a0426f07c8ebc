package dev.quorate.testkit;

import java.io.BufferedInputStream;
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
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A blocking connection to a client port. It frames packets and opens sessions, but can also send any bytes. */
public final class RawClient implements AutoCloseable {
    public static final int PING_XID = -2;

    private static final int PING = 11;
    private static final int TIMEOUT_MS = 60_000;
    private static final int MAX_PACKET_BYTES = 64 << 20;
    private static final String MODE = "Mode: ";

    private final Socket socket;
    private final DataInputStream in;

    public RawClient(InetSocketAddress server) throws IOException {
        this(server, 0);
    }

    /** @param receiveBufferBytes 0 for the default; a small buffer lets the server detect a slow reader early */
    public RawClient(InetSocketAddress server, int receiveBufferBytes) throws IOException {
        this(testSocket(receiveBufferBytes), server, TIMEOUT_MS);
    }

    /**
     * @param socket not connected yet; may be a TLS socket
     * @param timeoutMs limits the connect and each read
     */
    public RawClient(Socket socket, InetSocketAddress server, int timeoutMs) throws IOException {
        this.socket = socket;
        try {
            socket.setTcpNoDelay(true);
            socket.connect(server, timeoutMs);
            socket.setSoTimeout(timeoutMs);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }

    private static Socket testSocket(int receiveBufferBytes) throws IOException {
        var socket = new Socket();
        if (receiveBufferBytes > 0) {
            socket.setReceiveBufferSize(receiveBufferBytes);
        }
        socket.setSoLinger(true, 0); // sockets in TIME_WAIT would use up the ephemeral ports
        return socket;
    }

    /** Sends text, such as a four-letter word, on a new connection and returns the whole answer. */
    public static String ask(InetSocketAddress server, String request) throws IOException {
        return ask(server, request, TIMEOUT_MS);
    }

    public static String ask(InetSocketAddress server, String request, int timeoutMs) throws IOException {
        try (var client = new RawClient(new Socket(), server, timeoutMs)) {
            client.sendBytes(request.getBytes(StandardCharsets.UTF_8));
            return client.text();
        }
    }

    /** Returns the mode that {@code srvr} reports, such as {@code leader}, or empty if the server does not serve. */
    public static Optional<String> mode(InetSocketAddress server, int timeoutMs) {
        try {
            return ask(server, "srvr", timeoutMs)
                    .lines()
                    .filter(line -> line.startsWith(MODE))
                    .map(line -> line.substring(MODE.length()))
                    .findFirst();
        } catch (IOException notServing) {
            return Optional.empty();
        }
    }

    /** The credentials that resume a session on another connection. */
    public record Session(long id, byte[] password) {
        /** Asks for a new session. */
        public static final Session NONE = new Session(0, new byte[16]);
    }

    /** Thrown when the server reports that a session has expired. */
    public static final class SessionExpiredException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /** A reply header and the bytes that follow it. */
    public record Reply(int xid, long zxid, int error, byte[] body) {}

    /** Requests a new session and returns its id, or 0 if the server refused. */
    public long handshake() throws IOException {
        send(connectRequest());
        var answer = receive();
        return answer == null ? 0 : ByteBuffer.wrap(answer).getLong(8);
    }

    /**
     * Creates or resumes a session, and closes the connection if that fails.
     *
     * @param seenZxid the highest zxid that the client has seen
     * @throws EOFException if the server refuses the client
     */
    public Session handshake(Session session, int sessionTimeoutMs, long seenZxid) throws IOException {
        try {
            send(connectRequest(session, sessionTimeoutMs, seenZxid));
            var answer = ByteBuffer.wrap(required(receive())).position(Integer.BYTES);
            if (answer.getInt() <= 0) {
                throw new SessionExpiredException();
            }
            var granted = new Session(answer.getLong(), new byte[answer.getInt()]);
            answer.get(granted.password());
            return granted;
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    /** Returns the connect request for a new session. Its last byte is the read-only flag. */
    public static byte[] connectRequest() {
        return connectRequest(Session.NONE, 10_000, 0);
    }

    private static byte[] connectRequest(Session session, int timeoutMs, long seenZxid) {
        return ByteBuffer.allocate(29 + session.password().length)
                .putInt(0)
                .putLong(seenZxid)
                .putInt(timeoutMs)
                .putLong(session.id())
                .putInt(session.password().length)
                .put(session.password())
                .array();
    }

    /** Returns a request without a body. */
    public static byte[] request(int xid, int opcode) {
        return ByteBuffer.allocate(8).putInt(xid).putInt(opcode).array();
    }

    /** Returns a packet with its length prefix. */
    public static byte[] framed(byte[] packet) {
        return ByteBuffer.allocate(4 + packet.length)
                .putInt(packet.length)
                .put(packet)
                .array();
    }

    /** Sends a packet with its length prefix. */
    public void send(byte[] packet) throws IOException {
        sendBytes(framed(packet));
    }

    /** Sends bytes without a length prefix. */
    public void sendBytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Half-closes the connection. Replies can still be received. */
    public void shutdownOutput() throws IOException {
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
            int length = in.readInt();
            if (length < 0 || length > MAX_PACKET_BYTES) {
                throw new IllegalStateException("A packet of " + length + " bytes is not the client protocol");
            }
            byte[] packet = new byte[length];
            in.readFully(packet);
            return packet;
        } catch (EOFException | SocketException closed) {
            return null;
        }
    }

    /** Reads the next packet in pieces, pausing after each, and returns its length. */
    public int receiveSlowly(int pieceBytes, Duration pause) throws IOException, InterruptedException {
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

    /** Like {@link #reply}, but a closed connection is an {@link EOFException}. */
    public Reply requireReply() throws IOException {
        return required(reply());
    }

    private static <T> T required(@Nullable T received) throws EOFException {
        if (received == null) {
            throw new EOFException("The server closed the connection");
        }
        return received;
    }

    /** Returns everything that the server sends until it closes the connection. */
    public String text() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
