package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.WatchSink;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.ConfigurationAt;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds this member's data tree: loads it from disk or from the leader's snapshot, and applies transactions to it. */
public final class Replica {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** The number of znodes to link into a staged tree in one call, chosen to keep the loop responsive. */
    public static final int ZNODES_PER_SLICE = 50_000;

    private final WatchSink events;
    private final FeatureLevels levels;
    private final DigestLog digests = new DigestLog();
    private DataTree tree;
    private SnapshotCodec.@Nullable Reader loading;
    private SnapshotCodec.@Nullable Reader staging;
    private @Nullable DataTree staged;
    private long loadedSnapshotZxid = Zxid.NONE;
    private final List<ConfigurationAt> loadedConfigurations = new ArrayList<>();

    public Replica(WatchSink events, FeatureLevels levels) {
        this.events = events;
        this.levels = levels;
        this.tree = new DataTree(events, levels);
    }

    public DataTree tree() {
        return tree;
    }

    /** Called after each transaction, before the next one is applied. */
    public interface ApplyListener {
        void onApplied(Entry entry, Txn txn, Outcome outcome);
    }

    // Loading from disk.

    /** Discards the current tree in preparation for loading. */
    public void beginLoading() {
        tree = new DataTree(events, levels);
        loading = null;
        loadedSnapshotZxid = Zxid.NONE;
        loadedConfigurations.clear();
    }

    public void loadSnapshot(Payload bytes) {
        if (loading == null) {
            loading = new SnapshotCodec.Reader(events, levels);
        }
        accept(loading, bytes);
    }

    public void loadEntries(List<Entry> entries) {
        endSnapshot();
        for (Entry entry : entries) {
            tree.apply(entry.zxid(), entry.timeMs(), decode(entry));
            Configuration configuration = TxnCodec.configuration(entry);
            if (configuration != null) {
                loadedConfigurations.add(new ConfigurationAt(entry.zxid(), configuration));
            }
        }
    }

    /** Returns the loaded configurations in order: that of the snapshot, then those in the log after it. */
    public List<ConfigurationAt> loadedConfigurations() {
        return List.copyOf(loadedConfigurations);
    }

    /** Returns the zxid of the snapshot that was loaded from disk, or {@link Zxid#NONE} if there was none. */
    public long loadedSnapshotZxid() {
        return loadedSnapshotZxid;
    }

    /** @throws IllegalStateException if the loaded tree does not end at {@code lastZxid} */
    public void endLoading(long lastZxid) {
        endSnapshot();
        if (tree.lastZxid() != lastZxid) {
            throw new IllegalStateException(
                    "Loaded up to zxid " + Zxid.text(tree.lastZxid()) + ", but the log ends at " + Zxid.text(lastZxid));
        }
    }

    /** Builds the tree from the snapshot that is being loaded, if there is one. */
    public void endSnapshot() {
        if (loading == null) {
            return;
        }
        tree = finish(loading);
        loadedSnapshotZxid = tree.lastZxid();
        loading = null;
        Configuration configuration = tree.configuration();
        if (configuration != null) {
            loadedConfigurations.add(new ConfigurationAt(tree.lastZxid(), configuration));
        }
    }

    // Staging the leader's snapshot.

    public void beginStaging() {
        staging = new SnapshotCodec.Reader(events, levels);
        staged = null;
    }

    public void stage(Payload bytes) {
        if (staging != null) {
            accept(staging, bytes);
        }
    }

    /**
     * Builds the next slice of the staged tree, after the last chunk has arrived. Building millions of znodes at once
     * would exceed the peer timeout.
     *
     * @return the complete tree, or null if this method must be called again
     */
    public @Nullable DataTree endStaging() {
        if (staging == null) {
            throw new IllegalStateException("No snapshot is being staged");
        }
        if (!buildSlice(staging)) {
            return null;
        }
        staged = finish(staging);
        staging = null;
        return staged;
    }

    /**
     * Applies the transactions that follow the staged snapshot to the staged tree, committed or not, as recovery does.
     * This keeps a long catch-up from accumulating in memory. Clients see the tree only when all of it is committed.
     */
    public void applyStaged(List<Entry> entries) {
        if (staged == null) {
            return;
        }
        for (Entry entry : entries) {
            staged.apply(entry.zxid(), entry.timeMs(), decode(entry));
        }
    }

    public void dropStaged() {
        staging = null;
        staged = null;
    }

    /** Replaces the current tree with the staged tree. */
    public void install() {
        if (staged == null) {
            throw new IllegalStateException("Cannot install a snapshot: nothing is staged");
        }
        tree = staged;
        staged = null;
    }

    private static void accept(SnapshotCodec.Reader reader, Payload bytes) {
        try {
            reader.accept(bytes.bytes());
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("Cannot decode a snapshot with valid checksums", e);
        }
    }

    private static boolean buildSlice(SnapshotCodec.Reader reader) {
        try {
            return reader.link(ZNODES_PER_SLICE);
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("Cannot decode a snapshot with valid checksums", e);
        }
    }

    private static DataTree finish(SnapshotCodec.Reader reader) {
        try {
            return reader.finish();
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("A snapshot with valid checksums is incomplete", e);
        }
    }

    // Applying committed transactions.

    public void apply(List<Entry> entries, ApplyListener listener) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.zxid() <= tree.lastZxid()) {
                continue;
            }
            Txn txn = decode(entry);
            Outcome outcome = tree.apply(entry.zxid(), entry.timeMs(), txn);
            if (outcome instanceof Outcome.Failed failed && failed.error() == ErrorCode.SYSTEM_ERROR) {
                logFault(entry);
            }
            digests.onApplied(tree);
            listener.onApplied(entry, txn, outcome);
        }
    }

    /** Logs the stack trace of a bug in a transaction. The transaction fails in the same way on every member. */
    private void logFault(Entry entry) {
        RuntimeException fault = tree.takeFault();
        if (fault != null) {
            LOG.error("Transaction {} failed unexpectedly and was rolled back", Zxid.text(entry.zxid()), fault);
        }
    }

    private Txn decode(Entry entry) {
        try {
            return TxnCodec.decode(entry.payload(), levels.highest());
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("Cannot decode a log entry with a valid checksum", e);
        }
    }

    public DigestLog digests() {
        return digests;
    }
}
