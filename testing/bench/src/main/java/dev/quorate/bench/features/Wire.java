package dev.quorate.bench.features;

import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import javax.net.SocketFactory;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;

/** A session that sends encoded requests, so that the client's own work adds little to a row. */
final class Wire {
    private static final int TIMEOUT_MS = 60_000;
    private static final int WRITES_PER_MULTI = 500;

    private final RawClient connection;
    private long zxid;

    Wire(InetSocketAddress server, SocketFactory sockets) throws IOException {
        Socket socket = sockets.createSocket();
        socket.setTcpNoDelay(true);
        connection = new RawClient(socket, server, TIMEOUT_MS);
        connection.handshake(RawClient.Session.NONE, Server.SESSION_TIMEOUT_MS, 0);
    }

    /** Returns the zxid of the last reply. */
    long zxid() {
        return zxid;
    }

    /** Sends requests of {@link Jute#frames}, checks that each succeeds, and returns the last reply's body. */
    byte[] call(int count, byte[] frames) throws IOException {
        connection.sendBytes(frames);
        byte[] body = new byte[0];
        for (int i = 0; i < count; i++) {
            RawClient.Reply reply = connection.requireReply();
            if (reply.error() != 0 || reply.xid() != i + 1) {
                throw new IOException(
                        "Request " + (i + 1) + " got the error " + reply.error() + " and the xid " + reply.xid() + ".");
            }
            zxid = reply.zxid();
            body = reply.body();
        }
        return body;
    }

    byte[] call(int opcode, Record request) throws IOException {
        return call(1, Jute.frames(1, opcode, _ -> request));
    }

    /** Returns a multi of writes that can be sent repeatedly. */
    Stopwatch.Action multi(List<Op> writes) throws IOException {
        byte[] frame = Jute.frames(1, OpCode.multi, _ -> new MultiOperationRecord(writes));
        return () -> Feature.check(ByteBuffer.wrap(call(1, frame)).getInt() != OpCode.error, "a multi has failed");
    }

    void create(List<String> paths, byte[] data, CreateMode mode) throws Exception {
        for (int from = 0; from < paths.size(); from += WRITES_PER_MULTI) {
            multi(paths.subList(from, Math.min(paths.size(), from + WRITES_PER_MULTI)).stream()
                            .map(path -> Op.create(path, data, Ids.OPEN_ACL_UNSAFE, mode))
                            .toList())
                    .run();
        }
    }

    void awaitNotification() throws IOException {
        Feature.check(connection.requireReply().xid() == -1, "a reply instead of a notification");
    }

    /** Closes the session and the connection. */
    void end() throws IOException {
        try (connection) {
            connection.send(RawClient.request(1, OpCode.closeSession));
            Feature.check(connection.requireReply().error() == 0, "the session was not closed");
        }
    }
}
