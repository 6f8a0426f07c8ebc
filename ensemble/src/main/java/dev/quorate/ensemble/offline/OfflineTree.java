package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.storage.io.ReadOnlyDisk;
import dev.quorate.ensemble.storage.snapshot.SnapshotReader;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.SizeTally;
import dev.quorate.ensemble.tree.SnapshotLoader;
import dev.quorate.ensemble.tree.TreeTally;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ConfigText;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.SnapshotSink;
import dev.quorate.ensemble.tree.model.Tenants;
import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Payload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The znodes, sessions and members of an ensemble after one transaction, held in this process's heap. */
public final class OfflineTree {
    private static final int BLOCK_BYTES = 1 << 20;

    final DataTree state;

    /** Receives the content of a snapshot in blocks of about 1 MiB. */
    public interface BlockSink {
        void write(byte[] block) throws IOException;
    }

    /** Yields the content of a snapshot in parts of any size, and then null. */
    interface BlockSource {
        byte @Nullable [] next() throws IOException;
    }

    OfflineTree(DataTree state) {
        this.state = state;
    }

    /** Returns the highest feature level of this release. */
    public static int highestLevel() {
        return FeatureLevels.SUPPORTED.highest();
    }

    /** Returns about the {@link #sizeBytes} of equally large znodes, whose names and data have this total size. */
    public static long estimateSizeBytes(long znodes, long contentBytes) {
        return SizeTally.ofEqualZnodes(znodes, contentBytes);
    }

    /** Fails if this release cannot read a tree of this feature level. */
    public static void requireLevel(int level, String name) throws DataConflictException {
        if (level > FeatureLevels.SUPPORTED.highest()) {
            throw DataConflictException.tooNew(name);
        }
    }

    /** Reads what {@link #write} wrote, to the end of the stream, and verifies the tree's digest. */
    public static OfflineTree read(InputStream content, String name) throws IOException, DataConflictException {
        return decode(name, blocksOf(content));
    }

    /**
     * Like {@link #read(InputStream, String)}, with a bound on the heap that it uses.
     *
     * @throws TreeTooLargeException if the tree, without its sessions and ephemeral znodes, exceeds {@code maxBytes}
     */
    public static OfflineTree read(InputStream content, String name, long maxBytes)
            throws IOException, DataConflictException {
        var loader = new BoundedLoader(maxBytes);
        return new OfflineTree(decode(name, blocksOf(content), loader, loader::finish));
    }

    static BlockSource blocksOf(InputStream content) {
        return () -> {
            byte[] block = new byte[BLOCK_BYTES / 4];
            int count = content.readNBytes(block, 0, block.length);
            if (count == block.length) {
                return block;
            }
            return count == 0 ? null : Arrays.copyOf(block, count);
        };
    }

    /** Reads and verifies one snapshot file of a data directory. */
    public static OfflineTree readSnapshotFile(Path file) throws IOException, DataConflictException {
        try (var content = SnapshotReader.open(new ReadOnlyDisk(), file.toString())) {
            var offset = new AtomicLong();
            return decode(file.toString(), () -> {
                if (content.atEnd()) {
                    return null;
                }
                Payload block = content.read(offset.get(), BLOCK_BYTES);
                offset.addAndGet(block.size());
                return block.bytes();
            });
        } catch (SnapshotReader.CorruptSnapshotException e) {
            throw new DamagedDataException(e.getMessage());
        }
    }

    static OfflineTree decode(String name, BlockSource source) throws IOException, DataConflictException {
        var loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
        return new OfflineTree(decode(name, source, loader::load, loader::finish));
    }

    /** Passes the records to a sink, and then returns the result. Both report damage as a loader does. */
    static <T> T decode(String name, BlockSource source, SnapshotSink sink, Supplier<T> result)
            throws IOException, DataConflictException {
        var reader = new SnapshotCodec.RecordReader(sink);
        try {
            for (byte[] block = source.next(); block != null; block = source.next()) {
                reader.accept(block);
            }
            reader.finish();
            return result.get();
        } catch (UnknownFeatureLevelException e) {
            throw DataConflictException.tooNew(name);
        } catch (MalformedPacketException | IllegalArgumentException e) {
            throw new DamagedDataException(e.getMessage());
        }
    }

