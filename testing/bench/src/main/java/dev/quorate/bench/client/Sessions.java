package dev.quorate.bench.client;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * Opens thousands of ZooKeeper sessions, each with its own connection, and sends requests in them. It has no thread:
 * the caller's thread reads the replies and sends pings while it waits in a method of this class.
 */
final class Sessions implements Closeable {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** The limit on unanswered connect requests. With a longer queue, a slow member lets sessions expire in it. */
    private static final int MAX_CONNECTING = 1_000;

    /** Early sessions must be served while later ones connect, or they expire. */
    private static final int CONNECTS_PER_POLL = 100;

    private static final int BUFFER_BYTES = 1024;
    private static final int NOTIFICATION_XID = -1;
    private static final byte[] PING = RequestBytes.ping();

    private final Selector selector = Selector.open();
    private final List<Session> sessions = new ArrayList<>();
    private final int timeoutMs;
    private long lastPingCheckNanos = System.nanoTime();
    private int connecting;
    private int unanswered;
    private long notifications;

    Sessions(int timeoutMs) throws IOException {
        this.timeoutMs = timeoutMs;
    }

    /** Opens the sessions, spread over the members, and returns when all are established. */
    void connect(Target target, int count) throws IOException {
        byte[] request = RequestBytes.connect(timeoutMs, 0, new byte[16]);
        for (int i = 0; i < count; i++) {
            if (i % CONNECTS_PER_POLL == 0) {
                selector.wakeup(); // the poll must not wait
                poll();
            }
            await("connect responses", () -> connecting < MAX_CONNECTING);
            var session = new Session(SocketChannel.open(target.member(i)));
            sessions.add(session);
            session.channel.socket().setTcpNoDelay(true);
            session.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, session);
            session.write(request);
            connecting++;
        }
        await("connect responses", () -> connecting == 0);
    }

    /** Sends one request in each session, and waits for all replies. */
    void callAll(IntFunction<byte[]> requestOfSession) throws IOException {
        for (int i = 0; i < sessions.size(); i++) {
            send(i, requestOfSession.apply(i));
        }
        awaitReplies();
    }

    void send(int number, byte[] request) throws IOException {
        Session session = sessions.get(number);
        RequestBytes.putXid(ByteBuffer.wrap(request), 0, ++session.xid);
        session.write(request);
        unanswered++;
    }

    void awaitReplies() throws IOException {
        await("replies", () -> unanswered == 0);
    }

    /** Waits until the sessions have received this many watch notifications since they were opened. */
    void awaitNotifications(long total) throws IOException {
        await("watch notifications", () -> notifications >= total);
    }

    /** Closes the sessions. {@link #close} only closes the connections, after which the sessions expire. */
    void closeSessions() throws IOException {
        sessions.forEach(session -> session.closing = true);
        callAll(number -> RequestBytes.closeSession());
    }

    private void await(String what, BooleanSupplier done) throws IOException {
        long startNanos = System.nanoTime();
        while (!done.getAsBoolean()) {
            if (System.nanoTime() - startNanos > LIMIT_NANOS) {
                throw new IOException("Some " + what + " are missing after 60 s.");
            }
            poll();
        }
    }

    private void poll() throws IOException {
        pingIdleSessions();
        Polling.once(selector, key -> ((Session) key.attachment()).read());
    }

    /** Pings after a third of the timeout, as client libraries do. */
    private void pingIdleSessions() throws IOException {
        long nowNanos = System.nanoTime();
        long idleNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs) / 3;
        if (nowNanos - lastPingCheckNanos > idleNanos / 4) {
            lastPingCheckNanos = nowNanos;
            for (Session session : sessions) {
                if (session.established && !session.closing && nowNanos - session.lastWriteNanos > idleNanos) {
                    session.write(PING);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (Session session : sessions) {
            session.channel.close();
        }
    }

    private final class Session {
        private final SocketChannel channel;
        private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
        private boolean established;
        private boolean closing;
        private int xid;
        private int answeredXid;
        private long lastWriteNanos;

        Session(SocketChannel channel) {
            this.channel = channel;
        }

        void write(byte[] frame) throws IOException {
            lastWriteNanos = System.nanoTime();
            if (channel.write(ByteBuffer.wrap(frame)) < frame.length) {
                throw new IOException("A member does not read the requests of a session.");
            }
        }

        void read() throws IOException {
            if (channel.read(in) < 0) {
                if (!closing) {
                    throw new IOException("A member closed the connection of a session.");
                }
                unanswered -= xid - answeredXid; // the close may overtake its reply
                channel.close();
                return;
            }
            in.flip();
            while (in.remaining() >= Integer.BYTES && in.remaining() >= Integer.BYTES + in.getInt(in.position())) {
                int length = in.getInt();
                handle(in.slice(in.position(), length));
                in.position(in.position() + length);
            }
            in.compact();
        }

        private void handle(ByteBuffer frame) throws IOException {
            if (!established) {
                int grantedTimeoutMs = frame.getInt(4);
                if (grantedTimeoutMs != timeoutMs) {
                    throw new IOException("A member granted a session timeout of " + grantedTimeoutMs + " ms.");
                }
                established = true;
                connecting--;
                return;
            }
            int replyXid = frame.getInt(0);
            int error = frame.getInt(12);
            if (error != 0) {
                throw new IOException("Request " + replyXid + " failed with error " + error + ".");
            }
            if (replyXid == NOTIFICATION_XID) {
                notifications++;
            } else if (replyXid > 0) {
                answeredXid = replyXid;
                unanswered--;
            }
        }
    }
}
