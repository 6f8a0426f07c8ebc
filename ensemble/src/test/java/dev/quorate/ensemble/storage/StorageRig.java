package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.storage.io.LogExecutor;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A {@link FileStorage} on a {@link FakeDisk} that records its callbacks. Its log thread and loop run only on demand.
 */
final class StorageRig implements Storage.Listener {
    static final int LEADER = 2;
    static final StorageSettings.Limits SMALL = new StorageSettings.Limits(4096, 2048, 512, 64 << 10, 2, 0, 0);

    final FakeDisk disk;
    final FileStorage storage;
    final List<Entry> loaded = new ArrayList<>();
    final Map<Long, List<Entry>> histories = new HashMap<>();
    final List<Long> snapshotsTaken = new ArrayList<>();
    final List<String> failures = new ArrayList<>();
    final List<String> callbacks = new ArrayList<>();
    List<Hole> holes = List.of();

    @Nullable
    RecoveredState whole;

    long nowMs;
    long loadedZxid = -1;
    long appendedZxid;
    long fencedZxid = -1;
    private final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    final Map<Long, ByteArrayOutputStream> snapshotsRead = new HashMap<>();
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    @Nullable
    Boolean lastPiece;

    long snapshotReadZxid = -1;

    Runnable onAppended = () -> {};

    /** While set, the second thread stalls, and its tasks collect in {@link #heldTasks}. */
    boolean holdsTasksAside;

    final ArrayDeque<Runnable> heldTasks = new ArrayDeque<>();

