package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.LogThread;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import dev.quorate.testkit.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests storage with the real file system and the real log thread. */
class NioDiskTest {
    @TempDir
    @Nullable
    Path dir;

    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();

    @Test
    @NeedsLinux
    void largeFileIsUnlinkedAtOnceAndItsSpaceIsReleased() throws IOException {
        Path file = Objects.requireNonNull(dir).resolve("large");
        Disk disk = new NioDisk();
        try (DiskFile large = disk.create(file.toString())) {
            large.preallocate(100 << 20);
        }
        disk.delete(file.toString());
        assertThat(file).doesNotExist();
        disk.delete(file.toString());
        await().untilAsserted(() -> {
            try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
                assertThat(open.map(NioDiskTest::target).filter(target -> target.startsWith(file.toString())))
                        .as("open descriptors of the file")
                        .isEmpty();
            }
        });
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException gone) {
            return "";
        }
    }

    /** A listener that counts callbacks. */
    private static final class Counter implements Storage.Listener {
        long appended;
        int batches;
        int loaded;
        boolean done;

        @Nullable
        Exception failure;

        @Override
        public void onSnapshotChunkLoaded(Payload bytes) {}

        @Override
        public void onEntriesLoaded(List<Entry> entries) {
            loaded += entries.size();
        }

        @Override
        public void onLoaded(long lastZxid) {
            done = true;
        }

        @Override
        public void onAppended(long generation, long zxid) {
            appended = zxid;
            batches++;
        }

        @Override
        public void onEpochsSaved(long generation) {}

        @Override
        public void onTruncated(long generation, long zxid) {}

        @Override
        public void onFenced(long generation, long zxid) {}

        @Override
        public void onInitialMembersSaved() {}

        @Override
        public void onHoleFilled(long generation, List<Hole> holes, @Nullable RecoveredState whole) {}

        @Override
        public void onRecordsRead(long token, List<Entry> entries) {}

        @Override
        public void onHistoryRead(long token, List<Entry> entries) {}

        @Override
        public void onSnapshotRead(long token, long zxid, long offset, Payload bytes, boolean last) {}

        @Override
        public void onSnapshotChunkWritten() {}

        @Override
        public void onSnapshotFinished(long zxid, long floorZxid) {}

        @Override
        public void onFreeSpace(long usableBytes, boolean isShort) {}

        @Override
        public void onSnapshotStaged(long generation) {}

        @Override
        public void onFailure(String what, Exception cause) {
            failure = cause;
        }
    }

    private FileStorage open(Counter counter) throws IOException {
        String data = dir + "/data";
        StorageSettings settings = new StorageSettings(
                data, data, 1, "", "", false, StorageSettings.Limits.DEFAULT, new Random(1)::nextLong);
        FileStorage storage = FileStorage.open(new NioDisk(), new LogThread("log"), loop::add, settings);
        storage.setListener(counter);
        return storage;
    }

    private void runLoopOnce(Counter counter) throws InterruptedException {
        Runnable task = loop.poll(30, TimeUnit.SECONDS);
        assertThat(task).as("an answer within 30 s").isNotNull();
        if (task != null) {
            task.run();
        }
        assertThat(counter.failure).isNull();
    }

    @Test
    void manyEntriesSurviveARestart(@TempDir Path elsewhere) throws Exception {
        Path plain = elsewhere.resolve("plain");
        int entries = 100_000;
        byte[] value = new byte[150];
        Counter counter = new Counter();
        FileStorage storage = open(counter);
        List<Duration> plainWrites = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            plainWrites.add(Durations.time(() -> Files.write(plain, new byte[entries * value.length])));
        }
        Limit limit = Limit.of(Duration.ofSeconds(10), 10, plainWrites);
        long from = System.nanoTime();
        for (int i = 1; i <= entries; i += 20) {
            List<Entry> some = new ArrayList<>();
            for (int j = i; j < i + 20; j++) {
                some.add(new Entry(Zxid.of(1, j), j, new Payload(value)));
            }
            storage.append(1, some);
        }
        while (counter.appended < Zxid.of(1, entries)) {
            runLoopOnce(counter);
        }
        Durations.compare("append", List.of(Duration.ofNanos(System.nanoTime() - from)), limit);
        assertThat(counter.batches).as("group fsync").isLessThan(2_000);
        storage.close();

        from = System.nanoTime();
        Counter again = new Counter();
        FileStorage reopened = open(again);
        reopened.load();
        while (!again.done) {
            runLoopOnce(again);
        }
        Durations.compare("recover and load", List.of(Duration.ofNanos(System.nanoTime() - from)), limit);
        assertThat(again.loaded).isEqualTo(entries);
        assertThat(reopened.identity().boot()).isEqualTo(2);
        reopened.close();
    }

    @Test
    void lockedDirectoryCannotBeOpenedAgain() throws Exception {
        FileStorage storage = open(new Counter());
        assertThatThrownBy(() -> open(new Counter())).isInstanceOf(UnusableDataDirException.class);
        storage.close();
        open(new Counter()).close();
    }

    @Test
    void filesAndDirectoriesFollowTheDiskContract() throws Exception {
        NioDisk disk = new NioDisk();
        String deep = dir + "/a/b";
        disk.createDirs(deep);
        assertThat(disk.usableBytes(deep)).isPositive();
        disk.createDirs(deep);
        try (DiskFile file = disk.create(deep + "/one")) {
            file.write(java.nio.ByteBuffer.wrap(new byte[] {1, 2, 3}), 5);
            file.preallocate(100);
            file.preallocate(50);
            file.force();
            assertThat(file.size()).isEqualTo(100);
            java.nio.ByteBuffer read = java.nio.ByteBuffer.allocate(200);
            assertThat(file.read(read, 5)).isEqualTo(95);
            assertThat(read.get(0)).isEqualTo((byte) 1);
            assertThat(file.read(read.clear(), 100)).isZero();
        }
        assertThatThrownBy(() -> disk.create(deep + "/one")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> disk.open(deep + "/none")).isInstanceOf(IOException.class);
        disk.create(deep + "/two").close();
        disk.rename(deep + "/one", deep + "/two");
        disk.syncDir(deep);
        assertThat(disk.list(deep)).containsExactly("two");
        assertThat(disk.list(deep + "/none")).isEmpty();
        assertThatThrownBy(() -> disk.list(deep + "/" + "n".repeat(300)))
                .as("an error is not an empty directory")
                .isInstanceOf(IOException.class);
        disk.delete(deep + "/two");
        disk.delete(deep + "/two");
        disk.delete(deep);
        assertThat(Files.exists(Path.of(deep))).isFalse();
    }
}
