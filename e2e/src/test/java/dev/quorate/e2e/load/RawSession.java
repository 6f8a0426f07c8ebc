package dev.quorate.e2e.load;

import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.RawClient.Reply;
import dev.quorate.testkit.RawClient.Session;
import dev.quorate.testkit.RawClient.SessionExpiredException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;

/**
 * A session that moves between members, with one request in flight. Unlike ZooKeeper's own client it exposes the zxid of every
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

    private Session session = Session.NONE;
    private long lastZxid;
    private int lastXid;
    private @Nullable RawClient client;
    private final Events events;

    /** Receives watch events. An event arrives before the reply that is being waited for. */
    interface Events {
        /** @param zxid the zxid of the change, or -1 if it happened while the client was disconnected */
        void fired(WatcherEvent event, long zxid);
    }

    RawSession(Events events) {
        this.events = events;
    }

    /** The session id, known after the first connect. */
    long id() {
        return session.id();
    }

    /** The highest zxid of any reply. */
    long seenZxid() {
        return lastZxid;
    }

    boolean isConnected() {
        return client != null;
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
        Socket socket = tls == null ? new Socket() : tls.getSocketFactory().createSocket();
        var connection = new RawClient(socket, member, CONNECT_TIMEOUT_MS);
        try {
            session = connection.handshake(session, SESSION_TIMEOUT_MS, lastZxid);
        } catch (SessionExpiredException expired) {
            return false;
        }
        socket.setSoTimeout(REPLY_TIMEOUT_MS);
        client = connection;
        return true;
    }

    /** @throws IOException if the connection is lost, which leaves the outcome of the request unknown */
    Reply call(int type, @Nullable Record request) throws IOException {
        var connection = client;
        if (connection == null) {
            throw new IOException("not connected");
        }
        try {
            int xid = ++lastXid;
            connection.send(Jute.request(xid, type, request));
            var reply = connection.requireReply();
            for (; reply.xid() == EVENT_XID; reply = connection.requireReply()) {
                events.fired(read(reply, new WatcherEvent()), reply.zxid());
            }
            if (reply.xid() != xid) {
                throw new IllegalStateException("Sent xid " + xid + " but got a reply for " + reply.xid());
            }
            lastZxid = Math.max(lastZxid, reply.zxid());
            return reply;
        } catch (IOException lost) {
            disconnect();
            throw lost;
        }
    }

    /** Decodes the body of a reply without an error. */
    static <R extends Record> R read(Reply reply, R into) throws IOException {
        into.deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(reply.body())), "reply");
        return into;
    }

    /** Closes the connection and keeps the session. */
    void disconnect() throws IOException {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() throws IOException {
        disconnect();
    }
}
