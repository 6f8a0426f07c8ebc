package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Logs role changes and election results, and records how long elections take. An election lasts from the moment the
 * member starts looking for a leader until it is in sync with a quorum, however many rounds that takes.
 */
final class RoleLog {
    private final Clock clock;
    private final Histogram electionLatency;
    private final Logger log;

    private boolean electing;
    private long electionStartedNs;

    RoleLog(Clock clock, Histogram electionLatency, Logger log) {
        this.clock = clock;
        this.electionLatency = electionLatency;
        this.log = log;
    }

    void onRoleChanged(PeerView previous, PeerView next) {
        if (!electing && next.elections() != previous.elections()) {
            electing = true;
            electionStartedNs = clock.monotonicNs();
        }
        if (next.role() != previous.role() || next.leader() != previous.leader()) {
            // The epoch of the new leader is not established yet. The line at the end of the election gives it.
            log.info(
                    "Role is now {}, leader {}, last logged zxid {}",
                    next.role(),
                    next.leader() == 0 ? "unknown" : Integer.toString(MemberIds.number(next.leader())),
                    Zxid.text(next.lastLoggedZxid()));
        }
        if (next.inSync() && electing) {
            electing = false;
            long durationNs = clock.monotonicNs() - electionStartedNs;
            electionLatency.record(durationNs);
            log.info(
                    "Election finished in {} ms: member {} is the leader, this member is in sync in epoch {} at zxid {}",
                    TimeUnit.NANOSECONDS.toMillis(durationNs),
                    MemberIds.number(next.leader()),
                    next.epoch(),
                    Zxid.text(next.lastLoggedZxid()));
        } else if (next.inSync() && !previous.inSync()) {
            log.info("Back in sync in epoch {}", next.epoch());
        }
        if (next.exclusion() != null && previous.exclusion() == null) {
            log.warn(
                    "This member is excluded from the quorum: {}",
                    ExclusionReason.of(next.exclusion()).message());
        }
    }
}
