package dev.quorate.sim.disk;

import java.io.IOException;

/** The faults injected into one disk: which operations currently fail, and whether files were lost. */
public final class DiskFaultState {
    private long unreadableUntilNs;
    private long fullUntilNs;
    private long capacityBytes;
    private long boundedUntilNs;
    private long forceFailsUntilNs;
    private boolean lostFiles;
    private boolean recoveredSinceLoss;
    private boolean everFaulty;
    private boolean hasGarbageInLog;

    public void unreadableUntil(long timeNs) {
        unreadableUntilNs = timeNs;
        everFaulty = true;
    }

    public void fullUntil(long timeNs) {
        fullUntilNs = timeNs;
        everFaulty = true;
    }

    /** Limits the total size of all files until the given time. */
    void boundedUntil(long timeNs, long bytes) {
        boundedUntilNs = timeNs;
        capacityBytes = bytes;
        everFaulty = true;
    }

    long capacityBytes(long nowNs) {
        return nowNs < boundedUntilNs ? capacityBytes : Long.MAX_VALUE;
    }

    public void forceFailsUntil(long timeNs) {
        forceFailsUntilNs = timeNs;
        everFaulty = true;
    }

    /** Ends all transient faults. */
    public void clearTransient() {
        unreadableUntilNs = 0;
        fullUntilNs = 0;
        boundedUntilNs = 0;
        forceFailsUntilNs = 0;
    }

    void loseFiles() {
        lostFiles = true;
        recoveredSinceLoss = false;
        everFaulty = true;
    }

    /** Records that a process has recovered from the current content. */
    public void onRecovered() {
        recoveredSinceLoss = true;
    }

    /** Called when the member is in sync. If it started after the loss, it has its complete history again. */
    public void onInSync() {
        lostFiles &= !recoveredSinceLoss;
    }

    boolean hasLostFiles() {
        return lostFiles;
    }

    public void setGarbageInLog(boolean has) {
        hasGarbageInLog = has;
    }

    /** Whether a power loss has left garbage in the log since the member last opened a log without holes. */
    public boolean hasGarbageInLog() {
        return hasGarbageInLog;
    }

    void markFaulty() {
        everFaulty = true;
    }

    /** Whether any fault was ever injected. */
    public boolean everFaulty() {
        return everFaulty;
    }

    void checkReadable(long nowNs) throws IOException {
        if (nowNs < unreadableUntilNs) {
            throw new IOException("Input/output error");
        }
    }

    void checkSpace(long nowNs) throws IOException {
        if (nowNs < fullUntilNs) {
            throw new IOException("No space left on device");
        }
    }

    boolean forceFails(long nowNs) {
        return nowNs < forceFailsUntilNs;
    }
}
