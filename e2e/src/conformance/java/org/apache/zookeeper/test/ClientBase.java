package org.apache.zookeeper.test;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.quorate.e2e.conformance.SuiteServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.apache.zookeeper.PortAssignment;
import org.apache.zookeeper.TestableZooKeeper;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZKTestCase;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the class of this name in ZooKeeper's tests, so that they start a server in another process. It has only the
 * members that the classes in zookeeper.yaml use, whose signatures are therefore fixed.
 */
public abstract class ClientBase extends ZKTestCase {
    protected static final Logger LOG = LoggerFactory.getLogger(ClientBase.class);

    public static int CONNECTION_TIMEOUT = 30_000;

    protected String hostPort = "127.0.0.1:" + PortAssignment.unique();
    protected int maxCnxns;
    protected File tmpDir;
    /** Stays null, because this JVM has no server. A test that uses it fails. */
    protected ServerCnxnFactory serverFactory;

    private final List<ZooKeeper> clients = new CopyOnWriteArrayList<>();
    private SuiteServer server;

    @BeforeEach
    public void setUp() throws Exception {
        // In KB. ZooKeeper would otherwise allocate a log of 64 MB for each test.
        System.setProperty("zookeeper.preAllocSize", "100");
        tmpDir = createTmpDir();
        startServer();
    }

    /** A zoo.cfg cannot set the id of a standalone server. */
    protected void setUpWithServerId(int unused) throws Exception {
        tmpDir = createTmpDir();
        startServer();
    }

    @AfterEach
    public void tearDown() throws Exception {
        for (var client : clients) {
            client.close();
        }
        stopServer();
    }

    protected void startServer() throws Exception {
        server = SuiteServer.start(Map.of(
                "dataDir", tmpDir.getPath(),
                "clientPort", String.valueOf(parseHostPortList(hostPort).getFirst().port),
                "tickTime", "3000",
                "maxClientCnxns", String.valueOf(maxCnxns)));
    }

    protected void stopServer() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    protected TestableZooKeeper createClient() throws IOException, InterruptedException {
        return createClient(hostPort);
    }

    protected TestableZooKeeper createClient(String servers) throws IOException, InterruptedException {
        return createClient(new CountdownWatcher(), servers);
    }

    protected TestableZooKeeper createClient(CountdownWatcher watcher) throws IOException, InterruptedException {
        return createClient(watcher, hostPort);
    }

    protected TestableZooKeeper createClient(CountdownWatcher watcher, String servers)
            throws IOException, InterruptedException {
        return createClient(watcher, servers, CONNECTION_TIMEOUT);
    }

    protected TestableZooKeeper createClient(CountdownWatcher watcher, String servers, int timeoutMs)
            throws IOException, InterruptedException {
        watcher.reset();
        var client = new TestableZooKeeper(servers, timeoutMs, watcher);
        clients.add(client);
        if (!watcher.clientConnected.await(timeoutMs, MILLISECONDS)) {
            throw new AssertionError("No connection to " + servers);
        }
        return client;
    }

    protected static String getHexSessionId(long sessionId) {
        return "0x" + Long.toHexString(sessionId);
    }

    public static File createTmpDir() throws IOException {
        return Files.createTempDirectory("data").toFile();
    }

    static void verifyThreadTerminated(Thread thread, long timeoutMs) throws InterruptedException {
        thread.join(timeoutMs);
        assertFalse(thread.isAlive(), thread.getName() + " is still alive");
    }

    /** Ignores a chroot. */
    public static List<HostPort> parseHostPortList(String servers) {
        return Arrays.stream(servers.replaceFirst("/.*", "").split(","))
                .map(HostPort::new)
                .toList();
    }

    public static class HostPort {
        final String host;
        final int port;

        private HostPort(String address) {
            int colon = address.lastIndexOf(':');
            host = address.substring(0, colon);
            port = Integer.parseInt(address.substring(colon + 1));
        }
    }

    /** Lets a test wait until its client is connected or disconnected. */
    public static class CountdownWatcher implements Watcher {
        /** Opens at the first connection after a reset. */
        volatile CountDownLatch clientConnected = new CountDownLatch(1);

        private boolean connected;

        public synchronized void reset() {
            clientConnected = new CountDownLatch(1);
            connected = false;
        }

        @Override
        public synchronized void process(WatchedEvent event) {
            var state = event.getState();
            connected = state == KeeperState.SyncConnected || state == KeeperState.ConnectedReadOnly;
            if (connected) {
                clientConnected.countDown();
            }
            notifyAll();
        }

        public void waitForConnected(long timeoutMs) throws InterruptedException, TimeoutException {
            await(true, timeoutMs);
        }

        public void waitForDisconnected(long timeoutMs) throws InterruptedException, TimeoutException {
            await(false, timeoutMs);
        }

        private synchronized void await(boolean wanted, long timeoutMs) throws InterruptedException, TimeoutException {
            long end = System.nanoTime() + MILLISECONDS.toNanos(timeoutMs);
            while (connected != wanted) {
                long leftNs = end - System.nanoTime();
                if (leftNs <= 0) {
                    throw new TimeoutException("The client is still " + (connected ? "connected" : "disconnected"));
                }
                NANOSECONDS.timedWait(this, leftNs);
            }
        }
    }
}
