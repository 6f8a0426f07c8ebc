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

/** This member's data tree: built from disk, or from a leader's snapshot, then moved on entry by entry. */
public final class Replica {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** Some milliseconds. */
    public static final int ZNODES_PER_SLICE = 20_000;

    private final WatchSink events;
    private final FeatureLevels levels;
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

    /** Told of every entry that was applied, before the next one is. */
    public interface ApplyListener {
        void onApplied(Entry entry, Txn txn, Outcome outcome);
    }

    // From disk.

    /** What is on disk will be loaded; the present tree goes. */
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

    /**
     * The configurations in what was loaded, in their order: that of the snapshot, then those of the entries after it.
     */
    public List<ConfigurationAt> loadedConfigurations() {
        return List.copyOf(loadedConfigurations);
    }

    /** Returns the zxid of the snapshot that was loaded from disk, or {@link Zxid#NONE} if there was none. */
    public long loadedSnapshotZxid() {
        return loadedSnapshotZxid;
    }

    /** @throws IllegalStateException when the disk did not give everything up to {@code lastZxid} */
    public void endLoading(long lastZxid) {
        endSnapshot();
        if (tree.lastZxid() != lastZxid) {
            throw new IllegalStateException("loaded up to " + tree.lastZxid() + ", the log ends at " + lastZxid);
        }
    }

    private void endSnapshot() {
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

    // From a leader.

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
     * After the last piece a tree is made of them, so many znodes at a time: of millions it takes longer than the others
     * wait for a word of this member.
     *
     * @return the tree of the snapshot; null when this has to be called again
     */
    public @Nullable DataTree endStaging() {
        if (staging == null) {
            throw new IllegalStateException("no snapshot is being staged");
        }
        if (!buildSlice(staging)) {
            return null;
        }
        staged = finish(staging);
        staging = null;
        return staged;
    }

    /**
     * Entries that follow the staged snapshot. They go to the staged tree at once, committed or not, as on recovery: it
     * is shown only when all of them are committed, and a long catch-up does not pile up in memory.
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

    /** The staged tree is the tree now. */
    public void install() {
        if (staged == null) {
            throw new IllegalStateException("nothing is staged");
        }
        tree = staged;
        staged = null;
    }

    private static void accept(SnapshotCodec.Reader reader, Payload bytes) {
        try {
            reader.accept(bytes.bytes());
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("a snapshot with good checksums can't be read", e);
        }
    }

    private static boolean buildSlice(SnapshotCodec.Reader reader) {
        try {
            return reader.link(ZNODES_PER_SLICE);
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("a snapshot with good checksums can't be read", e);
        }
    }

    private static DataTree finish(SnapshotCodec.Reader reader) {
        try {
            return reader.finish();
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("a snapshot with good checksums is not whole", e);
        }
    }

    // Entry by entry.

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
            listener.onApplied(entry, txn, outcome);
        }
    }

    /** Every member decides alike that the command failed; what went wrong is a bug, and its trace is wanted. */
    private void logFault(Entry entry) {
        RuntimeException fault = tree.takeFault();
        if (fault != null) {
            LOG.error("{} could not be applied; nothing of it was", Zxid.text(entry.zxid()), fault);
        }
    }

    private static Txn decode(Entry entry) {
        try {
            return TxnCodec.decode(entry.payload());
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("an entry with a good checksum can't be read", e);
        }
    }
}
