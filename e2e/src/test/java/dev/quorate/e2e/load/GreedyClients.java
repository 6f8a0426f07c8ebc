package dev.quorate.e2e.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.RawClient.Session;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;

/**
 * Clients that hold as much of one member's memory as its limits allow: idle connections, one session with all the
 * watches, slow and stalled readers, and senders of partial requests. Each resumes its session when it is disconnected.
 */
public final class GreedyClients implements AutoCloseable {
    /** The znode that the slow readers ask for. The caller creates it with {@link #LARGE_BYTES}. */
    public static final String LARGE_ZNODE = "/large";

    public static final int LARGE_BYTES = 1_000_000;
    /** So long that idle clients need not ping. The member's {@code maxSessionTimeout} must allow it. */
    public static final int SESSION_TIMEOUT_MS = 3_600_000;

    /** Together they ask for several times the member's limit, beyond what the kernel buffers. */
    private static final int SLOW_READERS = 48;

    private static final int READS_PER_READER = 8;
    private static final int READER_BUFFER_BYTES = 16 << 10;
    /** They read at full speed first, so that the kernel lets the member's send buffers grow. */
    private static final int STALLED_READERS = 120;
    /**
     * Buffers that the kernel tunes would grow until the whole machine is short of TCP memory. It would then drop the packets
     * of all other clients.
     */
    private static final int STALLED_READER_BUFFER_BYTES = 256 << 10;

    private static final int READS_PER_STALLED_READER = 100;
    private static final Duration STALL = Duration.ofSeconds(30);

    /** Twice as many as the member reads from at a time. */
    private static final int PARTIAL_SENDERS = 32;

    private static final int WATCHES_IN_FLIGHT = 1_000;
    private static final int HANDSHAKES_IN_FLIGHT = 100;
    private static final int SOCKET_TIMEOUT_MS = 60_000;
    private static final Duration RECONNECT_DELAY = Duration.ofSeconds(5);
    private static final byte[] PARTIAL_REQUEST =
            ByteBuffer.allocate(LARGE_BYTES).putInt(LARGE_BYTES).array();

    private final InetSocketAddress member;
    private final int connections;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore handshakes = new Semaphore(HANDSHAKES_IN_FLIGHT);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connected = new AtomicInteger();
    private final AtomicInteger sessions = new AtomicInteger();
    /** The watches that the member accepted before it refused one, or 0 until then. */
    private volatile int watches;

    private interface Behavior {
        /** Returns or throws when the connection is lost. */
        void run(RawClient client) throws IOException, InterruptedException;
    }

    /** Starts this many clients. */
    public GreedyClients(InetSocketAddress member, int connections) {
        this.member = member;
        this.connections = connections;
        start(1, this::watchUntilRefused);
        start(SLOW_READERS, GreedyClients::readSlowly);
        start(STALLED_READERS, STALLED_READER_BUFFER_BYTES, GreedyClients::stopReading);
        start(PARTIAL_SENDERS, GreedyClients::sendPartialRequest);
        start(connections - 1 - SLOW_READERS - STALLED_READERS - PARTIAL_SENDERS, GreedyClients::idle);
    }

    /** Waits until the clients are connected and a watch was refused. Returns the number of accepted watches. */
    public int awaitLimits(Duration limit) {
        await().atMost(limit).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            assertThat(sessions).as("sessions on " + member).hasValue(connections);
            assertThat(connected.get())
                    .as("connections to " + member)
                    .isGreaterThanOrEqualTo(connections - SLOW_READERS - STALLED_READERS - PARTIAL_SENDERS);
            assertThat(watches).as("watches before a refusal on " + member).isPositive();
        });
        return watches;
    }

    /**
     * Makes all clients reconnect. They do not ping, so they cannot notice a partition themselves. It also ends the
     * handshakes that began during the partition, because they would keep all others waiting until TCP retries.
     */
    public void disconnect() throws IOException {
        watches = 0;
        for (Socket socket : List.copyOf(sockets)) {
            socket.close();
        }
    }

    private void start(int count, Behavior behavior) {
        start(count, READER_BUFFER_BYTES, behavior);
    }

    /** @param bufferBytes the size of the receive buffer */
    private void start(int count, int bufferBytes, Behavior behavior) {
        for (int i = 0; i < count; i++) {
            threads.execute(() -> {
                try {
                    stayConnected(bufferBytes, behavior);
                } catch (InterruptedException closed) {
                    Thread.currentThread().interrupt();
                }
            });
        }
    }

    private void stayConnected(int bufferBytes, Behavior behavior) throws InterruptedException {
        Session session = Session.NONE;
        while (true) {
            handshakes.acquire();
            boolean inHandshake = true;
            var socket = new Socket();
            sockets.add(socket);
            try (socket) {
                socket.setReceiveBufferSize(bufferBytes);
                socket.setSoLinger(true, 0); // sockets in TIME_WAIT would use up the ephemeral ports
                var client = new RawClient(socket, member, SOCKET_TIMEOUT_MS);
                boolean isNew = session.id() == 0;
                session = client.handshake(session, SESSION_TIMEOUT_MS, 0);
                sessions.addAndGet(isNew ? 1 : 0);
                inHandshake = false;
                handshakes.release();
                runConnected(client, behavior);
            } catch (IOException disconnected) {
                // A member that refuses clients is then asked at a low rate, because the permit is still held.
            }
            sockets.remove(socket);
            Thread.sleep(RECONNECT_DELAY);
            handshakes.release(inHandshake ? 1 : 0);
        }
    }

    private void runConnected(RawClient client, Behavior behavior) throws IOException, InterruptedException {
        connected.incrementAndGet();
        try {
            behavior.run(client);
        } finally {
            connected.decrementAndGet();
        }
    }

    private void watchUntilRefused(RawClient client) throws IOException {
        watches = 0;
        int accepted = 0;
        for (int sent = 0; accepted == sent; sent += WATCHES_IN_FLIGHT) {
            int first = sent;
            client.sendBytes(
                    Jute.frames(WATCHES_IN_FLIGHT, OpCode.exists, i -> new ExistsRequest("/w/" + (first + i), true)));
            for (int i = 0; i < WATCHES_IN_FLIGHT; i++) {
                accepted += client.requireReply().error() == Code.NONODE.intValue() ? 1 : 0;
            }
        }
        watches = accepted;
        idle(client);
    }

    private static void readSlowly(RawClient client) throws IOException, InterruptedException {
        client.sendBytes(Jute.frames(READS_PER_READER, OpCode.getData, i -> new GetDataRequest(LARGE_ZNODE, false)));
        for (int i = 0; i < READS_PER_READER; i++) {
            client.receiveSlowly(READER_BUFFER_BYTES, Duration.ofSeconds(1));
        }
    }

    private static void stopReading(RawClient client) throws IOException, InterruptedException {
        var read = new GetDataRequest(LARGE_ZNODE, false);
        client.sendBytes(Jute.frames(1, OpCode.getData, i -> read));
        client.requireReply();
        client.sendBytes(Jute.frames(READS_PER_STALLED_READER, OpCode.getData, i -> read));
        Thread.sleep(STALL);
    }

    /** The request lacks its last four bytes. */
    private static void sendPartialRequest(RawClient client) throws IOException {
        client.sendBytes(PARTIAL_REQUEST);
        idle(client);
    }

    private static void idle(RawClient client) throws IOException {
        while (true) {
            try {
                client.requireReply();
            } catch (SocketTimeoutException stillConnected) {
                // Only the loss of the connection ends the wait.
            }
        }
    }

    /** Interrupting a virtual thread closes its socket. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
