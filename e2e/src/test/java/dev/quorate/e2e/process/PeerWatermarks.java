package dev.quorate.e2e.process;

import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import java.nio.file.Path;
import java.time.Duration;

/** Reads the watermarks in a data directory, with which a member detects a peer's disk rollback. */
public final class PeerWatermarks {
    private PeerWatermarks() {}

    /** Waits until the given data directory records a watermark of at least {@code zxid} for member {@code id}. */
    public static void awaitPeerWatermark(Path dataDir, int id, long zxid) {
        var file = new PeerWatermarkFile(new NioDisk(unusedNs -> {}), dataDir.toString());
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        file.read().stream().anyMatch(watermark -> watermark.id() == id && watermark.zxid() >= zxid));
    }
}
