package dev.quorate.cli.backup.format;

import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup: a {@link BackupHeader}, then {@link Frames} that hold the content of a snapshot, compressed and
 * optionally encrypted. The compressed form is a series of gzip members, so that several cores can produce it.
 */
public final class BackupWriter {
    private static final int MAX_PENDING_BLOCKS =
            2 * Math.min(8, Runtime.getRuntime().availableProcessors());

    private static final int PIECE_BYTES = 256;

    /** A prime, so that the pieces do not hit the same part of equally large znodes. */
    private static final int PIECE_DISTANCE_BYTES = 16_381;

    private static final int RUN_BYTES = 40 << 10;

    private BackupWriter() {}

    /**
     * @param target stays open
     * @param onZnode called for each znode that is written
     */
    public static BackupHeader write(
            OfflineTree tree, @Nullable BackupKey key, Instant created, OutputStream target, Runnable onZnode)
            throws IOException {
        var header = BackupHeader.of(tree, key != null, created.toEpochMilli());
        byte[] headerBytes = header.encode(BackupHeader.VERSION);
        target.write(headerBytes);
        OutputStream frames = new Frames.Output(target, headerBytes);
        OutputStream body = key == null ? frames : key.encrypt(frames, headerBytes);
        Queue<CompletableFuture<byte[]>> pending = new ArrayDeque<>();
        tree.write(
                record -> {
                    if (record instanceof SnapshotRecord.Znode) {
                        onZnode.run();
                    }
                    return record;
                },
                block -> {
                    pending.add(CompletableFuture.supplyAsync(() -> compress(block)));
                    if (pending.size() >= MAX_PENDING_BLOCKS) {
                        body.write(pending.remove().join());
                    }
                });
        for (var block : pending) {
            body.write(block.join());
        }
        body.close(); // only on success, because the last frame declares the backup complete
        return header;
    }

    private static byte[] compress(byte[] block) {
        return gzip(block, isCompressible(block) ? Deflater.BEST_SPEED : Deflater.NO_COMPRESSION);
    }

    /**
     * Deflate is slowest on data that is already compressed or encrypted. Pieces from all over the block reveal its
     * compressible parts, and a run that is longer than deflate's window reveals repeated values.
     */
    private static boolean isCompressible(byte[] block) {
        if (block.length < 4 * RUN_BYTES) {
            return true;
        }
        var pieces = new ByteArrayOutputStream();
        for (int at = 0; at + PIECE_BYTES <= block.length; at += PIECE_DISTANCE_BYTES) {
            pieces.write(block, at, PIECE_BYTES);
        }
        return shrinks(pieces.toByteArray()) || shrinks(Arrays.copyOf(block, RUN_BYTES));
    }

    /** Returns whether compression saves at least 2%. */
    private static boolean shrinks(byte[] sample) {
        return gzip(sample, Deflater.BEST_SPEED).length <= sample.length - sample.length / 50;
    }

    private static byte[] gzip(byte[] block, int level) {
        // With room for the headers of stored data, the buffer does not grow.
        var compressed = new ByteArrayOutputStream(block.length + block.length / 1000 + 64);
        try (var gzip = new Gzip(compressed, level)) {
            gzip.write(block);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }

    private static final class Gzip extends GZIPOutputStream {
        Gzip(OutputStream target, int level) throws IOException {
            super(target, 64 << 10);
            def.setLevel(level);
        }
    }
}
