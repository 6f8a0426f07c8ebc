package dev.quorate.cli.migrate.live;

import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a live migration to copy ZooKeeper's tree to Quorate: it checks the data, copies and verifies it, and
 * keeps the copy current. An attempt follows one ZooKeeper leader in one epoch.
 */
final class Attempt implements AutoCloseable {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    private final SourceFollower follower;
    private final Destination destination;
    private final Terminal terminal;
    private final MigrationOptions options;
    private @Nullable Replicator replicator;
    private @Nullable TreeCopy copy;

    Attempt(LearnerLink link, Destination destination, Terminal terminal, MigrationOptions options) {
        this.follower = new SourceFollower(link);
        this.destination = destination;
        this.terminal = terminal;
        this.options = options;
    }

    /** Reads ZooKeeper's tree, and refuses one that would not work in Quorate. It changes neither side. */
    void review(Source source) throws IOException {
        ZooKeeperState state = follower.synchronize();
        String configuration = follower.configuration();
        if (configuration != null) {
            source.requireSameVoters(configuration);
        }
        if (state.lacksSystemZnode()) {
            terminal.note("Added /zookeeper, which ZooKeeper's tree lacks. ZooKeeper's digest no longer applies");
        }
        int orphans = state.finishReplay(follower.synchronizedZxid());
        if (orphans > 0) {
            terminal.note("Dropped " + Units.count(orphans, "ephemeral znode") + " without a session, as ZooKeeper's"
                    + " next leader would. ZooKeeper's digest no longer applies");
        }
        copy = new TreeCopy(state, follower.synchronizedZxid(), destination, terminal, options);
        copy.review();
    }

    /** Returns when the copy is verified and current. */
    void copy() throws IOException, InterruptedException {
        tree().sendTree();
        replicator = new Replicator(follower, tree());
        replicator.start();
        awaitReady(this::check);
        requireRightDigest();
        terminal.note(describeLag());
    }

    /** Waits until Quorate has what ZooKeeper has committed so far, and all its members could serve. */
    void awaitReady(Waits.Condition check) throws IOException, InterruptedException {
        // A copy that took long to catch up has fallen behind again meanwhile.
        Waits.until(() -> {
            long target = follower.lastQueuedZxid();
            if (Waits.until(Duration.ofSeconds(1), () -> check.holds() && tree().copiedZxid() >= target)) {
                return true;
            }
            while (!Waits.until(REPORT_INTERVAL, () -> check.holds() && tree().copiedZxid() >= target)) {
                terminal.note(describeLag());
            }
            return false;
        });
        destination.awaitReady(follower.epoch(), check);
    }

    String describeLag() {
        long copied = tree().copiedZxid();
        return "Quorate is " + Units.count(Math.max(0, follower.lastQueuedZxid() - copied), "transaction")
                + " behind ZooKeeper";
    }

    void requireRightDigest() {
        tree().requireRightDigest();
    }

    /** Returns true, or fails if the copy has stopped. */
    boolean check() throws IOException, InterruptedException {
        Waits.checkInterrupt();
        replicator().check();
        follower.check();
        return true;
    }

    boolean isComplete() {
        return replicator().isComplete();
    }

    SourceFollower follower() {
        return follower;
    }

    private TreeCopy tree() {
        return Objects.requireNonNull(copy);
    }

    private Replicator replicator() {
        return Objects.requireNonNull(replicator);
    }

    @Override
    public void close() {
        follower.close();
        if (replicator != null) {
            replicator.close();
        }
    }
}
