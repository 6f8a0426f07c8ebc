package dev.quorate.operator.reconcile;

import dev.quorate.crds.ProblemStatus;
import dev.quorate.operator.status.ProblemStatuses;
import dev.quorate.operator.status.StatusReason;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Notices that another installation manages the same Ensemble, because its Lease keeps returning to the status. */
final class RivalOperator {
    /** An Ensemble that moves to a new installation shows the old Lease once, or twice if the old one was still writing. */
    private static final int OVERWRITES = 3;

    /** Several times the 30 s in which an idle operator reconciles. */
    static final Duration EXPIRY = Duration.ofMinutes(2);

    private @Nullable String lease;
    private String resourceVersion = "";
    private int overwrites;
    private long lastAtMs;

    /**
     * Records that this operator has overwritten a status that named another Lease. Returns whether the warning begins.
     *
     * @param version the resource version of that status, which a stale cache may show several times
     */
    boolean onOverwritten(String other, String version, long nowMs) {
        if (version.equals(resourceVersion)) {
            return false;
        }
        overwrites = hasExpired(nowMs) ? 1 : Math.min(overwrites, OVERWRITES) + 1;
        lease = other;
        resourceVersion = version;
        lastAtMs = nowMs;
        return overwrites == OVERWRITES;
    }

    Optional<ProblemStatus> warning(long nowMs) {
        return overwrites < OVERWRITES || hasExpired(nowMs)
                ? Optional.empty()
                : Optional.of(ProblemStatuses.ofReason(
                        StatusReason.AnotherOperator.name(),
                        false,
                        "Another operator, with the Lease " + lease + ", manages this Ensemble too, and the two"
                                + " overwrite each other's changes. Let only one installation watch this namespace"));
    }

    private boolean hasExpired(long nowMs) {
        return nowMs - lastAtMs > EXPIRY.toMillis();
    }
}
