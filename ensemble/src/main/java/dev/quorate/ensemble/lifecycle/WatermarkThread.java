package dev.quorate.ensemble.lifecycle;

import java.util.concurrent.Semaphore;

/** Writes the watermarks and the record of the server lines, so that neither the loop nor the log waits for them. */
public final class WatermarkThread {
    private final Runnable persist;
    private final Thread thread =
            Thread.ofPlatform().name("watermarks").daemon().unstarted(this::run);
    private final Semaphore requests = new Semaphore(0);
    private volatile boolean closing;

    public WatermarkThread(Runnable persist) {
        this.persist = persist;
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
            persist.run();
        }
    }
}
