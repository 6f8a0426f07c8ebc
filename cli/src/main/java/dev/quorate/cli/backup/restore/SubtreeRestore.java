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
import dev.quorate.cli.znode.BatchedWrites;
import dev.quorate.cli.znode.Pipeline;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Copies a subtree into a live ensemble with ordinary client requests. It plans and rehearses the writes first, then
 * restores the data, and then the sequence counters. It deletes nothing, so it can be repeated after a failure. Each
 * znode is created with its final ACL, so that its data is never exposed.
 */
public final class SubtreeRestore {
    private static final int MAX_NAMED = 20;
    private static final String REPEAT = ". Repeat the restore to finish it";

    private final RestorePlan plan;
    private final ZooKeeper client;
    private final boolean overwrite;
    private final Feedback feedback;
    private final AtomicLong created = new AtomicLong();
    private final AtomicLong overwritten = new AtomicLong();
    private final AtomicLong createdByOthers = new AtomicLong();
    private final BatchedWrites writes;

    /** No multi can set an ACL. */
    private final Pipeline acls = new Pipeline();

    private @Nullable KeeperException failure;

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
        this.writes = BatchedWrites.of(client);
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
                    add(new Create(creation.znode(), progress), true);
                }
            }
            writes.finish(); // a new ACL may deny the creates
            for (Overwrite each : plan.overwrites) {
                if (!mayContinue()) {
                    break;
                } else if (each.data()) {
                    add(new SetData(each, progress), each.grows());
                } else {
                    finishOverwrite(each, progress);
                }
            }
            writes.finish();
            acls.finish();
        } catch (KeeperException unanswered) {
            failure = unanswered;
        }
        KeeperException first = failure;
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
        return failure == null && !feedback.isStopRequested();
    }

    private void add(BatchedWrites.Write write, boolean grows) throws KeeperException, InterruptedException {
        if (grows && plan.mayHaveQuota) {
            writes.addAlone(write);
        } else {
            writes.add(write);
        }
    }

    private boolean succeeded(int code, String path) {
        if (code != Code.OK.intValue() && failure == null) {
            failure = KeeperException.create(Code.get(code), path);
            writes.stop();
        }
        return code == Code.OK.intValue();
    }

    /** The write of a znode's data. */
    private abstract class DataWrite implements BatchedWrites.Write {
        final String path;
        final byte @Nullable [] data;
        final Progress progress;
        private final int bytes;

        DataWrite(PlacedZnode znode, Progress progress) {
            this.path = znode.path();
            this.data = znode.data();
            this.progress = progress;
            this.bytes = znode.requestBytes(client, path) + znode.dataBytes();
        }

        @Override
        public final int bytes() {
            return bytes;
        }
    }

    private final class Create extends DataWrite {
        private final PlacedZnode znode;
        private final List<Op> ops;

        Create(PlacedZnode znode, Progress progress) {
            super(znode, progress);
            this.znode = znode;
            this.ops = List.of(Op.create(path, data, znode.acl(), znode.mode(), znode.ttlMs()));
        }

        @Override
        public List<Op> ops() {
            return ops;
        }

        @Override
        public void sendAlone(IntConsumer done) {
            client.create(
                    path,
                    data,
                    znode.acl(),
                    znode.mode(),
                    (code, same, context, name, stat) -> done.accept(code),
                    null,
                    znode.ttlMs());
        }

        @Override
        public void onResult(int code) {
            if (code == Code.NODEEXISTS.intValue()) {
                createdByOthers.incrementAndGet();
            } else if (succeeded(code, path)) {
                created.incrementAndGet();
            }
            progress.advance(1);
        }
    }

    private final class SetData extends DataWrite {
        private final Overwrite overwrite;

        SetData(Overwrite overwrite, Progress progress) {
            super(overwrite.znode(), progress);
            this.overwrite = overwrite;
        }

        @Override
        public List<Op> ops() {
            return List.of(Op.setData(path, data, -1));
        }

        @Override
        public void sendAlone(IntConsumer done) {
            client.setData(path, data, -1, (code, same, context, stat) -> done.accept(code), null);
        }

        @Override
        public void onResult(int code) throws KeeperException, InterruptedException {
            if (succeeded(code, path)) {
                finishOverwrite(overwrite, progress);
            }
        }
    }

    /**
     * The ACL follows the data, because it may take the permission to write away. It does so at once, and also after a stop,
     * because the live ACL may expose that data.
     */
    private void finishOverwrite(Overwrite each, Progress progress) throws KeeperException, InterruptedException {
        progress.advance(1);
        if (!each.acl()) {
            overwritten.incrementAndGet();
            return;
        }
        acls.send(done -> client.setACL(
                each.znode().path(),
                each.znode().acl(),
                -1,
                (code, path, context, stat) -> done.accept(() -> {
                    if (succeeded(code, path)) {
                        overwritten.incrementAndGet();
                    }
                }),
                null));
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
