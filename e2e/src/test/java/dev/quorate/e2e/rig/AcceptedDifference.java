package dev.quorate.e2e.rig;

import static dev.quorate.e2e.rig.FaultSummary.LEADER;
import static dev.quorate.e2e.rig.Outcome.Milestone.LOCK_FREE;

import dev.quorate.e2e.rig.ClientEvents.DeadLockHolder;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of faults in which Quorate may be worse than a reference, and by how much. The table in
 * {@code docs/internals/rig.md} has a row with the reason for each. An entry never names a seed.
 */
enum AcceptedDifference {
    OVERLOADED_LEADER_LINKS(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            return probe.position() == LEADER && faults.overloadsLeaderLinks() ? new Bound(20_000, 1, 0) : Bound.NONE;
        }
    },
    STARVED_LEADER(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            if (probe.position() != LEADER || !faults.starvesLeader()) {
                return Bound.NONE;
            }
            return faults.scenario().tls() && faults.hasLargeWrites()
                    ? new Bound(25_000, 1, 0)
                    : new Bound(8_000, 0, 0);
        }
    },
    LEADER_RETURNS_LATE(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            return probe.position() == LEADER && faults.cutOffMs(LEADER) >= probe.timeoutMs() / 2
                    ? new Bound(0, 1, 0)
                    : Bound.NONE;
        }
    },
    LEADER_OUTLASTS_SESSION(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            boolean isStranded = probe.position() == LEADER && probe.library().usesOnePlainPort();
            return isStranded && faults.cutOffMs(LEADER) >= probe.timeoutMs() ? new Bound(0, 1, 1) : Bound.NONE;
        }
    },
    COLD_TLS_BURST(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            return faults.hasTlsCrowd() ? new Bound(3_000, 0, 0) : Bound.NONE;
        }
    },
    OUTAGE_BEFORE_EXPIRY(Reference.ZOOKEEPER) {
        @Override
        int lockDelayMs(FaultSummary faults, DeadLockHolder holder) {
            return Math.min(faults.cutOffMs(LEADER), ZooKeeperApiServer.LINK_TIMEOUT_MS);
        }
    },
    HOLDER_FAILS_WITH_MEMBER(null) {
        @Override
        int lockDelayMs(FaultSummary faults, DeadLockHolder holder) {
            return faults.cutOffMs(holder.position()) > 0 ? holder.timeoutSeconds() * 1_000 / 3 : 0;
        }
    },
    CUT_OFF_MEMBER_KEEPS_CLIENTS(Reference.RELEASE_BEFORE_0_6) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            int keptMs = Math.min(faults.cutOffMs(probe.position()), ZooKeeperApiServer.LINK_TIMEOUT_MS);
            return keptMs > 0 ? new Bound(keptMs + 3_000, 0, 0) : Bound.NONE;
        }
    };

    /** The most that a probe may see on Quorate. */
    record Bound(int waitMs, int disconnects, int expiries) {
        static final Bound NONE = new Bound(0, 0, 0);

        boolean covers(Finding.Kind kind, Experience seen) {
            // Some libraries never open a new session, so their wait has no end.
            boolean hasAcceptedExpiry = seen.expiries() > 0 && seen.expiries() <= expiries;
            return hasAcceptedExpiry
                    || switch (kind) {
                        case WAIT -> seen.longestWaitMs() <= waitMs;
                        case ERROR, DISCONNECT -> seen.disconnects() > 0 && seen.disconnects() <= disconnects;
                        case EXPIRY, LOCK, CATCH_UP -> false;
                    };
        }
    }

    /** Null if it is accepted against every reference. */
    private final @Nullable Reference against;

    AcceptedDifference(@Nullable Reference against) {
        this.against = against;
    }

    Bound bound(FaultSummary faults, Probe probe) {
        return Bound.NONE;
    }

    /** Returns how much later a dead client's lock may be free, beyond the usual allowance. */
    int lockDelayMs(FaultSummary faults, DeadLockHolder holder) {
        return 0;
    }

    /** Returns the entry within whose bound the finding is. */
    static Optional<AcceptedDifference> covering(
            Finding finding, Scenario scenario, Reference reference, Outcome ours, Outcome theirs) {
        return Stream.of(values())
                .filter(each -> each.against == null || each.against == reference)
                .filter(each -> each.covers(finding, new FaultSummary(scenario), ours, theirs))
                .findFirst();
    }

    private boolean covers(Finding finding, FaultSummary faults, Outcome ours, Outcome theirs) {
        if (finding.kind() == Finding.Kind.LOCK) {
            long excessMs = ours.ms(LOCK_FREE) - theirs.ms(LOCK_FREE) - Finding.LOCK_ALLOWANCE_MS;
            return faults.events(DeadLockHolder.class).anyMatch(holder -> excessMs <= lockDelayMs(faults, holder));
        }
        return finding.probe() != Finding.NO_PROBE
                && bound(faults, faults.scenario().probes().get(finding.probe()))
                        .covers(finding.kind(), ours.probes().get(finding.probe()));
    }
}
