package dev.quorate.bench.client;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * A minimal blocking client with one session. It creates the test znodes, probes members and writes during failovers.
 */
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

    /** The credentials that resume a session on another connection. */
    public static final class Session {
        /** Asks for a new session. */
        public static final Session NONE = new Session(0, new byte[16]);

        private final long id;
        private final byte[] password;

        private Session(long id, byte[] password) {
            this.id = id;
            this.password = password;
        }
    }

    private final SocketChannel channel;
    private final ByteBuffer in = ByteBuffer.allocate(1 << 16).flip();
    private final ReplyReader replies = new ReplyReader();
    private final Session session;
    private int xid;

    private BlockingClient(SocketChannel channel, Session session) {
        this.channel = channel;
        this.session = session;
    }

    /** Returns the packet that asks for a new session. */
    static byte[] newSessionRequest() {
        return RequestBytes.connect(SESSION_TIMEOUT_MS, Session.NONE.id, Session.NONE.password);
    }

    /** Connects to one member with a new session. */
    public static BlockingClient open(InetSocketAddress member) throws IOException {
        return open(member, Session.NONE);
    }

    /** Like {@link #open(InetSocketAddress)} with a short timeout, for a member that may not be serving yet. */
    public static BlockingClient probe(InetSocketAddress member) throws IOException {
        return open(member, Session.NONE, PROBE_TIMEOUT_MS);
    }

    /**
     * Connects to one member and resumes {@code session}.
     *
     * @throws SessionExpiredException if the member reports that the session has expired
     * @throws IOException if the member is unreachable, closes the connection or does not reply in time
     */
    public static BlockingClient open(InetSocketAddress member, Session session) throws IOException {
        return open(member, session, TIMEOUT_MS);
    }

    private static BlockingClient open(InetSocketAddress member, Session session, int socketTimeoutMs)
            throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.socket().connect(member, socketTimeoutMs);
            channel.socket().setTcpNoDelay(true);
            channel.socket().setSoTimeout(socketTimeoutMs);
            return new BlockingClient(channel, handshake(channel, session));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static Session handshake(SocketChannel channel, Session session) throws IOException {
        channel.socket()
                .getOutputStream()
                .write(RequestBytes.connect(SESSION_TIMEOUT_MS, session.id, session.password));
        var reply = new DataInputStream(channel.socket().getInputStream());
        int length = reply.readInt();
        reply.readInt();
        int timeoutMs = reply.readInt();
        long id = reply.readLong();
        var password = new byte[reply.readInt()];
        reply.readFully(password);
        reply.skipNBytes(length - 4L - 4 - 8 - 4 - password.length);
        if (timeoutMs <= 0 || id == 0) {
            throw new SessionExpiredException();
        }
        return new Session(id, password);
    }

    /** Thrown when a member reports that the session has expired. */
    public static final class SessionExpiredException extends IOException {
        private static final long serialVersionUID = 1L;

        SessionExpiredException() {
            super("The session has expired.");
        }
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
        callAll(List.of(RequestBytes.exists(path)));
        return in.getInt(in.position() - CHILD_COUNT_FROM_END);
    }

    /** Sets a znode's data. */
    public void setData(String path, byte[] data) throws IOException {
        callAll(List.of(RequestBytes.setData(path, data)));
    }

    /** Reads a znode. */
    public void getData(String path) throws IOException {
        callAll(List.of(RequestBytes.getData(path)));
    }

    /** Returns when this member has caught up with the leader. */
    public void sync() throws IOException {
        callAll(List.of(RequestBytes.sync("/")));
    }

    private void callAll(List<byte[]> frames) throws IOException {
        int bytes = frames.stream().mapToInt(frame -> frame.length).sum();
        ByteBuffer out = ByteBuffer.allocate(bytes);
        for (byte[] frame : frames) {
            int at = out.position();
            out.put(frame);
            RequestBytes.putXid(out, at, ++xid);
        }
        channel.socket().getOutputStream().write(out.array());
        while (replies.lastXid() != xid) {
            if (!replies.take(in)) {
                fill();
            }
        }
    }

    private void fill() throws IOException {
        in.compact();
        InputStream stream = channel.socket().getInputStream();
        int count = stream.read(in.array(), in.position(), in.remaining());
        if (count < 0) {
            throw new IOException("The member closed the connection.");
        }
        in.position(in.position() + count).flip();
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
