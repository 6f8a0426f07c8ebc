package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.wire.Program.Step;
import dev.quorate.ensemble.wire.RandomRequests.Sample;
import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.RawClient.Reply;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a {@link Program} to one server over sockets, and records the replies in a {@link Transcript}.
 * After each program, a superuser reads and deletes all znodes that are left, so the transcript includes the final tree
 * and the next program starts with an empty one.
 */
final class ProgramRunner implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 600_000;
    private static final int SUPERUSER = Program.SESSIONS;

    /** A session and its connection. The id is 0 while there is no session. */
    private static final class Client {
        private @Nullable RawClient connection;
        private long sessionId;
        private byte[] password = new byte[16];

        void disconnect() throws IOException {
            if (connection != null) {
                connection.close();
                connection = null;
            }
        }
    }

    private final InetSocketAddress server;
    private final List<Client> clients = new ArrayList<>();
    private Transcript transcript = new Transcript();
    private int nextStep;

    ProgramRunner(InetSocketAddress server) throws IOException {
        this.server = server;
        for (int i = 0; i <= SUPERUSER; i++) {
            clients.add(new Client());
        }
        Sample auth = RandomRequests.auth("digest", RandomRequests.SUPERUSER);
        send(List.of(new Step(SUPERUSER, auth.opcode(), auth.body())));
    }

    /** Returns the lines of the program's transcript. */
    List<String> run(Program program) throws IOException {
        transcript = new Transcript();
        nextStep = 0;
        List<Step> steps = program.steps();
        while (nextStep < steps.size()) {
            int end = nextStep + 1;
            while (end < steps.size() && program.isPipelined(end)) {
                end++;
            }
            send(steps.subList(nextStep, end));
        }
        readAndDeleteTree();
        return transcript.lines();
    }

    private void readAndDeleteTree() throws IOException {
        List<Step> cleanup = new ArrayList<>();
        cleanup.add(new Step(SUPERUSER, OpCode.setACL, new SetACLRequest("/", Ids.OPEN_ACL_UNSAFE, -1)));
        cleanup.add(new Step(SUPERUSER, OpCode.setData, new SetDataRequest("/", new byte[0], -1)));
        List<String> level = List.of("/", Quotas.quotaZookeeper);
        while (!level.isEmpty()) {
            level = readZnodes(level);
            for (String path : level) {
                cleanup.addFirst(new Step(SUPERUSER, OpCode.delete, new DeleteRequest(path, -1)));
            }
        }
        send(cleanup);
    }

    /** Reads the znodes into the transcript and returns the paths of their children, except /zookeeper. */
    private List<String> readZnodes(List<String> paths) throws IOException {
        List<Step> reads = new ArrayList<>();
        for (String path : paths) {
            reads.add(new Step(SUPERUSER, OpCode.getChildren, new GetChildrenRequest(path, false)));
            reads.add(new Step(SUPERUSER, OpCode.getData, new GetDataRequest(path, false)));
            reads.add(new Step(SUPERUSER, OpCode.getACL, new GetACLRequest(path)));
        }
        List<Reply> replies = send(reads);
        List<String> children = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            String prefix = paths.get(i).equals("/") ? "/" : paths.get(i) + "/";
            Reply reply = replies.get(3 * i);
            if (reply.error() == 0) {
                Transcript.decode(reply.body(), new GetChildrenResponse())
                        .getChildren()
                        .forEach(name -> children.add(prefix + name));
            }
        }
        children.remove(Quotas.procZookeeper);
        children.sort(null);
        return children;
    }

    /** Sends steps of one session at once and returns their replies. */
    private List<Reply> send(List<Step> steps) throws IOException {
        Client client = clients.get(steps.getFirst().session());
        if (steps.getFirst().opcode() == Program.DISCONNECT) {
            client.disconnect();
            nextStep++;
            return List.of();
        }
        RawClient connection = client.connection != null ? client.connection : connect(client);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream frames = new DataOutputStream(bytes);
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            byte[] packet = Jute.request(xid(step, nextStep + i), step.opcode(), withZxids(step.body()));
            frames.writeInt(packet.length);
            frames.write(packet);
        }
        connection.sendBytes(bytes.toByteArray());
        List<Reply> replies = new ArrayList<>();
        for (Step step : steps) {
            Reply reply = receive(connection, step);
            replies.add(reply);
            if (step.opcode() == OpCode.closeSession) {
                client.sessionId = 0;
                client.disconnect();
            } else if (reply.error() == Code.AUTHFAILED.intValue()) {
                client.disconnect();
            }
            nextStep++;
        }
        return replies;
    }

    /** Records the events that precede the next reply, and that reply. */
    private Reply receive(RawClient connection, Step step) throws IOException {
        while (true) {
            Reply packet = connection.reply();
            if (packet == null) {
                throw new EOFException(server + " closed the connection at #" + nextStep + " " + step);
            }
            transcript.onPacket(nextStep, step, packet);
            if (packet.xid() != ClientCodec.EVENT_XID) {
                return packet;
            }
        }
    }

    private RawClient connect(Client client) throws IOException {
        RawClient connection = new RawClient(server);
        client.connection = connection;
        connection.send(
                Jute.encode(new ConnectRequest(0, 0, SESSION_TIMEOUT_MS, client.sessionId, client.password, false)));
        ConnectResponse response =
                Transcript.decode(Objects.requireNonNull(connection.receive()), new ConnectResponse());
        connection.ping();
        long zxid = connection.requireReply().zxid();
        transcript.onConnected(nextStep, response, zxid);
        client.sessionId = response.getSessionId();
        client.password = response.getPasswd();
        return connection;
    }

    private @Nullable Record withZxids(@Nullable Record body) {
        if (body instanceof SetWatches set) {
            return new SetWatches(
                    transcript.zxidAt(set.getRelativeZxid()),
                    set.getDataWatches(),
                    set.getExistWatches(),
                    set.getChildWatches());
        }
        if (body instanceof SetWatches2 set) {
            return new SetWatches2(
                    transcript.zxidAt(set.getRelativeZxid()),
                    set.getDataWatches(),
                    set.getExistWatches(),
                    set.getChildWatches(),
                    set.getPersistentWatches(),
                    set.getPersistentRecursiveWatches());
        }
        return body;
    }

    private static int xid(Step step, int number) {
        return switch (step.opcode()) {
            case OpCode.ping -> RawClient.PING_XID;
            case OpCode.auth -> ClientCodec.AUTH_XID;
            default -> number + 1;
        };
    }

    @Override
    public void close() throws IOException {
        for (Client client : clients) {
            client.disconnect();
        }
    }
}
