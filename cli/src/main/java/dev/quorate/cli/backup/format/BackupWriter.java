package dev.quorate.cli.backup.format;

import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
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
        var compressed = new ByteArrayOutputStream(block.length / 2);
        try (var gzip = new FastGzip(compressed)) {
            gzip.write(block);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream target) throws IOException {
            super(target, 64 << 10);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
