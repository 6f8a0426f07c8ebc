package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A fuzz target that reads its input as a logged transaction, or as edits to the log segments, the snapshot and the
 * epoch file of a data directory. The fuzzer can forge checksums, so recovery may return other records, but it must not
 * fail unexpectedly.
 */
public final class LogFuzzer {
    private static final int EDIT_HEADER_BYTES = 4;
    private static final int TRUNCATE = 0;
    private static final int DELETE = 1;
    private static final FakeDisk WRITTEN = written();

    private LogFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws MalformedPacketException {
        if (input.length == 0) {
            return;
        }
        byte[] rest = Arrays.copyOfRange(input, 1, input.length);
        if (input[0] % 2 == 0) {
            decodeTransaction(new Payload(rest));
        } else {
            recover(edited(ByteBuffer.wrap(rest)));
        }
    }

    private static void decodeTransaction(Payload payload) throws MalformedPacketException {
        Txn txn;
        try {
            txn = TxnCodec.decode(payload);
        } catch (MalformedPacketException expected) {
            return;
        }
        assertThat(TxnCodec.decode(TxnCodec.encode(txn)).command()).isEqualTo(txn.command());
    }

    private static void recover(FakeDisk disk) {
        StorageRig rig;
        try {
            rig = StorageRig.open(disk);
        } catch (UncheckedIOException | UnusableDataDirException refused) {
            return;
        }
        assertThat(rig.load().loaded.stream().map(Entry::zxid).toList())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    /** An edit is a file's index, an offset of two bytes, a length or an action, and the new bytes. */
    private static FakeDisk edited(ByteBuffer edits) {
        FakeDisk disk = WRITTEN.copy();
        while (edits.remaining() >= EDIT_HEADER_BYTES && !disk.files().isEmpty()) {
            List<String> files = disk.files();
            String file = files.get(Byte.toUnsignedInt(edits.get()) % files.size());
            byte[] bytes = disk.bytes(file).clone();
            int offset = Short.toUnsignedInt(edits.getShort()) % (bytes.length + 1);
            int length = Byte.toUnsignedInt(edits.get());
            switch (length) {
                case TRUNCATE -> disk.damage(file, Arrays.copyOf(bytes, offset));
                case DELETE -> disk.lose(file);
                default -> {
                    edits.get(bytes, offset, Math.min(length - 1, Math.min(edits.remaining(), bytes.length - offset)));
                    disk.damage(file, bytes);
                }
            }
        }
        return disk;
    }

    private static FakeDisk written() {
        var disk = new FakeDisk();
        StorageRig.open(disk)
                .appendEach(StorageRig.entries(1, 1, 6))
                .takeSnapshot(StorageRig.entry(1, 4).zxid(), "snapshot")
                .append(StorageRig.entries(2, 1, 4))
                .appendEach(StorageRig.entries(2, 5, 10))
                .idle();
        disk.restart();
        return disk;
    }
}
