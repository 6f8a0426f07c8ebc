package dev.quorate.ensemble.lifecycle;

import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.rollback.WatermarkSender;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the periodic work of the {@link DiskRollbackDetector}. It has its own thread so that neither the loop nor the log
 * waits for the watermark file.
 */
public final class WatermarkThread {
    private final DiskRollbackDetector detector;
    private final WatermarkSender sender;
    private final Executor loop;
    private final Thread thread =
            Thread.ofPlatform().name("watermarks").daemon().unstarted(this::run);
    private final CountDownLatch closing = new CountDownLatch(1);

    public WatermarkThread(DiskRollbackDetector detector, WatermarkSender sender, Executor loop) {
        this.detector = detector;
        this.sender = sender;
        this.loop = loop;
    }

    public void start() {
        thread.start();
    }

    /** Stops the thread after a final write of the watermarks. */
    public void close() throws InterruptedException {
        closing.countDown();
        thread.join();
    }

    private void run() {
        try {
            while (!closing.await(DiskRollbackDetector.INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                loop.execute(() -> detector.announce(sender));
                detector.persist();
            }
            detector.persist();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
