package dev.quorate.cli.backup.format;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.wire.SnapshotCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.function.UnaryOperator;

/** Encodes and decodes a tree in Quorate's snapshot format. These bytes are also the payload of a backup. */
public final class TreeContent {
    private static final int BLOCK_BYTES = 1 << 20;

    private TreeContent() {}

    /**
     * Passes the content to {@code sink} in blocks of about 1 MiB.
     *
     * @param edit may replace each record
     */
    public static void write(DataTree tree, UnaryOperator<SnapshotRecord> edit, DataDirImport.Sink sink)
            throws IOException {
        var writer = new SnapshotCodec.Writer();
        tree.startSnapshot(record -> writer.record(edit.apply(record)));
        try {
            for (boolean complete = false; !complete; ) {
                complete = tree.continueSnapshot(1);
                if (complete || writer.size() >= BLOCK_BYTES) {
                    sink.write(writer.take());
                }
            }
        } finally {
            tree.abandonSnapshot();
        }
    }

    /** Returns the first record of the tree's snapshot. */
    public static SnapshotRecord.Header header(DataTree tree) {
        var records = new ArrayList<SnapshotRecord>();
        tree.startSnapshot(records::add);
        tree.abandonSnapshot();
        return (SnapshotRecord.Header) records.getFirst();
    }

    /** Returns a decoder of such content. */
    public static SnapshotCodec.Reader reader() {
        return new SnapshotCodec.Reader(event -> {}, FeatureLevels.SUPPORTED);
    }

    /** Returns the failure for data of a feature level that this release does not know. */
    public static CliException tooNew(String name, Throwable cause) {
        return new CliException(
                ExitCode.CONFLICT,
                name + " needs a feature level above " + FeatureLevels.SUPPORTED.highest()
                        + ", the highest of this release: use the ensemble's release of quorate, or a later one",
                cause);
    }
}
