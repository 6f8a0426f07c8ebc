package dev.quorate.ensemble.storage.meta;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of the {@link EpochFile}: the identity of the disk, the epochs, and the known extent of the log.
 *
 * @param boot how many times the member has started on this disk
 * @param acceptedEpoch the highest epoch that the member has accepted
 * @param currentEpoch the epoch of the stored history
 * @param history the N of the {@code history-N} directory that holds the current history
 * @param newest a copy of the header of the newest segment that may hold acknowledged entries, in case that file is
 *     damaged; null if there is no segment
 * @param mark a point up to which the log was durable when this state was written; a log that ends earlier is damaged
 * @param comparison what the member knows from comparing trees
 */
public record DiskState(
        Owner owner,
        long boot,
        long acceptedEpoch,
        long currentEpoch,
        long history,
        LogFormat.@Nullable SegmentHeader newest,
        LogPoint mark,
        Comparison comparison) {

    /**
     * @param verdict the latest one that the member has seen
     * @param isCopy whether the history began with another member's snapshot, and no comparison has confirmed it since
     */
    public record Comparison(DigestVerdict verdict, boolean isCopy) {
        public static final Comparison NONE = new Comparison(DigestVerdict.NONE, false);
    }

    /**
     * Identifies the disk and the member and ensemble that it belongs to.
     *
     * @param clusterId empty until it is configured or the ensemble is bootstrapped
     * @param initialMembers the members that bootstrapped the ensemble; empty before bootstrap
     * @param incarnation a random, non-zero id of this disk
     * @param pvcUid the UID of the PVC that holds the data; empty if there is none
     * @param lossReason how the data of an earlier incarnation was lost, or null if none was. A disk that has lost data
     *     never takes part in a bootstrap
     */
    public record Owner(
            String clusterId,
            List<InitialMember> initialMembers,
            int memberId,
            long incarnation,
            String pvcUid,
            @Nullable String lossReason) {

        /** Returns a copy with the configured cluster id and PVC UID. An empty argument keeps the stored value. */
        public Owner withConfigured(String givenClusterId, String givenPvcUid) {
            return new Owner(
                    givenClusterId.isEmpty() ? clusterId : givenClusterId,
                    initialMembers,
                    memberId,
                    incarnation,
                    givenPvcUid.isEmpty() ? pvcUid : givenPvcUid,
                    lossReason);
        }
    }

    /** Returns the state of a new, empty disk. */
    public static DiskState empty(StorageSettings settings, long incarnation) {
        Owner owner =
                new Owner(settings.clusterId(), List.of(), settings.memberId(), incarnation, settings.pvcUid(), null);
        return new DiskState(owner, 0, 0, 0, 1, null, LogPoint.START, Comparison.NONE);
    }

    /** Returns the state after a data loss: a new incarnation, no epochs, and an empty history. */
    public DiskState reset(long incarnation, long historyNumber, String pvcUid, String lossReason) {
        Owner next = new Owner(owner.clusterId(), List.of(), owner.memberId(), incarnation, pvcUid, lossReason);
        return new DiskState(next, 0, 0, 0, historyNumber, null, LogPoint.START, comparison).withCopy(false);
    }

    /**
     * Returns the state of this reset disk after restoring a quarantined history. The accepted epoch never decreases.
     * The current incarnation, which has no vote, is kept.
     */
    public DiskState restoredFrom(DiskState quarantined) {
        Owner next = new Owner(
                quarantined.owner.clusterId(),
                quarantined.owner.initialMembers(),
                owner.memberId(),
                owner.incarnation(),
                owner.pvcUid(),
                owner.lossReason());
        return new DiskState(
                next,
                boot,
                Math.max(acceptedEpoch, quarantined.acceptedEpoch),
                quarantined.currentEpoch,
                quarantined.history,
                quarantined.newest,
                quarantined.mark,
                new Comparison(comparison.verdict, quarantined.comparison.isCopy));
    }

    public DiskState withOwner(Owner next) {
        return new DiskState(next, boot, acceptedEpoch, currentEpoch, history, newest, mark, comparison);
    }

    public DiskState withBoot(long next) {
        return new DiskState(owner, next, acceptedEpoch, currentEpoch, history, newest, mark, comparison);
    }

    public DiskState withEpochs(long accepted, long current) {
        return new DiskState(owner, boot, accepted, current, history, newest, mark, comparison);
    }

    public DiskState withLog(long historyNumber, LogFormat.@Nullable SegmentHeader segment, LogPoint durable) {
        return new DiskState(owner, boot, acceptedEpoch, currentEpoch, historyNumber, segment, durable, comparison);
    }

    public DiskState withVerdict(DigestVerdict verdict) {
        return with(new Comparison(verdict, comparison.isCopy));
    }

    public DiskState withCopy(boolean isCopy) {
        return with(new Comparison(comparison.verdict, isCopy));
    }

    private DiskState with(Comparison next) {
        return new DiskState(owner, boot, acceptedEpoch, currentEpoch, history, newest, mark, next);
    }

    /** Returns true if the disk holds nothing that other members rely on. */
    public boolean isUnused() {
        return owner.initialMembers().isEmpty() && acceptedEpoch == 0 && mark.equals(LogPoint.START);
    }
}
