package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.backup.restore.RestorePlan.Overwrite;
import dev.quorate.cli.backup.restore.SequenceCounters.Behind;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.SignalNote;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.BatchedReads;
import dev.quorate.cli.znode.BatchedWrites;
import dev.quorate.cli.znode.Pipeline;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Copies a subtree into a live ensemble with ordinary client requests. It plans and rehearses the writes first, then
 * restores the data, and then the sequence counters. It deletes nothing, so it can be repeated after a failure. Each
 * znode is created with its final ACL, so that its data is never exposed.
 */
public final class SubtreeRestore {
    private static final int MAX_NAMED = 20;
    private static final String REPEAT = ". Repeat the restore to finish it";

    /** The live znodes are read again before this many of them are overwritten. */
    private static final int OVERWRITES_PER_CHECK = 2000;

    private final RestorePlan plan;
    private final ZooKeeper client;
    private final Existing existing;
    private final List<Overwrite> overwrites;
    private final Feedback feedback;
    private final AtomicLong created = new AtomicLong();
    private final AtomicLong overwritten = new AtomicLong();
    private final AtomicLong createdByOthers = new AtomicLong();
    private final BatchedWrites writes;

    /** No multi can set an ACL. */
    private final Pipeline acls = new Pipeline();

    private @Nullable KeeperException failure;

    /** What happens to a znode that exists, with other data or another ACL. */
    enum Existing {
        KEEP,
        OVERWRITE,
        /** The restore stops at a znode that a client has written since the plan was made. */
        OVERWRITE_IF_UNCHANGED
    }

    /**
     * @param kept znodes that existed and were not changed
     * @param ephemeralsSkipped ephemeral znodes of the backup, which belong to their sessions
     * @param countersSkipped the parents whose sequence counters stay behind, because no child was sequential
     */
    public record Result(
            long created, long overwritten, long kept, long ephemeralsSkipped, List<String> countersSkipped) {
        public Optional<String> describeCountersSkipped() {
            return SequenceCounters.describeSkipped(countersSkipped);
        }
    }

