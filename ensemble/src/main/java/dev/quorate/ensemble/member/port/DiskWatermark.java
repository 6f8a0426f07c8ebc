package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.zab.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * One start of a member on one disk, and how far that disk has come. A disk that was put back to an older state can't know
 * it; whoever remembers a life that it has forgotten can.
 *
 * @param id the member's id
 * @param incarnation of its disk
 * @param boot how often this disk was started, from 1
 * @param nonce random, drawn at this start: an older state gives a boot number a second time
 * @param zxid the history on the disk reaches at least so far
 */
public record DiskWatermark(int id, long incarnation, long boot, long nonce, long zxid) {
    /** The life that begins with what a member has just found on its disk. */
    public static DiskWatermark begun(int id, Storage.DiskIdentity found, long nonce) {
        return new DiskWatermark(id, found.incarnation(), found.boot(), nonce, found.recovered().lastZxid());
    }

    /** Whether both are lives of one member on one disk. */
    public boolean isOnDiskOf(DiskWatermark other) {
        return id == other.id && incarnation == other.incarnation;
    }

    /** The same life, come so far. */
    public DiskWatermark at(long reachedZxid) {
        return new DiskWatermark(id, incarnation, boot, nonce, reachedZxid);
    }

    /**
     * What shows that a disk has forgotten this life, as a part of a sentence; null when nothing does.
     *
     * @param start a life with what it found on its disk. What it has written since proves nothing: several that were
     *     put back may have elected each other
     */
    public @Nullable String forgottenBy(DiskWatermark start) {
        if (!isOnDiskOf(start) || nonce == start.nonce) {
            return null;
        }
        if (start.zxid < zxid) {
            return "it had the log up to " + Zxid.text(zxid) + ", and started with one up to " + Zxid.text(start.zxid);
        }
        return start.boot > boot
                ? null
                : "it had come to start " + boot + " before, and counts this one as " + start.boot;
    }
}
