package dev.quorate.ensemble.member.rollback;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.zab.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * Records how far a member's disk had advanced during one boot, which is one start of the member. If a later boot finds
 * an older state on that disk, the disk was rolled back.
 *
 * @param id the member's id
 * @param incarnation identifies the disk
 * @param boot the number of starts on this disk, from 1
 * @param nonce a random value of this boot, because a rolled-back disk reuses boot numbers
 * @param zxid the log on the disk reaches at least this zxid
 */
public record DiskWatermark(int id, long incarnation, long boot, long nonce, long zxid) {
    /** Returns the watermark of the state that a starting member has recovered. */
    public static DiskWatermark atStart(int id, Storage.DiskIdentity found, long nonce) {
        return new DiskWatermark(
                id, found.incarnation(), found.boot(), nonce, found.recovered().lastZxid());
    }

    /** Whether both watermarks are of the same member and disk incarnation. */
    public boolean isSameDisk(DiskWatermark other) {
        return id == other.id && incarnation == other.incarnation;
    }

    /** Returns the watermark of the same boot at another zxid. */
    public DiskWatermark at(long reachedZxid) {
        return new DiskWatermark(id, incarnation, boot, nonce, reachedZxid);
    }

    /**
     * Describes why a boot started from an older state than this watermark, or returns null if it did not. The text is
     * sent in the handshake and stored in the epoch file of the rolled-back member.
     *
     * @param start the state that the boot recovered. Its later writes prove nothing, because several rolled-back
     *     members may have elected a leader among themselves
     */
    public @Nullable String evidenceAgainst(DiskWatermark start) {
        if (!isSameDisk(start) || nonce == start.nonce) {
            return null;
        }
        if (start.zxid < zxid) {
            return "it had the log up to " + Zxid.text(zxid) + ", and started with one up to " + Zxid.text(start.zxid);
        }
        return start.boot > boot
                ? null
                : "it had reached boot number " + boot + ", but restarted as number " + start.boot;
    }
}
