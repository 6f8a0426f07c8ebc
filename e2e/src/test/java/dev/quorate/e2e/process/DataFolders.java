package dev.quorate.e2e.process;

import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Test helpers that copy or delete a member's data directory, or wait until it records that a peer has a given zxid on
 * disk. Members use that record to detect a peer's disk rollback.
 */
public final class DataFolders {
    private DataFolders() {}

    /** Replaces {@code to} with a copy of {@code from}. */
    public static void copy(Path from, Path to) throws IOException {
        if (Files.exists(to)) {
            delete(to);
        }
        for (var file : tree(from)) {
            Files.copy(file, to.resolve(from.relativize(file).toString()));
        }
    }

    public static void delete(Path folder) throws IOException {
        for (var file : tree(folder).reversed()) {
            Files.delete(file);
        }
    }

    /** Waits until the given data directory records a watermark of at least {@code zxid} for member {@code id}. */
    public static void awaitPeerWatermark(Path dataDir, int id, long zxid) {
        var file = new PeerWatermarkFile(new NioDisk(unusedNs -> {}), dataDir.toString());
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        file.read().stream().anyMatch(watermark -> watermark.id() == id && watermark.zxid() >= zxid));
    }

    private static List<Path> tree(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            return files.sorted().toList();
        }
    }
}
