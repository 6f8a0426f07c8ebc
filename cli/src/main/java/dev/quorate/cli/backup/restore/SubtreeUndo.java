package dev.quorate.cli.backup.restore;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.cli.backup.history.EnsembleHistory;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.connect.MultiReadClient.Result;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.BatchedReads;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Compares a subtree's earlier state, from the members' log, with the live tree, and brings that state back. */
public final class SubtreeUndo {
    static final String CONFIG = "/zookeeper/config";

    private static final int MAX_LISTED = 200;
    private static final int MAX_LISTED_DATA_BYTES = 16 << 10;
    private static final long MAX_COPY_BYTES = 64 << 20;

    private final PastTree past;
    private final ZooKeeper client;
    private final Feedback feedback;
    private final String top;
    private final BatchedReads reads;
    private final ContentComparison contents;

    /** The first differences, by their place in the walk. */
    private final TreeMap<Long, Found> first = new TreeMap<>();

    private final List<Difference> listed = new ArrayList<>();
    private final Set<String> unreadablePaths = new HashSet<>();
    private long visited;
    private long missing;
    private long changed;
    private long unchanged;
    private long ephemerals;
    private long missingHash;
    private long changedHash;

    /** A subtree as it was after one transaction. */
    public static final class Past {
        private final PastTree tree;
        private final String top;
        private final long zxid;
        private final boolean mayBeKept;

        private Past(OfflineTree whole, String top, long zxid) {
            SubtreeCopy copy = SubtreeCopy.of(PastTree.of(whole), top, MAX_COPY_BYTES);
            this.tree = copy == null ? PastTree.of(whole) : copy;
            this.top = top;
            this.zxid = zxid;
            this.mayBeKept = copy != null && whole.lastZxid() == zxid;
        }

        /** Returns whether it holds little memory, and a later replay would give the same. */
        public boolean mayBeKept() {
            return mayBeKept;
        }
    }

    /** The start of a znode's data, which has {@code size} bytes in all. */
    public record Data(byte[] start, int size) {
        static @Nullable Data of(byte @Nullable [] data) {
            return data == null
                    ? null
                    : new Data(Arrays.copyOf(data, Math.min(data.length, MAX_LISTED_DATA_BYTES)), data.length);
        }
    }

    /** A znode that is missing now, or has other data or another ACL. */
    public record Difference(
            String path,
            boolean missing,
            boolean otherAcl,
            @Nullable Data past,
            @Nullable Data present) {}

    /**
     * The numbers of the earlier subtree's znodes, by their state now.
     *
     * @param ephemerals belonged to a session then, or do now, and are left alone
     * @param unreadable are not compared, because the session may not read them; they may be missing
     */
    public record Counts(long missing, long changed, long unchanged, long ephemerals, long unreadable) {}

    /** @param live null if it is missing */
    private record Found(PlacedZnode then, @Nullable Stat live, boolean otherAcl) {}

    private SubtreeUndo(PastTree past, ZooKeeper client, Feedback feedback, String top) {
        this.past = past;
        this.client = client;
        this.feedback = feedback;
        this.top = top;
        this.reads = new BatchedReads(client);
        this.contents = new ContentComparison(client);
    }

    /** Reads the subtree as it was after the transaction {@code zxid}. */
    public static Past replay(Admin admin, Feedback feedback, String top, long zxid) {
        if ((top + "/").startsWith(RestorePlan.SYSTEM_PATH + "/")) {
            throw CliException.usage(top + " belongs to the ensemble itself, and cannot be restored");
        }
        OfflineTree past = EnsembleHistory.replay(
                admin, new HistoryRequest(zxid, null, null), feedback, HistoryReplay.Listener.NONE);
        if (past.find(top) == null) {
            throw new CliException(ExitCode.NOT_FOUND, top + " did not exist at zxid " + Units.hex(zxid));
        }
        return new Past(past, top, zxid);
    }

    /** Compares the earlier subtree with the live one. It changes nothing. */
    public static SubtreeUndo compare(Past past, ZooKeeper client, Feedback feedback)
            throws KeeperException, InterruptedException {
        var undo = new SubtreeUndo(past.tree, client, feedback, past.top);
        client.sync("/");
        undo.requireSameEnsemble(past.zxid);
        try (var progress = feedback.progress("Comparing znodes", Progress.UNKNOWN, Progress.Unit.ITEMS)) {
            undo.compareSubtree(new PlacedZnode(past.top, Objects.requireNonNull(past.tree.find(past.top))), progress);
            undo.reads.finish();
            undo.contents.finish();
            undo.listFirst();
        }
        return undo;
    }

