package dev.quorate.cli.migrate.live;

import java.io.Closeable;
import java.time.Duration;
import org.apache.zookeeper.server.TxnLogEntry;
import org.jspecify.annotations.Nullable;

/** Keeps a copy of ZooKeeper's tree current in the background, with the transactions of ZooKeeper's leader. */
final class Replicator implements Closeable {
    private static final Duration IDLE_WAIT = Duration.ofMillis(100);

    private final SourceFollower follower;
    private final TreeCopy copy;
    private final Thread thread =
            Thread.ofPlatform().name("replicator").daemon().unstarted(this::replicate);

    private volatile boolean complete;
    private volatile @Nullable RuntimeException failure;

    Replicator(SourceFollower follower, TreeCopy copy) {
        this.follower = follower;
        this.copy = copy;
    }

    /** Takes over the sending. The copy must have sent its tree. */
    void start() {
        thread.start();
    }

    /** Returns after the seal, so that the destination is then free for the commit. */
    private void replicate() {
        try {
            while (true) {
                boolean isSent = copy.mirroredZxid() == copy.copiedZxid();
                TxnLogEntry entry = follower.poll(isSent ? IDLE_WAIT : Duration.ZERO);
                if (entry != null) {
                    copy.apply(entry);
                }
                if (copy.mirroredZxid() == follower.sealZxid()) {
                    copy.finish();
                    complete = true;
                    return;
                } else if (entry == null && !isSent) {
                    copy.flush();
                }
            }
        } catch (InterruptedException closed) {
            // The attempt has ended.
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /** Returns whether Quorate has everything up to the seal. */
    boolean isComplete() {
        return complete;
    }

    /** Fails if the copy has stopped. */
    void check() {
        RuntimeException cause = failure;
        if (cause != null) {
            throw cause;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