    /**
     * Reads a stream to its end, and verifies that {@link #read} would accept it and return this tree. It builds no
     * second tree.
     */
    public void verify(InputStream content, String name) throws IOException, DataConflictException {
        SnapshotRecord.Header header = header();
        var tally = new TreeTally(FeatureLevels.SUPPORTED);
        var znodes = state.znodes().comparingInto(tally);
        SnapshotSink comparison = record -> {
            if (record instanceof SnapshotRecord.Znode znode) {
                znodes.accept(znode);
            } else if (record instanceof SnapshotRecord.Header && !record.equals(header)) {
                throw new IllegalArgumentException("The header of the snapshot differs from the tree's");
            } else {
                tally.add(record);
            }
        };
        if (!decode(name, blocksOf(content), comparison, () -> tally.hasEnded() && tally.digest() == digest())) {
            throw new DamagedDataException("The snapshot is incomplete, or its records do not have the tree's digest");
        }
    }

    SnapshotRecord.Header header() {
        var records = new ArrayList<SnapshotRecord>();
        state.startSnapshot(records::add);
        state.abandonSnapshot();
        return (SnapshotRecord.Header) records.getFirst();
    }

    /**
     * Encodes the tree as the content of a snapshot.
     *
     * @param edit sees each record, and may replace it
     */
    public void write(UnaryOperator<SnapshotRecord> edit, BlockSink sink) throws IOException {
        var writer = new SnapshotCodec.Writer();
        state.startSnapshot(record -> writer.record(edit.apply(record)));
        try {
            for (boolean complete = false; !complete; ) {
                complete = state.continueSnapshot(1);
                if (complete || writer.size() >= BLOCK_BYTES) {
                    sink.write(writer.take());
                }
            }
        } finally {
            state.abandonSnapshot();
        }
    }

    /** Returns the znode at a valid path, or null. */
    public SnapshotRecord.@Nullable Znode find(String path) {
        return state.znodes().find(path);
    }

    /** Returns the children in the order of their creation. */
    public Iterator<SnapshotRecord.Znode> children(SnapshotRecord.Znode parent) {
        return state.znodes().children(parent);
    }

    /** Returns the number of znodes in a subtree, including its top; 0 if it does not exist. */
    public int subtreeSize(String path) {
        Response response = state.read(new Request.GetAllChildrenNumber(path), Caller.ENSEMBLE, new ReadLimits(0, 0));
        return response instanceof Response.ChildrenNumber below ? below.count() + 1 : 0;
    }

    /** Returns the paths of a session's ephemeral znodes. */
    public List<String> ephemerals(long sessionId) {
        return List.copyOf(state.listings().ephemerals(sessionId));
    }

    /** Returns the members' {@code server.N} lines. */
    public List<String> serverLines() {
        Configuration configuration = state.configuration();
        return configuration == null
                ? List.of()
                : ConfigText.of(configuration)
                        .lines()
                        .filter(line -> line.startsWith("server."))
                        .toList();
    }

    /** Returns whether the member with this N is the only voter, whose log therefore has every write. */
    public boolean hasLoneVoter(int number) {
        Configuration configuration = state.configuration();
        return configuration != null
                && MemberIds.numbers(configuration.voters()).equals(List.of(number));
    }

    public boolean isBootstrapped() {
        return state.membership() != null;
    }

    public Migration.Phase migrationPhase() {
        return state.migration().phase();
    }

    /** Returns whether a live migration from ZooKeeper has committed. */
    public boolean isMigrated() {
        return state.migration().isAdopted();
    }

    /** Returns whether the tree has more than the built-in znodes. */
    public boolean hasOwnZnodes() {
        return state.znodeCount() > new DataTree(event -> {}, FeatureLevels.SUPPORTED).znodeCount();
    }

    public Tenants tenants() {
        return state.tenants();
    }

    public List<Session> sessions() {
        return state.sessions();
    }

    public String clusterId() {
        return state.clusterId();
    }

    public long lastZxid() {
        return state.lastZxid();
    }

    public long lastTimeMs() {
        return state.lastTimeMs();
    }

    public int level() {
        return state.level();
    }

    public long digest() {
        return state.digest();
    }

    /** Returns a hash of the sessions and znodes that does not depend on the members. */
    public long contentDigest() {
        return state.contentDigest();
    }

    public int znodeCount() {
        return state.znodeCount();
    }

    public int ephemeralCount() {
        return state.ephemeralCount();
    }

    public int sessionCount() {
        return state.sessionCount();
    }

    /** Returns the estimated heap use, to which a member's size limit applies. */
    public long sizeBytes() {
        return state.sizeBytes();
    }
}