    StorageRig(FakeDisk disk, StorageSettings settings) {
        this.disk = disk;
        try {
            storage = FileStorage.open(disk, new LogTasks(), tasks::add, settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        storage.setListener(this);
    }

    static StorageRig open(FakeDisk disk) {
        return new StorageRig(disk, settings("cluster", "", false, SMALL));
    }

    /** Opens the disk as a lone member does, which drops the garbage that a power cut has left in its last write. */
    static StorageRig openAlone(FakeDisk disk) {
        StorageRig rig = open(disk);
        if (rig.holes().isEmpty() || !rig.holes().getFirst().isLastWrite()) {
            return rig;
        }
        assertThat(rig.fill(List.of()).failures).isEmpty();
        disk.restart();
        return open(disk);
    }

    static StorageSettings settings(
            String clusterId, String pvcUid, boolean ensembleBootstrapped, StorageSettings.Limits limits) {
        return new StorageSettings(
                "data", "log", 1, clusterId, pvcUid, ensembleBootstrapped, limits, new Random(7)::nextLong);
    }

    static Entry entry(long epoch, long counter) {
        String text = "value-" + epoch + "-" + counter + "-" + "x".repeat((int) (counter * 37 % 200));
        return new Entry(Zxid.of(epoch, counter), 1000 + counter, new Payload(text.getBytes(StandardCharsets.UTF_8)));
    }

    static List<Entry> entries(long epoch, long from, long to) {
        List<Entry> entries = new ArrayList<>();
        for (long i = from; i <= to; i++) {
            entries.add(entry(epoch, i));
        }
        return entries;
    }

    RecoveredState recovered() {
        return storage.identity().recovered();
    }

    /** Returns the holes that recovery found. */
    List<Hole> holes() {
        return recovered().holes();
    }

    @Nullable
    String lost() {
        return recovered().dataLoss();
    }

    /** Runs the log thread and the loop until both are idle. */
    StorageRig run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return this;
    }

    StorageRig append(List<Entry> entries) {
        storage.append(1, entries);
        return run();
    }

    /** Appends each entry in its own batch. */
    StorageRig appendEach(List<Entry> entries) {
        for (Entry each : entries) {
            append(List.of(each));
        }
        return this;
    }

    /** Lets enough time pass for a mark. */
    StorageRig idle() {
        tickAfter(FileStorage.MARK_INTERVAL_MS);
        return run();
    }

    void tickAfter(long elapsedMs) {
        nowMs += elapsedMs;
        storage.tick(nowMs);
    }

    StorageRig load() {
        loaded.clear();
        snapshot.reset();
        storage.load();
        return run();
    }

    String snapshot() {
        return snapshot.toString(StandardCharsets.UTF_8);
    }

    StorageRig takeSnapshot(long zxid, String content) {
        storage.beginSnapshot(zxid, 77);
        storage.writeSnapshot(payload(content));
        storage.endSnapshot();
        return run();
    }

    StorageRig stage(long zxid, String content) {
        storage.beginStaging(zxid, LEADER);
        storage.writeStaged(payload(content));
        storage.endStaging(1, 55);
        return run();
    }

    List<Entry> readHistory(long token, long after, long to, int maxBytes) {
        storage.readHistory(token, after, to, maxBytes);
        run();
        List<Entry> read = histories.get(token);
        assertThat(read).isNotNull();
        return read;
    }

    StorageRig fill(List<Entry> entries) {
        storage.fillHole(1, entries);
        return run();
    }

    List<Entry> readRecords(long token, long after, long to) {
        storage.readRecords(token, after, to, 1 << 20);
        run();
        List<Entry> read = histories.get(token);
        assertThat(read).isNotNull();
        return read;
    }

    String readSnapshot(long token, int maxBytes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        snapshotsRead.put(token, out);
        lastPiece = null;
        do {
            storage.readSnapshot(token, out.size(), maxBytes);
            run();
        } while (!Boolean.TRUE.equals(lastPiece) && failures.isEmpty());
        return out.toString(StandardCharsets.UTF_8);
    }

    void close() {
        storage.close();
    }

    static Payload payload(String text) {
        return new Payload(text.getBytes(StandardCharsets.UTF_8));
    }

    private final class LogTasks implements LogExecutor {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void executeAside(Runnable task) {
            (holdsTasksAside ? heldTasks : tasks).add(task);
        }

        @Override
        public void close() {
            run();
        }
    }

    @Override
    public void onSnapshotChunkLoaded(Payload bytes) {
        snapshot.writeBytes(bytes.bytes());
    }

    @Override
    public void onEntriesLoaded(List<Entry> entries) {
        loaded.addAll(entries);
    }

    @Override
    public void onLoaded(long lastZxid) {
        loadedZxid = lastZxid;
    }

    @Override
    public void onAppended(long generation, long zxid) {
        onAppended.run();
        callbacks.add("appended " + generation);
        appendedZxid = zxid;
    }

    @Override
    public void onEpochsSaved(long generation) {
        callbacks.add("epochsSaved " + generation);
    }

    @Override
    public void onTruncated(long generation, long zxid) {
        callbacks.add("truncated " + generation);
    }

    @Override
    public void onFenced(long generation, long zxid) {
        callbacks.add("fenced " + generation);
        fencedZxid = zxid;
    }

    @Override
    public void onInitialMembersSaved() {
        callbacks.add("initialMembersSaved");
    }

    @Override
    public void onHoleFilled(long generation, List<Hole> left, @Nullable RecoveredState repaired) {
        holes = left;
        whole = repaired;
    }

    @Override
    public void onRecordsRead(long token, List<Entry> entries) {
        histories.put(token, entries);
    }

    @Override
    public void onHistoryRead(long token, List<Entry> entries) {
        histories.put(token, entries);
    }

    @Override
    public void onSnapshotRead(long token, long zxid, long offset, Payload bytes, boolean last) {
        ByteArrayOutputStream out = snapshotsRead.get(token);
        if (out != null) {
            assertThat(offset).isEqualTo(out.size());
            out.writeBytes(bytes.bytes());
        }
        snapshotReadZxid = zxid;
        lastPiece = last;
    }

    @Override
    public void onSnapshotChunkWritten() {
        callbacks.add("snapshotBytesWritten");
    }

    @Override
    public void onSnapshotFinished(long zxid, long floorZxid) {
        snapshotsTaken.add(zxid);
    }

    @Override
    public void onFreeSpace(long usableBytes, boolean isShort) {
        callbacks.add((isShort ? "low: " : "free: ") + usableBytes);
    }

    @Override
    public void onSnapshotStaged(long generation) {
        callbacks.add("staged " + generation);
    }

    @Override
    public void onFailure(String what, Exception cause) {
        failures.add(what + ": " + cause.getMessage());
    }
}
