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
import dev.quorate.ensemble.offline.OfflineTree;
import java.util.ArrayList;
import java.util.BitSet;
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
    private List<Overwrite> overwrites;
    private final Feedback feedback;
    private final AtomicLong created = new AtomicLong();
    private final AtomicLong overwritten = new AtomicLong();
    private final AtomicLong createdByOthers = new AtomicLong();
    private final BatchedWrites writes;

    /** No multi can set an ACL. */
    private final Pipeline acls = new Pipeline();

    /** By the id of the earlier znode, and only with {@link Existing#OVERWRITE_IF_UNCHANGED}. */
    private final BitSet written = new BitSet();

    private final BitSet skipped = new BitSet();

    private @Nullable KeeperException failure;

    /** What happens to a znode that exists, with other data or another ACL. */
    enum Existing {
        KEEP,
        OVERWRITE,
        /** The restore skips a znode that a client has written since the plan was made. */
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
            OfflineTree tree,
            ZooKeeper client,
            Denials live,
            String from,
            String to,
            boolean overwrite,
            Feedback feedback)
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
            restore.overwrites = restore.unchanged(restore.overwrites);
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
        CliException cause = ZooKeeperErrors.explain(e);
        return new CliException(cause.exitCode(), "Nothing was restored. " + cause.getMessage(), e);
    }

    /** Returns whether a write has failed because another client has changed the znode, or its parent. */
    static boolean isConflict(int code) {
        return code == Code.BADVERSION.intValue()
                || code == Code.NONODE.intValue()
                || code == Code.NODEEXISTS.intValue()
                || code == Code.NOCHILDRENFOREPHEMERALS.intValue();
    }

    private boolean skipsChanged() {
        return existing == Existing.OVERWRITE_IF_UNCHANGED;
    }

    boolean hasWritten(PlacedZnode znode) {
        return written.get(znode.znode().id());
    }

    boolean hasSkipped(PlacedZnode znode) {
        return skipped.get(znode.znode().id());
    }

    /** The writes name the compared versions too. But the versions of a znode that was created again start over. */
    private List<Overwrite> unchanged(List<Overwrite> some) throws KeeperException, InterruptedException {
        if (!skipsChanged()) {
            return some;
        }
        var unchanged = new ArrayList<Overwrite>(some.size());
        var reads = new BatchedReads(client);
        for (Overwrite each : some) {
            String path = each.znode().path();
            reads.add(Kind.STAT, path, 0, result -> {
                if (!Pipeline.isGone(result.code()) && !Pipeline.isDenied(result.code())) {
                    Pipeline.check(result.code(), path);
                }
                Stat now = result.code() == Code.OK.intValue() ? result.stat() : null;
                if (now == null
                        || now.getCzxid() != each.live().getCzxid()
                        || (each.data() && now.getVersion() != each.live().getVersion())
                        || (each.acl() && now.getAversion() != each.live().getAversion())) {
                    skipped.set(each.znode().znode().id());
                } else {
                    unchanged.add(each);
                }
            });
        }
        reads.finish();
        return unchanged;
    }

    private int expected(int version) {
        return skipsChanged() ? version : -1;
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
            Rehearsal.run(plan.creations, overwrites, client, skipsChanged());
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
                + (existing == Existing.KEEP || (skipsChanged() && overwrites.isEmpty())
                        ? ""
                        : ", and " + overwritten + " of " + overwrites.size() + " overwritten");
    }

    /** A session's requests take effect in order, so a child need not wait for its parent's response. */
    private void writeData() throws InterruptedException {
        int total = plan.creations.size() + overwrites.size();
        int skippedBefore = skipped.cardinality();
        try (var progress = feedback.progress("Restoring znodes", total, Progress.Unit.ITEMS)) {
            for (Creation creation : plan.creations) {
                if (mayContinue()) {
                    add(new Create(creation.znode(), progress), true);
                }
            }
            writes.finish(); // a new ACL may deny the creates
            for (int i = 0; i < overwrites.size() && mayContinue(); i += OVERWRITES_PER_CHECK) {
                for (Overwrite each : unchangedFrom(i)) {
                    if (!mayContinue()) {
                        break;
                    } else if (each.data()) {
                        add(new SetData(each, progress), each.grows());
                    } else {
                        finishOverwrite(each, progress);
                    }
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
        } else if (created.get() + createdByOthers.get() + overwritten.get() + skipped.cardinality() - skippedBefore
                < total) {
            throw new CliException(ExitCode.FAILED, "Stopped after " + tally() + REPEAT);
        } else if (existing == Existing.OVERWRITE && createdByOthers.get() > 0) {
            throw new CliException(
                    ExitCode.CONFLICT, "Stopped after " + tally() + ". Another client has created the others" + REPEAT);
        }
    }

    /** It records a failure instead of throwing it, so that the writes in flight are still counted, and get their ACLs. */
    private List<Overwrite> unchangedFrom(int index) throws InterruptedException {
        try {
            return unchanged(overwrites.subList(index, Math.min(overwrites.size(), index + OVERWRITES_PER_CHECK)));
        } catch (KeeperException e) {
            fail(e);
            return List.of();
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

    private boolean succeeded(int code, PlacedZnode znode) {
        if (skipsChanged() && isConflict(code)) {
            skipped.set(znode.znode().id());
        } else if (code != Code.OK.intValue()) {
            fail(KeeperException.create(Code.get(code), znode.path()));
        }
        return code == Code.OK.intValue();
    }

    private void fail(KeeperException cause) {
        if (failure == null) {
            failure = cause;
            writes.stop();
        }
    }

    private void onWritten(PlacedZnode znode, AtomicLong count) {
        count.incrementAndGet();
        if (skipsChanged()) {
            written.set(znode.znode().id());
        }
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
            if (code == Code.NODEEXISTS.intValue() && !skipsChanged()) {
                createdByOthers.incrementAndGet();
            } else if (succeeded(code, znode)) {
                onWritten(znode, created);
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
            if (succeeded(code, overwrite.znode())) {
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
            onWritten(each.znode(), overwritten);
            return;
        }
        acls.send(done -> client.setACL(
                each.znode().path(),
                each.znode().acl(),
                expected(each.live().getAversion()),
                (code, path, context, stat) -> done.accept(() -> {
                    if (succeeded(code, each.znode())) {
                        onWritten(each.znode(), overwritten);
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
