package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.backup.restore.RestorePlan.Overwrite;
import dev.quorate.cli.backup.restore.SequenceCounters.Behind;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.SignalNote;
import dev.quorate.cli.terminal.Units;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Copies a subtree into a live ensemble with ordinary client requests. It plans and rehearses the writes first, then
 * restores the data, and then the sequence counters. It deletes nothing, so it can be repeated after a failure. Each
 * znode is created with its final ACL, so that its data is never exposed.
 */
public final class SubtreeRestore {
    /** Bounds the requests in flight. Each counts as 1, plus 1 for each 16 KiB of data. */
    private static final int WINDOW = 256;

    private static final int BYTES_PER_PERMIT = 16 << 10;
    private static final int MAX_NAMED = 20;
    private static final String REPEAT = ". Repeat the restore to finish it";

    private final RestorePlan plan;
    private final ZooKeeper client;
    private final boolean overwrite;
    private final Feedback feedback;
    private final Semaphore window = new Semaphore(WINDOW);
    private final AtomicReference<@Nullable KeeperException> failure = new AtomicReference<>();
    private final AtomicLong created = new AtomicLong();
    private final AtomicLong overwritten = new AtomicLong();
    private final AtomicLong createdByOthers = new AtomicLong();

    /**
     * @param kept znodes that existed and were not changed
     * @param ephemeralsSkipped ephemeral znodes of the backup, which belong to their sessions
     */
    public record Result(long created, long overwritten, long kept, long ephemeralsSkipped) {}

    private SubtreeRestore(RestorePlan plan, ZooKeeper client, boolean overwrite, Feedback feedback) {
        this.plan = plan;
        this.client = client;
        this.overwrite = overwrite;
        this.feedback = feedback;
    }

    /**
     * Prepares a copy of the subtree at {@code from} to {@code to}. If the two are equal, missing ancestors are restored
     * too. It changes nothing, and fails for a refusal that can be foreseen.
     *
     * @param overwrite whether existing znodes get the backup's data and ACL
     */
    public static SubtreeRestore prepare(
            PastTree tree, ZooKeeper client, Denials live, String from, String to, boolean overwrite, Feedback feedback)
            throws InterruptedException {
        try (var progress = feedback.progress("Checking znodes", Progress.UNKNOWN, Progress.Unit.ITEMS)) {
            RestorePlan plan = RestorePlan.of(tree, client, from, to, overwrite, progress);
            rehearse(plan, client);
            if (!tree.tenants().isEmpty()) { // otherwise no admin port is asked
                TenantLimits.require(plan, live);
            }
            return new SubtreeRestore(plan, client, overwrite, feedback);
        } catch (KeeperException e) {
            CliException cause = ZooKeeperErrors.explain(e);
            throw new CliException(cause.exitCode(), "Nothing was restored. " + cause.getMessage(), e);
        }
    }

    /** Does the writes. A failure says how far they have come. */
    public Result run() throws InterruptedException {
        return run(SequenceCounters.MAX_STEPS);
    }

    Result run(long maxCounterSteps) throws InterruptedException {
        plan.counters.describeCost(maxCounterSteps).ifPresent(feedback::note);
        try (var note = new SignalNote(feedback, () -> "Stopped after at least " + tally() + REPEAT)) {
            writeData();
            advanceCounters(maxCounterSteps);
        }
        return new Result(created.get(), overwritten.get(), plan.kept + createdByOthers.get(), plan.ephemerals);
    }

    private static void rehearse(RestorePlan plan, ZooKeeper client) throws KeeperException, InterruptedException {
        try {
            Rehearsal.run(plan, client);
        } catch (KeeperException.NoAuthException denied) {
            if (plan.creations.stream()
                    .noneMatch(creation -> creation.znode().path().equals(denied.getPath()))) {
                throw denied;
            }
            throw new CliException(
                    ExitCode.DENIED,
                    "Nothing was restored. " + denied.getPath() + " would get its ACL from the backup, which denies"
                            + " creating its children: log in as a user that this ACL admits, or as the superuser");
        }
    }

    private String tally() {
        return created + " of " + Units.count(plan.creations.size(), "znode") + " were created"
                + (overwrite ? ", and " + overwritten + " of " + plan.overwrites.size() + " overwritten" : "");
    }

