package dev.quorate.admin.diagnosis;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MemberStatus.ServerLines.Line;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.ReplyText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a member's status says about its health. It does not change with the load, and its size is bounded.
 *
 * @param clusterId empty before bootstrap
 * @param exclusion why the member is excluded from the quorum, or null
 * @param dialFailures empty while the member has a leader
 * @param unlistedServers those that get no data from this member on a new link, or this one if it gets none
 * @param divergence null unless it knows that the trees of some members differ
 */
public record Vitals(
        String clusterId,
        boolean inSync,
        @Nullable String exclusion,
        Access access,
        boolean diskShort,
        boolean writesRefused,
        List<Pressure> pressures,
        List<MemberStatus.SlowLink> slowLinks,
        List<MemberStatus.Twin> twins,
        List<MemberStatus.DialFailure> dialFailures,
        List<Integer> unappliedLines,
        List<Line> separateTrees,
        List<Integer> unlistedServers,
        List<MemberStatus.UnusableFile> unusableFiles,
        @Nullable Divergence divergence) {

    private static final int MAX_CLUSTER_ID_CHARS = 256;
    private static final int MAX_MEMBERS = 128;
    private static final int MAX_FILES = 16;
    private static final int MAX_HOST_CHARS = 64;

    /** Whether a migration keeps clients out. */
    public enum Access {
        OPEN,
        /** The import was aborted, or has copied nothing yet. */
        IMPORT_EMPTY,
        IMPORTING,
        FENCED
    }

    /**
     * @param members those that disagree with a majority, or with each other if there is none
     * @param stopped whether this member serves no clients because of its tree. It still votes
     * @param quarantined whether this member keeps its earlier, disputed history
     */
    public record Divergence(List<Integer> members, boolean stopped, boolean quarantined) {}

    public static Vitals of(MemberStatus status) {
        String exclusion = status.stayOutReason();
        var lines = status.serverLines();
        return new Vitals(
                ReplyText.shorten(status.clusterId(), MAX_CLUSTER_ID_CHARS),
                status.inSync(),
                exclusion == null ? null : ReplyText.shorten(exclusion),
                access(status.migration()),
                status.diskShort(),
                status.writesRefused(),
                Pressure.of(status),
                status.slowLinks().stream().limit(MAX_MEMBERS).toList(),
                twins(status),
                dialFailures(status),
                lines == null
                        ? List.of()
                        : lines.unapplied().stream().limit(MAX_MEMBERS).toList(),
                lines == null ? List.of() : separateTrees(lines),
                lines == null ? List.of() : unlistedServers(status.id(), lines),
                unusableFiles(status),
                divergence(status));
    }

    private static List<Line> separateTrees(MemberStatus.ServerLines lines) {
        return lines.listed().stream()
                .filter(line -> lines.separateTrees().contains(line.id()))
                .limit(MAX_MEMBERS)
                .map(line -> new Line(line.id(), ReplyText.shorten(line.address())))
                .toList();
    }

    private static List<Integer> unlistedServers(int id, MemberStatus.ServerLines lines) {
        return lines.refusedBy().isEmpty()
                ? lines.refused().stream().limit(MAX_MEMBERS).toList()
                : List.of(id);
    }

    private static List<MemberStatus.Twin> twins(MemberStatus status) {
        return status.twins().stream()
                .limit(MAX_MEMBERS)
                .map(twin -> new MemberStatus.Twin(twin.member(), ReplyText.shorten(twin.host(), MAX_HOST_CHARS)))
                .toList();
    }

    private static List<MemberStatus.DialFailure> dialFailures(MemberStatus status) {
        return status.leader() != 0
                ? List.of()
                : status.dialFailures().stream()
                        .limit(MAX_MEMBERS)
                        .map(failure -> new MemberStatus.DialFailure(
                                failure.member(), failure.kind(), ReplyText.shorten(failure.message())))
                        .toList();
    }

    private static List<MemberStatus.UnusableFile> unusableFiles(MemberStatus status) {
        return status.unusableFiles() == null
                ? List.of()
                : status.unusableFiles().stream()
                        .limit(MAX_FILES)
                        .map(file ->
                                new MemberStatus.UnusableFile(ReplyText.shorten(file.message()), file.preventsStart()))
                        .toList();
    }

    private static @Nullable Divergence divergence(MemberStatus status) {
        boolean stopped = "TreeDiverged".equals(status.stayOutCode());
        if (status.divergence() == null) {
            return stopped ? new Divergence(List.of(status.id()), true, false) : null;
        }
        return new Divergence(
                status.divergence().members().stream().limit(MAX_MEMBERS).toList(),
                stopped,
                status.divergence().quarantined());
    }

    boolean isStoppedForItsTree() {
        return divergence != null && divergence.stopped();
    }

    private static Access access(MigrationStatus migration) {
        if (migration.phase() == MigrationStatus.Phase.IMPORTING) {
            return migration.batches() > 0 ? Access.IMPORTING : Access.IMPORT_EMPTY;
        }
        return migration.phase() == MigrationStatus.Phase.FENCED ? Access.FENCED : Access.OPEN;
    }

    public boolean isServing() {
        return inSync && exclusion == null;
    }
}
