package dev.quorate.e2e.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.testkit.BackgroundLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * A client, pinned to one member, that creates znodes in sequence under its own parent and records the zxid of each
 * acknowledged create.
 */
final class Writer implements Watcher, AutoCloseable {
    /** The longest timeout that a member grants. A restart can take long on a busy machine. */
    private static final int SESSION_TIMEOUT_MS = 40_000;

    /** An acknowledged create. */
    record Acknowledged(String path, long zxid) {}

    private final String parent;
    private final int member;
    private final ZooKeeper client;
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final BackgroundLoad load;
    private volatile boolean paused;
    private volatile boolean idle;
    private final AtomicInteger disconnects = new AtomicInteger();
    private volatile boolean expired;
    private volatile long lastNs;
    private volatile long longestGapNs;
    private int next;

    Writer(String parent, int member, String address) throws IOException {
        this.parent = parent;
        this.member = member;
        this.client = new ZooKeeper(address, SESSION_TIMEOUT_MS, this);
        this.load = new BackgroundLoad(parent);
    }

    int member() {
        return member;
    }

    String parent() {
        return parent;
    }

    /** How often the connection was lost. */
    int disconnects() {
        return disconnects.get();
    }

    boolean expired() {
        return expired;
    }

    /** Throws if the writer has failed. */
    void check() {
        load.check();
    }

    /** {@code System.nanoTime()} of the last acknowledgment. Throws if the writer has failed. */
    long lastAcknowledgedNs() {
        load.check();
        return lastNs;
    }

    /** The longest time between two acknowledgments since {@link #forgetGap}. */
    long longestGapNs() {
        return longestGapNs;
    }

    void forgetGap() {
        longestGapNs = 0;
    }

    /** Creates the parent, then writes until closed. */
    void start() {
        load.start(this::run);
    }

    /** Lets the current write finish and starts no other until {@link #resume}. */
    void pause() {
        paused = true;
    }

    boolean isIdle() {
        return idle;
    }

    synchronized void resume() {
        paused = false;
        idle = false;
        notifyAll();
        load.check();
    }

    List<Acknowledged> acknowledged() {
        synchronized (acknowledged) {
            return List.copyOf(acknowledged);
        }
    }

    private void run() throws KeeperException, InterruptedException {
        boolean created = false;
        while (!load.isStopped() && !created) {
            created = createParent();
        }
        while (!load.isStopped() && !expired) {
            awaitResumed();
            write();
        }
    }

    /** Returns false if the outcome is unknown. */
    private boolean createParent() throws KeeperException, InterruptedException {
        try {
            client.create(parent, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            return true;
        } catch (KeeperException.ConnectionLossException unknown) {
            return false;
        } catch (KeeperException.NodeExistsException createdBefore) {
            return true;
        }
    }

    private synchronized void awaitResumed() throws InterruptedException {
        while (paused) {
            idle = true;
            wait();
        }
        idle = false;
    }

    private void write() throws KeeperException, InterruptedException {
        String path = parent + "/" + String.format("%08d", next++);
        Stat stat = new Stat();
        try {
            client.create(path, path.getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, stat);
            synchronized (acknowledged) {
                acknowledged.add(new Acknowledged(path, stat.getCzxid()));
            }
            long nowNs = System.nanoTime();
            longestGapNs = Math.max(longestGapNs, nowNs - lastNs);
            lastNs = nowNs;
        } catch (KeeperException.ConnectionLossException unknown) {
            // The outcome is unknown, so the next create uses another name.
        } catch (KeeperException.SessionExpiredException gone) {
            expired = true;
        }
    }

    @Override
    public String toString() {
        long silentMs = (System.nanoTime() - lastNs) / 1_000_000;
        return parent + " of member " + member + ": session " + Long.toHexString(client.getSessionId()) + " "
                + client.getState() + ", " + disconnects + " disconnects, last write " + silentMs + " ms ago";
    }

    @Override
    public void process(WatchedEvent event) {
        switch (event.getState()) {
            case Disconnected -> disconnects.incrementAndGet();
            case Expired -> expired = true;
            default -> {
                // Other states need no action.
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        load.interrupt();
        load.stop();
        client.close();
    }
}