    /** A session's requests take effect in order, so a child need not wait for its parent's response. */
    private void writeData() throws InterruptedException {
        int total = plan.creations.size() + plan.overwrites.size();
        try (var progress = feedback.progress("Restoring znodes", total, Progress.Unit.ITEMS)) {
            for (Creation creation : plan.creations) {
                if (mayContinue()) {
                    create(creation.znode(), progress);
                }
            }
            window.acquire(WINDOW);
            for (Overwrite each : plan.overwrites) {
                if (mayContinue()) {
                    overwrite(each);
                    progress.advance(1);
                }
            }
        }
        KeeperException first = failure.get();
        if (first != null) {
            CliException cause = ZooKeeperErrors.explain(first);
            String bound = cause.exitCode() == ExitCode.UNREACHABLE ? "at least " : "";
            throw new CliException(
                    cause.exitCode(), "Stopped after " + bound + tally() + ". " + cause.getMessage() + REPEAT, first);
        } else if (created.get() + createdByOthers.get() + overwritten.get() < total) {
            throw new CliException(ExitCode.FAILED, "Stopped after " + tally() + REPEAT);
        } else if (overwrite && createdByOthers.get() > 0) {
            throw new CliException(
                    ExitCode.CONFLICT, "Stopped after " + tally() + ". Another client has created the others" + REPEAT);
        }
    }

    private boolean mayContinue() {
        return failure.get() == null && !feedback.isStopRequested();
    }

    private void create(PlacedZnode znode, Progress progress) throws InterruptedException {
        int permits = Math.min(WINDOW, 1 + znode.dataBytes() / BYTES_PER_PERMIT);
        window.acquire(permits);
        client.create(
                znode.path(),
                znode.data(),
                znode.acl(),
                znode.mode(),
                (code, path, context, name, stat) -> {
                    switch (Code.get(code)) {
                        case OK -> created.incrementAndGet();
                        case NODEEXISTS -> createdByOthers.incrementAndGet();
                        default -> failure.compareAndSet(null, KeeperException.create(Code.get(code), path));
                    }
                    progress.advance(1);
                    window.release(permits);
                },
                null,
                znode.ttlMs());
    }

    /** The ACL comes last, because it may take the permission to write away. */
    private void overwrite(Overwrite each) throws InterruptedException {
        PlacedZnode znode = each.znode();
        try {
            if (each.data()) {
                client.setData(znode.path(), znode.data(), -1);
            }
            if (each.acl()) {
                client.setACL(znode.path(), znode.acl(), -1);
            }
            overwritten.incrementAndGet();
        } catch (KeeperException e) {
            failure.compareAndSet(null, e);
        }
    }

    private void advanceCounters(long budget) throws InterruptedException {
        String start = "The data is restored: " + tally()
                + ". But sequential znodes may get numbers again that were used before. ";
        List<Behind> behind;
        try (var progress = feedback.progress(
                "Advancing sequence counters", plan.counters.estimateSteps(budget), Progress.Unit.ITEMS)) {
            behind = plan.counters.advance(client, budget, progress, feedback::isStopRequested);
        } catch (KeeperException e) {
            CliException cause = ZooKeeperErrors.explain(e);
            throw new CliException(cause.exitCode(), start + cause.getMessage() + REPEAT, e);
        }
        if (behind.isEmpty()) {
            return;
        }
        KeeperException refusal = behind.stream()
                .map(Behind::refusal)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        int unnamed = behind.size() - MAX_NAMED;
        throw new CliException(
                refusal == null
                        ? ExitCode.FAILED
                        : ZooKeeperErrors.explain(refusal).exitCode(),
                start + "The counter of "
                        + behind.stream()
                                .limit(MAX_NAMED)
                                .map(Behind::toString)
                                .collect(Collectors.joining(", that of "))
                        + (unnamed > 0 ? ", and " + unnamed + " more are behind" : "")
                        + (refusal instanceof KeeperException.NoAuthException
                                ? ". Repeat the restore as a user that may create children there, or as the superuser"
                                : ". Repeat the restore to advance them, by up to " + Units.count(budget, "step")
                                        + " each time"),
                refusal);
    }
}
