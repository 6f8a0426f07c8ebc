package dev.quorate.ensemble.storage.meta;

import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.InitialMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the epoch file holds.
 *
 * @param owner whose disk this is
 * @param boot how often the member was started on it
 * @param acceptedEpoch the highest epoch that was promised
 * @param currentEpoch the epoch of the history
 * @param history number of the directory that holds the history
 * @param newest header of the newest segment of the log that may hold something acknowledged, kept here too in case
 *     that its file is damaged; null when there is none
 * @param mark a point up to which the log was durable when this was written: a log that ends before is damaged
 */
public record DiskState(
        Owner owner,
        long boot,
        long acceptedEpoch,
        long currentEpoch,
        long history,
        LogFormat.@Nullable SegmentHeader newest,
        LogPoint mark) {

    /**
     * Whose disk this is.
     *
     * @param clusterId empty while neither given nor founded
     * @param initialMembers the founding set; empty while not founded
     * @param memberId the member's id
     * @param incarnation random number of this disk
     * @param pvcUid uid of the claim that holds the data; empty when there is none
     * @param lossReason null unless this member held data under an earlier incarnation that is lost; then what happened, as a
     *     sentence. Such a disk founds nothing
     */
    public record Owner(String clusterId, List<InitialMember> initialMembers, int memberId, long incarnation, String pvcUid,
            @Nullable String lossReason) {

        /** Takes on what is given from outside, where it is. */
        public Owner withConfigured(String givenClusterId, String givenPvcUid) {
            return new Owner(givenClusterId.isEmpty() ? clusterId : givenClusterId, initialMembers, memberId, incarnation,
                    givenPvcUid.isEmpty() ? pvcUid : givenPvcUid, lossReason);
        }
    }

    /** The state of a disk that holds nothing yet. */
    public static DiskState empty(StorageSettings settings, long incarnation) {
        Owner owner = new Owner(settings.clusterId(), List.of(), settings.memberId(), incarnation, settings.pvcUid(),
                null);
        return new DiskState(owner, 0, 0, 0, 1, null, LogPoint.START);
    }

    /** The state of a disk whose member lost what it had, and begins with an empty history under this number. */
    public DiskState reset(long incarnation, long historyNumber, String pvcUid, String lossReason) {
        Owner next = new Owner(owner.clusterId(), List.of(), owner.memberId(), incarnation, pvcUid, lossReason);
        return new DiskState(next, 0, 0, 0, historyNumber, null, LogPoint.START);
    }

    /**
     * The state of a disk that holds nothing, and goes on with a history that was set aside. Promises are kept; so is
     * the incarnation, which has no vote.
     */
    public DiskState restoredFrom(DiskState quarantined) {
        Owner next = new Owner(quarantined.owner.clusterId(), quarantined.owner.initialMembers(), owner.memberId(),
                owner.incarnation(), owner.pvcUid(), owner.lossReason());
        return new DiskState(next, boot, Math.max(acceptedEpoch, quarantined.acceptedEpoch), quarantined.currentEpoch,
                quarantined.history, quarantined.newest, quarantined.mark);
    }

    public DiskState withOwner(Owner next) {
        return new DiskState(next, boot, acceptedEpoch, currentEpoch, history, newest, mark);
    }

    public DiskState withBoot(long next) {
        return new DiskState(owner, next, acceptedEpoch, currentEpoch, history, newest, mark);
    }

    public DiskState withEpochs(long accepted, long current) {
        return new DiskState(owner, boot, accepted, current, history, newest, mark);
    }

    public DiskState withLog(long historyNumber, LogFormat.@Nullable SegmentHeader segment, LogPoint durable) {
        return new DiskState(owner, boot, acceptedEpoch, currentEpoch, historyNumber, segment, durable);
    }

    /** Whether this disk holds nothing that anybody relies on. */
    public boolean isUnused() {
        return owner.initialMembers().isEmpty() && acceptedEpoch == 0 && mark.equals(LogPoint.START);
    }
}
