package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.DataLoss;
import dev.quorate.ensemble.zab.Exclusion;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains to users why a member is excluded from the quorum, in the log and in {@code /v1/status}. It turns an
 * {@link Exclusion} into a stable code and a message.
 *
 * @param code the cause, for programs
 * @param message the cause with its details and the remedy, for people; the wording may change between releases
 */
public record ExclusionReason(Code code, String message) {
    private static final int MAX_LISTED_HOLES = 3;
    private static final String RESTORE_OR_RESET =
            "Restore an intact copy of the data directory, or start with an empty one and lose the data";

    /** The causes. Their values are public API ({@code stayOutCode}) and must not change. */
    public enum Code {
        /** The member is still starting. */
        NOT_STARTED("NotStarted"),
        /** A storage operation failed. */
        DISK_FAILED("DiskFailed"),
        /** Log entries are missing, and other members may have them. */
        LOG_DAMAGED("LogDamaged"),
        /** Log entries are missing, and there is no other member to fetch them from. */
        LOG_UNREPAIRABLE("LogUnrepairable"),
        /** Both copies of the epoch file are missing or damaged. */
        EPOCH_FILE_LOST("EpochFileLost"),
        /** The volume is a copy or was restored from a backup. */
        VOLUME_COPIED("VolumeCopied"),
        /** Another member has seen a newer state of this disk. */
        DISK_ROLLED_BACK("DiskRolledBack"),
        /** The disk is empty although the ensemble is already bootstrapped. */
        DISK_EMPTIED("DiskEmptied"),
        /** Acknowledged transactions are missing from the end of the log. */
        LOG_END_LOST("LogEndLost"),
        /** The configuration lists another disk for this member, and no more specific cause is known. */
        DISK_REPLACED("DiskReplaced"),
        /** The member was removed from the ensemble. */
        REMOVED("Removed"),
        /** A forced recovery continued the ensemble without this member's data. */
        SUPERSEDED("Superseded"),

        /** The member's tree differs from that of a majority of its own release. */
        TREE_DIVERGED("TreeDiverged");

        private final String value;

        Code(String value) {
            this.value = value;
        }

        /** Returns the code as the admin API reports it. */
        public String value() {
            return value;
        }
    }

    public static ExclusionReason of(Exclusion exclusion) {
        return switch (exclusion) {
            case Exclusion.NotStarted unused -> new ExclusionReason(Code.NOT_STARTED, "This member has not started");
            case Exclusion.DiskFailed failed ->
                new ExclusionReason(Code.DISK_FAILED, "The disk failed: " + failed.operation());
            case Exclusion.LogDamaged damaged -> logDamaged(damaged);
            case Exclusion.TreeDiverged unused ->
                new ExclusionReason(
                        Code.TREE_DIVERGED,
                        "The tree of this member differs from that of a majority. It still votes, but serves no clients,"
                                + " does not lead and takes no snapshots. Copy its data directory for a bug report,"
                                + " then replace its data");
            case Exclusion.Superseded unused ->
                new ExclusionReason(
                        Code.SUPERSEDED,
                        "The ensemble was recovered without the data of this member, which is waiting for the leader of"
                                + " the recovered ensemble. If this member was declared lost, shut it down permanently");
            case Exclusion.Removed removed ->
                new ExclusionReason(
                        Code.REMOVED,
                        "Member " + MemberIds.number(removed.memberId()) + " is not part of the ensemble any more"
                                + " (configuration " + Zxid.text(removed.version())
                                + "). Shut it down permanently. To add"
                                + " it again, give it a new id above " + removed.highestId());
            case Exclusion.AwaitingResync waiting ->
                newIncarnation(waiting.memberId(), waiting.dataLoss(), resyncAdvice(waiting));
            case Exclusion.AwaitingReadmission waiting ->
                newIncarnation(
                        waiting.memberId(),
                        waiting.dataLoss(),
                        "It is in sync, but has no vote until a configuration change readmits it");
        };
    }

    private static ExclusionReason logDamaged(Exclusion.LogDamaged damaged) {
        List<Integer> unreachable = MemberIds.numbers(damaged.unreachableVoters());
        String peers = "Connected members: " + MemberIds.numbers(damaged.connected())
                + (unreachable.isEmpty() ? "" : ". Unreachable voters: " + unreachable);
        Hole first = damaged.holes().getFirst();
        if (first.isLastWrite()) {
            return new ExclusionReason(
                    Code.LOG_DAMAGED,
                    "The last write in the log of this member, after zxid " + Zxid.text(first.afterZxid())
                            + ", is damaged, and may have been acknowledged. The member waits until it has fetched the"
                            + " write, the others elect a leader, or all voters answer that they lack it. " + peers);
        }
        String damage = "The log of this member is damaged: transactions are missing " + describe(damaged.holes());
        if (damaged.connected().isEmpty() && unreachable.isEmpty()) {
            return new ExclusionReason(
                    Code.LOG_UNREPAIRABLE,
                    damage + ". There is no other member to fetch them from. " + RESTORE_OR_RESET);
        }
        return new ExclusionReason(Code.LOG_DAMAGED, damage + ". It cannot lead until it has fetched them. " + peers);
    }

    private static String describe(List<Hole> holes) {
        String listed =
                holes.stream().limit(MAX_LISTED_HOLES).map(Hole::toString).collect(Collectors.joining(", "));
        int unlisted = holes.size() - MAX_LISTED_HOLES;
        return unlisted > 0 ? listed + " and in " + unlisted + " more places" : listed;
    }

    /** The member has lost its history, so the ensemble may have voters that it does not know. */
    private static String resyncAdvice(Exclusion.AwaitingResync waiting) {
        if (waiting.voters().equals(List.of(waiting.memberId()))) {
            return "It knows of no other voter to resynchronize it from. If the ensemble has other members, start them."
                    + " If not, there are two options. " + RESTORE_OR_RESET;
        }
        return "It is waiting for a leader to resynchronize and readmit it. That needs a majority of the current voters"
                + " with their data, or a forced recovery (POST /v1/recover). It knows of the voters "
                + MemberIds.numbers(waiting.voters()) + ", which may be outdated";
    }

    private static ExclusionReason newIncarnation(int memberId, @Nullable String dataLoss, String state) {
        String cause = dataLoss == null
                ? "The configuration lists another disk for member " + MemberIds.number(memberId)
                : DataLoss.describe(dataLoss);
        return new ExclusionReason(
                codeOf(dataLoss == null ? null : DataLoss.of(dataLoss)),
                cause + ". This member runs under a new disk incarnation. " + state);
    }

    private static Code codeOf(@Nullable DataLoss dataLoss) {
        return switch (dataLoss) {
            case null -> Code.DISK_REPLACED;
            case EPOCH_FILE_LOST -> Code.EPOCH_FILE_LOST;
            case VOLUME_COPIED -> Code.VOLUME_COPIED;
            case DISK_ROLLED_BACK -> Code.DISK_ROLLED_BACK;
            case DISK_EMPTIED -> Code.DISK_EMPTIED;
            case LOG_END_LOST -> Code.LOG_END_LOST;
        };
    }
}
