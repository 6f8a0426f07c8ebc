package dev.quorate.ensemble;

import dev.quorate.ensemble.member.port.DiskWatermark;
import dev.quorate.ensemble.net.peer.PeerWatermarks;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Members tell each other how far their disks have come, and keep what they hear beyond their own restarts: it is the one
 * that was down, and missed writes, which a disk that has forgotten them must not form a quorum with. On a thread of its
 * own, so that neither the loop nor the log waits for it; and no member ends over this file.
 */
final class DiskRollbackDetector {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRollbackDetector.class);
    private static final int ROUND_MS = 500;

    private final PeerWatermarkFile file;
    private final PeerWatermarks lives;
    private final Thread thread;
    private final CountDownLatch closing = new CountDownLatch(1);
    private boolean failing;

    /**
     * @param start this member's life, with what it found on its disk
     * @param tell has the others told how far this member's disk has come; does not block
     */
    DiskRollbackDetector(PeerWatermarkFile file, DiskWatermark start, Runnable tell, PeerWatermarks.Listener listener) {
        this.file = file;
        this.lives = new PeerWatermarks(start, remembered(file), listener);
        this.thread = Thread.ofPlatform().name("witness").daemon().unstarted(() -> run(tell));
    }

    private static List<DiskWatermark> remembered(PeerWatermarkFile file) {
        try {
            return file.read();
        } catch (IOException unreadable) {
            LOG.warn("what this member knew of the disks of the others can't be read: {}", unreadable.toString());
            return List.of();
        }
    }

    PeerWatermarks lives() {
        return lives;
    }

    void start() {
        thread.start();
    }

    /** Returns when all that was heard is written. */
    void close() throws InterruptedException {
        closing.countDown();
        thread.join();
    }

    private void run(Runnable tell) {
        try {
            while (!closing.await(ROUND_MS, TimeUnit.MILLISECONDS)) {
                tell.run();
                save();
            }
            save();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void save() {
        try {
            file.write(lives.all());
            failing = false;
        } catch (IOException failed) {
            if (!failing) {
                LOG.warn("what this member knows of the disks of the others can't be written: {}", failed.toString());
            }
            failing = true;
        }
    }
}
