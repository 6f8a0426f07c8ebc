package dev.quorate.cli.migrate.live;

import dev.quorate.admin.MigrationStatus;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.TxnLogEntry;
import org.jspecify.annotations.Nullable;

/** Copies ZooKeeper's tree to Quorate, verifies the copy, and then keeps it current in the background. */
final class Replicator implements Closeable {
    private static final int BATCH_BYTES = 512 << 10;
    /** About the encoded size of a change without its path, data and ACL. */
    private static final int CHANGE_BYTES = 80;

    private static final long ACL_ENTRY_BYTES = 12;
    private static final Duration IDLE_WAIT = Duration.ofMillis(100);

    private final SourceFollower follower;
    private final Destination destination;
    private final TreeMirror mirror;
    private final Thread thread =
            Thread.ofPlatform().name("replicator").daemon().unstarted(this::replicate);
    private final List<ImportChange> batch = new ArrayList<>();
    private long batchBytes;
    /** The last transaction whose changes are all sent or in the batch. */
    private long mirroredZxid;

    private volatile long copiedZxid;
    private volatile boolean complete;
    private volatile @Nullable RuntimeException failure;

    Replicator(SourceFollower follower, ZooKeeperState state, Destination destination) {
        this.follower = follower;
        this.destination = destination;
        mirror = new TreeMirror(state);
        mirroredZxid = follower.synchronizedZxid();
    }

    /** @param expected the digest of ZooKeeper's state after an independent conversion */
    void copy(long expected, Progress progress) throws InterruptedException {
        mirror.copyAll(change -> {
            add(change);
            progress.advance(1);
        });
        long actual = flush().contentDigest();
        if (actual != expected) {
            throw new CliException(
                    ExitCode.DAMAGED,
                    "The copy has the digest " + Units.hex(actual) + ", but ZooKeeper's tree has "
                            + Units.hex(expected));
        }
        thread.start();
    }

    /** Returns after the seal, so that the destination is then free for the commit. */
    private void replicate() {
        try {
            while (true) {
                TxnLogEntry entry = follower.poll(mirroredZxid == copiedZxid ? IDLE_WAIT : Duration.ZERO);
                if (entry != null) {
                    mirror.apply(entry, this::add);
                    mirroredZxid = entry.getHeader().getZxid();
                }
                if (mirroredZxid == follower.sealZxid()) {
                    mirror.copyQuotas(this::add);
                    flush();
                    complete = true;
                    return;
                } else if (entry == null && mirroredZxid != copiedZxid) {
                    flush();
                }
            }
        } catch (InterruptedException closed) {
            // The attempt has ended.
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private void add(ImportChange change) {
        long bytes = sizeOf(change);
        if (!batch.isEmpty() && batchBytes + bytes > BATCH_BYTES) {
            try {
                flush();
            } catch (InterruptedException e) {
                throw new CliException(ExitCode.FAILED, "Interrupted", e);
            }
        }
        batch.add(change);
        batchBytes += bytes;
    }

    private static long sizeOf(ImportChange change) {
        return CHANGE_BYTES
                + switch (change) {
                    case ImportChange.PutZnode put -> {
                        ZnodeState znode = put.state();
                        long bytes = (long) put.path().length()
                                + (znode.data() == null ? 0 : znode.data().length());
                        for (Acl entry : znode.acl()) {
                            bytes += ACL_ENTRY_BYTES + entry.identity().id().length();
                        }
                        yield bytes;
                    }
                    case ImportChange.PutChildCounters counters ->
                        counters.path().length();
                    case ImportChange.RemoveZnode remove -> remove.path().length();
                    default -> 0;
                };
    }

    private MigrationStatus flush() throws InterruptedException {
        MigrationStatus status = destination.apply(batch, mirroredZxid);
        batch.clear();
        batchBytes = 0;
        copiedZxid = mirroredZxid;
        return status;
    }

    /** Returns the last transaction of ZooKeeper that Quorate has. */
    long copiedZxid() {
        return copiedZxid;
    }

    /** Returns whether Quorate has everything up to the seal. */
    boolean isComplete() {
        return complete;
    }

    /** Returns the zxid since which the copy has differed from the digests of ZooKeeper's leader, or 0. */
    long wrongDigestZxid() {
        return mirror.wrongDigestZxid();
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
