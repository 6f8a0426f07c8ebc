package dev.quorate.ensemble.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a tree round-trips through the snapshot encoding, however the bytes are chunked. */
class SnapshotCodecTest {
    private final DataTree tree = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
    private long zxid;

    @BeforeEach
    void createTree() {
        apply(new Command.Bootstrap(1, "cluster", Bytes.utf8("key"), List.of(new ConfigMember(1, 1, true, "a:1:2"))));
        apply(new Command.CreateSession(1_000));
        for (int i = 0; i < 300; i++) {
            apply(new Command.Create(
                    "/n" + i,
                    i % 3 == 0 ? null : Bytes.utf8("x".repeat(i)),
                    i % 5 == 0 ? Acl.READ_ONLY : Acl.OPEN,
                    i % 7 == 0 ? CreateMode.CONTAINER : CreateMode.PERSISTENT));
        }
    }

    @Test
    void treeRoundTripsWithAnyChunkSize() throws MalformedPacketException {
        byte[] bytes = snapshot();
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            SnapshotCodec.Reader reader = new SnapshotCodec.Reader(event -> {}, FeatureLevels.SUPPORTED);
            int at = 0;
            while (at < bytes.length) {
                int length = Math.min(bytes.length - at, 1 + random.nextInt(round < 10 ? 50 : 5_000));
                reader.accept(Arrays.copyOfRange(bytes, at, at + length));
                at += length;
            }
            DataTree loaded = reader.finish();
            assertThat(loaded.digest()).isEqualTo(tree.digest());
            assertThat(loaded.lastZxid()).isEqualTo(zxid);
            assertThat(loaded.znodeCount()).isEqualTo(tree.znodeCount());
        }
    }

    @Test
    void damagedSnapshotNeverYieldsADifferentTree() {
        byte[] bytes = snapshot();
        Random random = new Random(2);
        for (int round = 0; round < 300; round++) {
            byte[] damaged = bytes.clone();
            int at = random.nextInt(bytes.length);
            damaged[at] ^= (byte) (1 + random.nextInt(255));
            SnapshotCodec.Reader reader = new SnapshotCodec.Reader(event -> {}, FeatureLevels.SUPPORTED);
            try {
                reader.accept(damaged);
                assertThat(reader.finish().digest()).isEqualTo(tree.digest());
            } catch (MalformedPacketException e) {
                assertThat(e).hasMessageMatching(".+");
            }
        }
    }

    @Test
    void truncatedSnapshotIsRejected() throws MalformedPacketException {
        byte[] bytes = snapshot();
        for (int length : List.of(0, 1, 100, bytes.length / 2, bytes.length - 1)) {
            SnapshotCodec.Reader reader = new SnapshotCodec.Reader(event -> {}, FeatureLevels.SUPPORTED);
            reader.accept(Arrays.copyOf(bytes, length));
            assertThatThrownBy(reader::finish).isInstanceOf(MalformedPacketException.class);
        }
    }

    @Test
    void largeRecordIsNotCopiedForEachChunk() throws MalformedPacketException {
        int dataBytes = 4 << 20;
        apply(new Command.Create("/large", new Bytes(new byte[dataBytes]), Acl.OPEN, CreateMode.PERSISTENT));
        byte[] bytes = snapshot();
        var reader = new SnapshotCodec.Reader(event -> {}, FeatureLevels.SUPPORTED);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long beforeBytes = threads.getCurrentThreadAllocatedBytes();
        for (int at = 0; at < bytes.length; at += 1 << 16) {
            reader.accept(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + (1 << 16))));
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - beforeBytes).isLessThan(16L * dataBytes);
        assertThat(reader.finish().digest()).isEqualTo(tree.digest());
    }

    @Test
    void nameThatNoZnodeCanHoldIsRejected() {
        var writer = new SnapshotCodec.Writer();
        tree.startSnapshot(record -> writer.record(
                record instanceof SnapshotRecord.Znode znode
                        ? new SnapshotRecord.Znode(
                                znode.id(),
                                znode.parent(),
                                new Bytes(new byte[znode.id() == 1 ? 1 << 21 : 0]),
                                znode.state())
                        : record));
        tree.continueSnapshot(Integer.MAX_VALUE);
        var reader = new SnapshotCodec.Reader(event -> {}, FeatureLevels.SUPPORTED);

        assertThatThrownBy(() -> reader.accept(writer.take()))
                .isInstanceOf(MalformedPacketException.class)
                .hasMessageContaining("a name of 2097152 bytes");
    }

    private byte[] snapshot() {
        SnapshotCodec.Writer writer = new SnapshotCodec.Writer();
        tree.startSnapshot(writer);
        while (!tree.continueSnapshot(10)) {
            assertThat(writer.size()).isPositive();
        }
        return writer.take();
    }

    private void apply(Command command) {
        zxid++;
        tree.apply(zxid, zxid, new Txn(new Origin(1, 1, 1), zxid, Caller.ENSEMBLE, command));
    }
}
