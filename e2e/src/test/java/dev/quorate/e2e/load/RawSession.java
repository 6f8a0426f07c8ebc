package dev.quorate.e2e.load;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;

/**
 * A minimal ZooKeeper client with one request in flight. Unlike ZooKeeper's own client it exposes the zxid of every
 * reply, which the history checker needs.
 */
final class RawSession implements AutoCloseable {
    static final int SESSION_TIMEOUT_MS = 15_000;
    /** As in ZooKeeper's clients, this leaves time to reconnect to another member. */
    private static final int REPLY_TIMEOUT_MS = SESSION_TIMEOUT_MS * 2 / 3;
    /**
     * Limits both the TCP connect and the handshake. The kernel of a frozen node still accepts connections, and clients
     * that waited there would show a write gap that the ensemble does not have.
     */
    private static final int CONNECT_TIMEOUT_MS = 1_000;

    private static final int EVENT_XID = -1;
    private static final int MAX_FRAME_BYTES = 4 << 20;

    private long id;
    private byte[] password = new byte[16];
    private long lastZxid;
    private int lastXid;
    private @Nullable Socket socket;
    private final Events events;

    /** Receives watch events. An event arrives before the reply that is being waited for. */
    interface Events {
        /** @param zxid the zxid of the change, or -1 if it happened while the client was disconnected */
        void fired(WatcherEvent event, long zxid);
    }

    RawSession(Events events) {
        this.events = events;
    }

    /** @param body the record after the header; valid only if {@code error} is 0 */
    record Reply(long zxid, int error, BinaryInputArchive body) {}

    /** The session id, known after the first connect. */
    long id() {
        return id;
    }

    /** The highest zxid of any reply. */
    long seenZxid() {
        return lastZxid;
    }

    boolean isConnected() {
        return socket != null;
    }

    /**
     * Creates the session, or resumes it on another member.
     *
     * @param tls null for plain text
     * @return false if the session has expired
     * @throws IOException if the member is unreachable or does not serve
     */
    boolean connect(InetSocketAddress member, @Nullable SSLContext tls) throws IOException {
        disconnect();
        Socket connection = tls == null ? new Socket() : tls.getSocketFactory().createSocket();
        boolean valid = false;
        try {
            connection.connect(member, CONNECT_TIMEOUT_MS);
            connection.setTcpNoDelay(true);
            connection.setSoTimeout(CONNECT_TIMEOUT_MS);
            send(connection, new ConnectRequest(0, lastZxid, SESSION_TIMEOUT_MS, id, password, false), null);
            var answer = new ConnectResponse();
            answer.deserialize(receive(connection), "connect");
            valid = answer.getTimeOut() > 0;
            if (valid) {
                id = answer.getSessionId();
                password = answer.getPasswd();
                connection.setSoTimeout(REPLY_TIMEOUT_MS);
                socket = connection;
            }
            return valid;
        } finally {
            if (!valid) {
                connection.close();
            }
        }
    }

    /** @throws IOException if the connection is lost, which leaves the outcome of the request unknown */
    Reply call(int type, @Nullable Record request) throws IOException {
        var connection = socket;
        if (connection == null) {
            throw new IOException("not connected");
        }
        try {
            int xid = ++lastXid;
            send(connection, new RequestHeader(xid, type), request);
            var body = receive(connection);
            var header = new ReplyHeader();
            header.deserialize(body, "header");
            while (header.getXid() == EVENT_XID) {
                var event = new WatcherEvent();
                event.deserialize(body, "event");
                events.fired(event, header.getZxid());
                body = receive(connection);
                header.deserialize(body, "header");
            }
            if (header.getXid() != xid) {
                throw new IllegalStateException("Sent xid " + xid + " but got a reply for " + header.getXid());
            }
            lastZxid = Math.max(lastZxid, header.getZxid());
            return new Reply(header.getZxid(), header.getErr(), body);
        } catch (IOException lost) {
            disconnect();
            throw lost;
        }
    }

    private static void send(Socket connection, Record first, @Nullable Record second) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var archive = BinaryOutputArchive.getArchive(bytes);
        first.serialize(archive, "first");
        if (second != null) {
            second.serialize(archive, "second");
        }
        var frame = new ByteArrayOutputStream(bytes.size() + Integer.BYTES);
        var out = new DataOutputStream(frame);
        out.writeInt(bytes.size());
        bytes.writeTo(out);
        frame.writeTo(connection.getOutputStream());
    }

    private static BinaryInputArchive receive(Socket connection) throws IOException {
        var in = new DataInputStream(connection.getInputStream());
        int length = in.readInt();
        if (length < 0 || length > MAX_FRAME_BYTES) {
            throw new IllegalStateException("a frame of " + length + " bytes");
        }
        byte[] frame = new byte[length];
        in.readFully(frame);
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(frame));
    }

    /** Closes the connection and keeps the session. */
    void disconnect() throws IOException {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }

    @Override
    public void close() throws IOException {
        disconnect();
    }
}