    private SubtreeRestore(RestorePlan plan, ZooKeeper client, Existing existing, Feedback feedback) {
        this.plan = plan;
        this.client = client;
        this.existing = existing;
        this.overwrites = existing == Existing.KEEP ? List.of() : plan.overwrites;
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
            RestorePlan plan = RestorePlanner.plan(tree, client, from, to, overwrite, progress);
            Existing existing = overwrite ? Existing.OVERWRITE : Existing.KEEP;
            return prepare(plan, client, tree.tenants().isEmpty() ? null : live, existing, feedback);
        } catch (KeeperException e) {
            throw nothingRestored(e);
        }
    }

    /** @param tenants null if their limits need no check, so that no admin port is asked */
    static SubtreeRestore prepare(
            RestorePlan plan, ZooKeeper client, @Nullable Denials tenants, Existing existing, Feedback feedback)
            throws InterruptedException {
        var restore = new SubtreeRestore(plan, client, existing, feedback);
        try {
            if (plan.confined != null || (existing != Existing.KEEP && !plan.unreadable.isEmpty())) {
                throw KeeperException.create(
                        Code.NOAUTH, Objects.requireNonNullElseGet(plan.confined, plan.unreadable::getFirst));
            }
            restore.requireUnchanged(restore.overwrites);
            restore.rehearse();
        } catch (KeeperException e) {
            throw nothingRestored(e);
        }
        if (tenants != null) {
            TenantLimits.require(plan, tenants);
        }
        return restore;
    }

    private static CliException nothingRestored(KeeperException e) {
        CliException cause = explain(e);
        return new CliException(cause.exitCode(), "Nothing was restored. " + cause.getMessage(), e);
    }

    /** Only {@link Existing#OVERWRITE_IF_UNCHANGED} names versions. */
    private static CliException explain(KeeperException e) {
        return e.code() == Code.BADVERSION
                ? new CliException(ExitCode.CONFLICT, "A client has changed " + e.getPath() + " since the preview", e)
                : ZooKeeperErrors.explain(e);
    }

    /** The writes name the compared versions too. But the versions of a znode that was created again start over. */
    private void requireUnchanged(List<Overwrite> some) throws KeeperException, InterruptedException {
        if (existing != Existing.OVERWRITE_IF_UNCHANGED) {
            return;
        }
        var reads = new BatchedReads(client);
        for (Overwrite each : some) {
            String path = each.znode().path();
            reads.add(Kind.STAT, path, 0, result -> {
                Pipeline.check(result.code(), path);
                Stat now = Objects.requireNonNull(result.stat());
                if (now.getCzxid() != each.live().getCzxid()
                        || (each.data() && now.getVersion() != each.live().getVersion())
                        || (each.acl() && now.getAversion() != each.live().getAversion())) {
                    throw new KeeperException.BadVersionException(path);
                }
            });
        }
        reads.finish();
    }

    private int expected(int version) {
        return existing == Existing.OVERWRITE_IF_UNCHANGED ? version : -1;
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
        long kept = plan.kept + createdByOthers.get() + plan.overwrites.size() - overwrites.size();
        return new Result(created.get(), overwritten.get(), kept, plan.ephemerals, plan.counters.skipped());
    }

    private void rehearse() throws KeeperException, InterruptedException {
        try {
            Rehearsal.run(plan.creations, overwrites, client);
        } catch (KeeperException.NoAuthException denied) {
            if (plan.creations.stream()
                    .noneMatch(creation -> creation.znode().path().equals(denied.getPath()))) {
                throw denied;
            }
            throw new CliException(
                    ExitCode.DENIED,
                    "Nothing was restored. " + denied.getPath() + " would get its earlier ACL, which denies"
                            + " creating its children: log in as a user that this ACL admits, or as the superuser");
        }
    }

    private String tally() {
        if (plan.creations.isEmpty() && !overwrites.isEmpty()) {
            return overwritten + " of " + Units.count(overwrites.size(), "znode") + " were overwritten";
        }
        return created + " of " + Units.count(plan.creations.size(), "znode") + " were created"
                + (existing == Existing.KEEP
                        ? ""
                        : ", and " + overwritten + " of " + overwrites.size() + " overwritten");
    }

    /** A session's requests take effect in order, so a child need not wait for its parent's response. */
    private void writeData() throws InterruptedException {
        int total = plan.creations.size() + overwrites.size();
        try (var progress = feedback.progress("Restoring znodes", total, Progress.Unit.ITEMS)) {
            for (Creation creation : plan.creations) {
                if (mayContinue()) {
                    add(new Create(creation.znode(), progress), true);
                }
            }
            writes.finish(); // a new ACL may deny the creates
            for (int i = 0; i < overwrites.size() && mayContinue(); i++) {
                Overwrite each = overwrites.get(i);
                if (i % OVERWRITES_PER_CHECK == 0 && !areUnchangedFrom(i)) {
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
            CliException cause = explain(first);
            String bound = cause.exitCode() == ExitCode.UNREACHABLE ? "at least " : "";
            String advice = first.code() == Code.BADVERSION ? ", and that change stays" : REPEAT;
            throw new CliException(
                    cause.exitCode(), "Stopped after " + bound + tally() + ". " + cause.getMessage() + advice, first);
        } else if (created.get() + createdByOthers.get() + overwritten.get() < total) {
            throw new CliException(ExitCode.FAILED, "Stopped after " + tally() + REPEAT);
        } else if (existing != Existing.KEEP && createdByOthers.get() > 0) {
            throw new CliException(
                    ExitCode.CONFLICT, "Stopped after " + tally() + ". Another client has created the others" + REPEAT);
        }
    }

    /** It records a failure instead of throwing it, so that the writes in flight are still counted, and get their ACLs. */
    private boolean areUnchangedFrom(int index) throws InterruptedException {
        try {
            requireUnchanged(overwrites.subList(index, Math.min(overwrites.size(), index + OVERWRITES_PER_CHECK)));
            return true;
        } catch (KeeperException e) {
            return succeeded(e.code().intValue(), e.getPath());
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
        private final int version;

        SetData(Overwrite overwrite, Progress progress) {
            super(overwrite.znode(), progress);
            this.version = expected(overwrite.live().getVersion());
            this.overwrite = overwrite;
        }

        @Override
        public List<Op> ops() {
            return List.of(Op.setData(path, data, version));
        }

        @Override
        public void sendAlone(IntConsumer done) {
            client.setData(path, data, version, (code, same, context, stat) -> done.accept(code), null);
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
                expected(each.live().getAversion()),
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
        try (var progress =
                feedback.progress("Advancing sequence counters", plan.counters.steps(budget), Progress.Unit.ITEMS)) {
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
