package dev.quorate.ensemble.lifecycle;

import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import java.util.concurrent.Semaphore;

/** Writes the watermark file of the {@link DiskRollbackDetector}, so that neither the loop nor the log waits for it. */
public final class WatermarkThread {
    private final DiskRollbackDetector detector;
    private final Thread thread =
            Thread.ofPlatform().name("watermarks").daemon().unstarted(this::run);
    private final Semaphore requests = new Semaphore(0);
    private volatile boolean closing;

    public WatermarkThread(DiskRollbackDetector detector) {
        this.detector = detector;
    }

    public void start() {
        thread.start();
    }

    /** Never blocks. One write serves all requests that wait. */
    public void requestWrite() {
        requests.release();
    }

    /** Stops the thread after a final write of the watermarks. */
    public void close() throws InterruptedException {
        closing = true;
        requestWrite();
        thread.join();
    }

    private void run() {
        boolean last = false;
        while (!last) {
            requests.acquireUninterruptibly();
            requests.drainPermits();
            last = closing;
            detector.persist();
        }
    }
}
