package dev.quorate.admin.diagnosis;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.ReplyText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a member's status says about its health. It does not change with the load, and its size is bounded.
 *
 * @param clusterId empty before bootstrap
 * @param exclusion why the member is excluded from the quorum, or null
 * @param divergence how its tree differs from those of other members, as a predicate; null if it knows of no difference
 */
public record Vitals(
        String clusterId,
        boolean inSync,
        @Nullable String exclusion,
        Access access,
        boolean diskShort,
        boolean writesRefused,
        List<Pressure> pressures,
        @Nullable String divergence) {

    private static final int MAX_CLUSTER_ID_CHARS = 256;

    /** Whether a migration keeps clients out. */
    public enum Access {
        OPEN,
        /** The import was aborted, or has copied nothing yet. */
        IMPORT_EMPTY,
        IMPORTING,
        FENCED
    }

    /** Accepts the status of any release. */
    public static Vitals of(MemberStatus status) {
        String exclusion = status.stayOutReason();
        return new Vitals(
                ReplyText.shorten(status.clusterId(), MAX_CLUSTER_ID_CHARS),
                status.inSync(),
                exclusion == null ? null : ReplyText.shorten(exclusion),
                access(status.migration()),
                status.diskShort(),
                status.writesRefused(),
                Pressure.of(status),
                null);
    }

    private static Access access(@Nullable MigrationStatus migration) {
        if (migration != null && migration.phase() == MigrationStatus.Phase.IMPORTING) {
            return migration.batches() > 0 ? Access.IMPORTING : Access.IMPORT_EMPTY;
        }
        return migration != null && migration.phase() == MigrationStatus.Phase.FENCED ? Access.FENCED : Access.OPEN;
    }

    public boolean isServing() {
        return inSync && exclusion == null;
    }
}
