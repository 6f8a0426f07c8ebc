package dev.quorate.cli.migrate.live;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.cli.migrate.Finding;
import dev.quorate.cli.migrate.TreeConversion;
import dev.quorate.cli.migrate.TreeFit;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.ZooKeeperTreeWriter;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.zookeeper.server.TxnLogEntry;
import org.jspecify.annotations.Nullable;

/**
 * Sends ZooKeeper's tree, and then the changes of its transactions, to Quorate in batches. One thread at a time may
 * send, and any thread may ask for the progress and the digest.
 */
final class TreeCopy {
    private static final int BATCH_BYTES = 512 << 10;
    /** About the encoded size of a change without its path, data and ACL. */
    private static final int CHANGE_BYTES = 80;

    private static final long ACL_ENTRY_BYTES = 12;

    private final ZooKeeperState state;
    private final TreeMirror mirror;
    private final Destination destination;
    private final Terminal terminal;
    private final MigrationOptions options;
    private final List<ImportChange> batch = new ArrayList<>();
    private long batchBytes;
    private ZooKeeperTreeWriter.@Nullable Summary converted;
    /** The last transaction whose changes are all sent or in the batch. */
    private long mirroredZxid;

    private volatile long copiedZxid;

    /** @param state must have just finished its replay, and be exact at the zxid */
    TreeCopy(ZooKeeperState state, long zxid, Destination destination, Terminal terminal, MigrationOptions options) {
        this.state = state;
        this.mirror = new TreeMirror(state);
        this.mirroredZxid = zxid;
        this.destination = destination;
        this.terminal = terminal;
        this.options = options;
    }

    /** Refuses a tree that would not work in Quorate. It changes neither side, and precedes all other steps. */
    void review() {
        List<MemberStatus> members = destination.statuses();
        TreeConversion.Result result = TreeConversion.summarize(state, mirroredZxid, members);
        converted = result.tree();
        long treeBytes = converted.sizeBytes();
        var findings = new ArrayList<>(result.findings());
        TreeFit.ofMembers(treeBytes, members)
                .ifPresentOrElse(
                        findings::add, () -> terminal.note(TreeFit.describe(treeBytes, TreeFit.limitBytes(members))));
        findings.forEach(finding -> terminal.note(finding.toString()));
        if (treeBytes > TreeFit.limitBytes(members).orElse(Long.MAX_VALUE)) {
            // No option waives this, because the members would refuse the copy half way.
            throw new CliException(ExitCode.CONFLICT, "Nothing was copied, because the tree does not fit the members");
        }
        if (!options.allowsProblems() && findings.stream().anyMatch(each -> each.kind() == Finding.Kind.PROBLEM)) {
            throw new CliException(
                    ExitCode.CONFLICT, "Nothing was copied. Correct the problems, or add --allow-problems");
        }
    }

    /** Closes Quorate to clients, sends the whole tree, and compares the result with a separate conversion. */
    void sendTree() throws InterruptedException {
        ZooKeeperTreeWriter.Summary expected = Objects.requireNonNull(converted);
        if (!destination.hasBegun() && !destination.begin()) {
            throw new Destination.SupersededException();
        }
        long total = (long) state.tree().getNodeCount() + state.sessions().size();
        try (Progress progress = terminal.progress("Copying", total, Progress.Unit.ITEMS)) {
            mirror.copyAll(change -> {
                add(change);
                progress.advance(1);
            });
        }
        long actual = flush().contentDigest();
        if (actual != expected.contentDigest()) {
            throw new CliException(
                    ExitCode.DAMAGED,
                    "The copy has the digest " + Units.hex(actual) + ", but ZooKeeper's tree has "
                            + Units.hex(expected.contentDigest()));
        }
        terminal.note("Copied and verified " + Units.count(expected.znodeCount(), "znode") + " and "
                + Units.count(expected.sessionCount(), "session"));
    }

    /** Adds the next transaction. It may stay in the batch until a flush. */
    void apply(TxnLogEntry entry) {
        mirror.apply(entry, this::add);
        mirroredZxid = entry.getHeader().getZxid();
    }

    /** Sends the last batch. */
    void finish() throws InterruptedException {
        mirror.copyQuotas(this::add);
        flush();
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

    MigrationStatus flush() throws InterruptedException {
        MigrationStatus status = destination.apply(batch, mirroredZxid);
        batch.clear();
        batchBytes = 0;
        copiedZxid = mirroredZxid;
        return status;
    }

    long mirroredZxid() {
        return mirroredZxid;
    }

    /** Returns the last transaction of ZooKeeper that Quorate has. */
    long copiedZxid() {
        return copiedZxid;
    }

    /** Fails if the tree differs from the digest in ZooKeeper's last transaction. */
    void requireRightDigest() {
        long zxid = mirror.wrongDigestZxid();
        if (zxid != 0 && !options.allowsWrongDigest() && !state.wasRepaired()) {
            throw new CliException(
                    ExitCode.DAMAGED,
                    "The copy does not match ZooKeeper's digest from transaction " + Zxid.text(zxid) + " on. If"
                            + " ZooKeeper's servers report a mismatch too, add --allow-wrong-digest");
        }
    }
}
