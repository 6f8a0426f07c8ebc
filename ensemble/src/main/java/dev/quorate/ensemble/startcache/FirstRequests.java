package dev.quorate.ensemble.startcache;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/** Sends what a new member usually gets first to the throwaway member that {@link StartCache} records. */
final class FirstRequests {
    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final int GET_DATA = 4;

    private FirstRequests() {}

    /** Asks for the member's mode, opens a session, and reads the root. */
    static void send(int port, Duration timeout) throws IOException {
        try (var probe = connect(port, timeout)) {
            probe.getOutputStream().write("srvr".getBytes(US_ASCII));
            var unused = probe.getInputStream().readAllBytes();
        }
        try (var session = connect(port, timeout)) {
            // The protocol version, the last zxid, the timeout, the session id, and the password.
            call(
                    session,
                    frame().putInt(0)
                            .putLong(0)
                            .putInt(SESSION_TIMEOUT_MS)
                            .putLong(0)
                            .putInt(16)
                            .put(new byte[16]));
            // The xid, the operation, the path, and no watch.
            call(
                    session,
                    frame().putInt(1).putInt(GET_DATA).putInt(1).put((byte) '/').put((byte) 0));
        }
    }

    private static Socket connect(int port, Duration timeout) throws IOException {
        var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
        socket.setSoTimeout((int) timeout.toMillis());
        return socket;
    }

    private static ByteBuffer frame() {
        return ByteBuffer.allocate(64).position(Integer.BYTES);
    }

    private static void call(Socket socket, ByteBuffer frame) throws IOException {
        frame.putInt(0, frame.position() - Integer.BYTES);
        socket.getOutputStream().write(frame.array(), frame.arrayOffset(), frame.position());
        var replies = new DataInputStream(socket.getInputStream());
        replies.skipNBytes(replies.readInt());
    }
}
