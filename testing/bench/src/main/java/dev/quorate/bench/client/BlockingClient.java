package dev.quorate.bench.client;

import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.RawClient.Session;
import dev.quorate.testkit.RawClient.SessionExpiredException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The benchmark's blocking requests in one session: it creates znodes, probes members and writes during failovers. */
public final class BlockingClient implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 30_000;
    /** The timeout for connecting and for each reply. */
    private static final int TIMEOUT_MS = 15_000;

    private static final int PROBE_TIMEOUT_MS = 250;
    /** The number of requests sent before their replies are read, small enough that no socket buffer fills up. */
    private static final int CHUNK = 2_000;

    private static final int WRITES_PER_MULTI = 100;
    /** The distance of {@code numChildren} from the end of a stat. Only {@code pzxid} follows it. */
    private static final int CHILD_COUNT_FROM_END = Integer.BYTES + Long.BYTES;
    /** A stat has 68 bytes, and only {@code czxid} precedes {@code mzxid}. */
    private static final int MZXID_FROM_END = 68 - Long.BYTES;

    private final SocketChannel channel;
    private final RawClient connection;
    private final ReplyReader replies = new ReplyReader();
    private final Session session;
    private int xid;

    private BlockingClient(InetSocketAddress member, Session resumed, int socketTimeoutMs) throws IOException {
        channel = SocketChannel.open();
        connection = new RawClient(channel.socket(), member, socketTimeoutMs);
        session = connection.handshake(resumed, SESSION_TIMEOUT_MS, 0);
    }

    /** Returns the packet that asks for a new session. */
    static byte[] newSessionRequest() {
        return RequestBytes.connect(SESSION_TIMEOUT_MS, Session.NONE.id(), Session.NONE.password());
    }

    /** Connects to one member with a new session. */
    public static BlockingClient open(InetSocketAddress member) throws IOException {
        return open(member, Session.NONE);
    }

    /** Like {@link #open(InetSocketAddress)} with a short timeout, for a member that may not be serving yet. */
    public static BlockingClient probe(InetSocketAddress member) throws IOException {
        return new BlockingClient(member, Session.NONE, PROBE_TIMEOUT_MS);
    }

    /**
     * Connects to one member and resumes {@code session}.
     *
     * @throws SessionExpiredException if the member reports that the session has expired
     * @throws IOException if the member is unreachable, closes the connection or does not reply in time
     */
    public static BlockingClient open(InetSocketAddress member, Session session) throws IOException {
        return new BlockingClient(member, session, TIMEOUT_MS);
    }

    public Session session() {
        return session;
    }

    /** Returns the connection after its handshake. This client must not be used afterward. */
    SocketChannel detach() {
        return channel;
    }

    /** Creates the znodes in order and waits for all replies. */
    public void createAll(List<String> paths, byte[] data) throws IOException {
        for (int from = 0; from < paths.size(); from += CHUNK) {
            callAll(paths.subList(from, Math.min(paths.size(), from + CHUNK)).stream()
                    .map(path -> RequestBytes.create(path, data))
                    .toList());
        }
    }

    /** Sends the writes in multis of a hundred, which is several times faster. A failed multi is not detected. */
    void writeInMultis(Stream<byte[]> writes) throws IOException {
        Iterator<List<byte[]>> chunks = writes.gather(Gatherers.windowFixed(WRITES_PER_MULTI))
                .map(RequestBytes::multi)
                .gather(Gatherers.windowFixed(CHUNK / WRITES_PER_MULTI))
                .iterator();
        while (chunks.hasNext()) {
            callAll(chunks.next());
        }
    }

    /** Returns the number of a znode's children. */
    int countChildren(String path) throws IOException {
        byte[] stat = callAll(List.of(RequestBytes.exists(path)));
        return ByteBuffer.wrap(stat).getInt(stat.length - CHILD_COUNT_FROM_END);
    }

    /** Sets a znode's data, and returns its new {@code mzxid}. */
    public long setData(String path, byte[] data) throws IOException {
        return mzxid(callAll(List.of(RequestBytes.setData(path, data))));
    }

    /** Reads a znode, and returns its {@code mzxid}. */
    public long getData(String path) throws IOException {
        return mzxid(callAll(List.of(RequestBytes.getData(path))));
    }

    private static long mzxid(byte[] endsWithStat) {
        return ByteBuffer.wrap(endsWithStat).getLong(endsWithStat.length - MZXID_FROM_END);
    }

    /** Returns when this member has caught up with the leader. */
    public void sync() throws IOException {
        callAll(List.of(RequestBytes.sync("/")));
    }

    /** Returns the body of the last reply. */
    private byte[] callAll(List<byte[]> frames) throws IOException {
        int bytes = frames.stream().mapToInt(frame -> frame.length).sum();
        ByteBuffer out = ByteBuffer.allocate(bytes);
        for (byte[] frame : frames) {
            int at = out.position();
            out.put(frame);
            RequestBytes.putXid(out, at, ++xid);
        }
        connection.sendBytes(out.array());
        RawClient.Reply reply;
        do {
            reply = connection.requireReply();
            replies.checkHeader(reply.xid(), reply.zxid(), reply.error());
        } while (reply.xid() != xid);
        return reply.body();
    }

    /** Closes the session, if still possible, and the connection. */
    @Override
    public void close() throws IOException {
        try (channel) {
            callAll(List.of(RequestBytes.closeSession()));
        } catch (IOException e) {
            // The connection is already broken, so the session cannot be closed.
            return;
        }
    }
}
