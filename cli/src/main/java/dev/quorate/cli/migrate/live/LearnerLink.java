package dev.quorate.cli.migrate.live;

import dev.quorate.admin.ReplyStream;
import dev.quorate.cli.migrate.files.Transactions;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.ensemble.zab.Zxid;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.jspecify.annotations.Nullable;

/**
 * A connection to ZooKeeper's leader in the role of a learner. It takes no part in an election: it reports epoch 0, and
 * its ACKEPOCH counts for nothing. One thread reads, and any thread may write.
 */
final class LearnerLink implements Closeable {
    static final int REQUEST = 1;
    static final int PROPOSAL = 2;
    static final int ACK = 3;
    static final int COMMIT = 4;
    static final int PING = 5;
    static final int NEWLEADER = 10;
    static final int FOLLOWERINFO = 11;
    static final int SNAP = 15;
    static final int OBSERVERINFO = 16;

    /** A leader pings twice a tick. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** For each phase of the synchronization that follows the snapshot. */
    static final Duration SYNC_LIMIT = Duration.ofMinutes(2);

    private static final int LEADERINFO = 17;
    private static final int ACKEPOCH = 18;
    private static final int PROTOCOL_VERSION = 0x10000;
    private static final int BUFFER_BYTES = 1 << 16;

    private final SourceServer leader;
    private final Socket socket;
    private final ReplyStream input;
    private final BinaryInputArchive reader;
    private final OutputStream output;
    private final BinaryOutputArchive writer;
    private long epoch;

    interface PacketHandler {
        void handle(QuorumPacket packet) throws IOException;
    }

    private LearnerLink(SourceServer leader, Socket socket, Duration timeout) throws IOException {
        this.leader = leader;
        this.socket = socket;
        input = new ReplyStream(socket.getInputStream(), timeout, Long.MAX_VALUE);
        reader = Transactions.reader(new BufferedInputStream(input, BUFFER_BYTES));
        output = new BufferedOutputStream(socket.getOutputStream());
        writer = BinaryOutputArchive.getArchive(output);
    }

    /**
     * Introduces a learner and reads the leader's epoch. The link owns the socket.
     *
     * @param role {@link #FOLLOWERINFO} or {@link #OBSERVERINFO}
     */
    static LearnerLink open(SourceServer leader, Socket socket, int role, long id) throws IOException {
        return open(leader, socket, role, id, TIMEOUT);
    }

    /** @param timeout within it, the leader must finish a packet or send a further part of a long one */
    static LearnerLink open(SourceServer leader, Socket socket, int role, long id, Duration timeout)
            throws IOException {
        try {
            var link = new LearnerLink(leader, socket, timeout);
            byte[] info = ByteBuffer.allocate(20)
                    .putLong(id)
                    .putInt(PROTOCOL_VERSION)
                    .putLong(0)
                    .array();
            link.send(role, 0, info);
            QuorumPacket answer = link.read();
            if (answer.getType() != LEADERINFO) {
                throw new IOException("it is not the quorum port of ZooKeeper 3.4 to 3.10");
            }
            link.epoch = Zxid.epoch(answer.getZxid());
            return link;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    SourceServer leader() {
        return leader;
    }

    long epoch() {
        return epoch;
    }

    /** Asks for everything after this zxid; for 0 the leader sends a snapshot. Returns the leader's first packet. */
    QuorumPacket synchronizeFrom(long zxid) throws IOException {
        send(ACKEPOCH, zxid, ByteBuffer.allocate(Integer.BYTES).putInt(-1).array());
        return read();
    }

    /** Reads the fuzzy snapshot that follows a {@link #SNAP} packet. */
    ZooKeeperState readSnapshot() throws IOException {
        ZooKeeperState state = ZooKeeperState.read(reader);
        if (!"BenWasHere".equals(reader.readString("signature"))) {
            throw new IOException("the snapshot has no signature");
        }
        return state;
    }

    /** Passes {@code first} and the packets after it to the handler, and returns the {@link #NEWLEADER} packet. */
    QuorumPacket readUntilNewLeader(QuorumPacket first, PacketHandler handler, Duration limit) throws IOException {
        long startNs = System.nanoTime();
        QuorumPacket packet = first;
        for (; packet.getType() != NEWLEADER; packet = read()) {
            if (System.nanoTime() - startNs >= limit.toNanos()) {
                throw new IOException("it has not finished the synchronization within " + limit.toSeconds() + " s");
            }
            handler.handle(packet);
        }
        return packet;
    }

    QuorumPacket read() throws IOException {
        var packet = new QuorumPacket();
        reader.readRecord(packet, "packet");
        input.startStep(); // an idle leader sends only pings
        return packet;
    }

    void acknowledge(long zxid) throws IOException {
        send(ACK, zxid, null);
    }

    /** Answers without any session, so that this learner keeps none alive. */
    void answerPing(QuorumPacket ping) throws IOException {
        send(PING, ping.getZxid(), new byte[0]);
    }

    synchronized void send(int type, long zxid, byte @Nullable [] data) throws IOException {
        writer.writeRecord(new QuorumPacket(type, zxid, data, List.of()), "packet");
        output.flush();
    }

    /** Describes why the link failed. */
    static String describe(IOException failure) {
        return failure instanceof EOFException ? "it closed the connection" : CliException.describe(failure);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException alreadyBroken) {
            // The socket is closed either way.
        }
    }
}