    /** The client port and the admin ports are given separately. One ensemble's past must not go into another. */
    private void requireSameEnsemble(long zxid) throws KeeperException, InterruptedException {
        ZnodeState then = Objects.requireNonNull(past.find(CONFIG)).state();
        Stat now = client.exists(CONFIG, false);
        boolean same = now != null
                && (now.getMzxid() > zxid || (now.getMzxid() == then.mzxid() && now.getMtime() == then.mtimeMs()));
        if (!same) {
            throw CliException.usage("--server and --endpoints belong to different ensembles");
        }
    }

    private void compareSubtree(PlacedZnode znode, Progress progress) throws KeeperException, InterruptedException {
        String path = znode.path();
        if (path.equals(RestorePlan.SYSTEM_PATH)) {
            return;
        }
        progress.advance(1);
        if (znode.state().ephemeralOwner() != 0) {
            ephemerals++;
            return;
        }
        long place = visited++;
        reads.add(Kind.STAT, path, 0, result -> onStat(place, znode, path, result));
        for (var children = past.children(znode.znode()); children.hasNext(); ) {
            compareSubtree(znode.child(children.next()), progress);
        }
    }

    private void onStat(long place, PlacedZnode znode, String path, Result result)
            throws KeeperException, InterruptedException {
        if (Pipeline.isGone(result.code())) {
            missing++;
            missingHash = 31 * missingHash + path.hashCode();
            note(place, new Found(znode, null, false));
            return;
        } else if (Pipeline.isDenied(result.code())) {
            unreadablePaths.add(path);
            return;
        }
        Pipeline.check(result.code(), path);
        Stat live = Objects.requireNonNull(result.stat());
        if (live.getEphemeralOwner() != 0) {
            ephemerals++;
            return;
        }
        contents.add(znode, path, live, outcome -> {
            switch (outcome) {
                case EQUAL -> unchanged++;
                case UNREADABLE -> unreadablePaths.add(path);
                default -> {
                    changed++;
                    // A sum, because the outcomes arrive in any order.
                    changedHash += Hash.mix(Hash.mix(place, live.getMzxid()), live.getAversion());
                    note(place, new Found(znode, live, outcome.hasOtherAcl()));
                }
            }
        });
    }

    private void note(long place, Found found) {
        first.put(place, found);
        if (first.size() > MAX_LISTED) {
            first.pollLastEntry();
        }
    }

    /** Reads the live data of the first differences. */
    private void listFirst() throws KeeperException, InterruptedException {
        var present = new HashMap<String, @Nullable Data>();
        for (Found found : first.values()) {
            Stat live = found.live();
            String path = found.then().path();
            if (live != null) {
                reads.add(Kind.DATA, path, live.getDataLength(), result -> {
                    if (!Pipeline.isGone(result.code()) && !Pipeline.isDenied(result.code())) {
                        Pipeline.check(result.code(), path);
                        present.put(path, Data.of(result.data()));
                    }
                });
            }
        }
        reads.finish();
        for (Found found : first.values()) {
            String path = found.then().path();
            listed.add(new Difference(
                    path,
                    found.live() == null,
                    found.otherAcl(),
                    Data.of(found.then().data()),
                    present.get(path)));
        }
    }

    public Counts counts() {
        return new Counts(missing, changed, unchanged, ephemerals, unreadablePaths.size());
    }

    /** Returns the tops of the subtrees that could not be compared. */
    public List<String> denied() {
        return unreadablePaths.stream()
                .filter(path -> path.equals(top) || !unreadablePaths.contains(ZnodePath.parent(path)))
                .toList();
    }

    /** Returns a value that changes when a client writes one of the znodes that differ, or deletes another. */
    public String fingerprint() {
        return Units.hex(missingHash) + "/" + Units.hex(changedHash);
    }

    /** Returns the first of the missing and changed znodes. */
    public List<Difference> differences() {
        return listed;
    }

    /**
     * Creates the missing znodes. It deletes nothing, so znodes that were created since stay.
     *
     * @param previewed the {@link #fingerprint} of the comparison that the user has confirmed
     */
    public SubtreeRestore.Result apply(boolean overwrite, String previewed, Denials live)
            throws KeeperException, InterruptedException {
        String exposure = TenantExposure.ofCopy(past, top, top, live).orElse(null);
        if (exposure != null) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was restored. The tenant is gone, so " + exposure + ". Create the tenant again first");
        }
        if (overwrite ? !previewed.equals(fingerprint()) : !previewed.startsWith(Units.hex(missingHash) + "/")) {
            throw new CliException(
                    ExitCode.CONFLICT, "Nothing was restored, because a client has written there since the preview");
        }
        return SubtreeRestore.prepare(past, client, live, top, top, overwrite, feedback)
                .run();
    }
}
