package dev.quorate.e2e.rig;

import static dev.quorate.e2e.rig.FaultSummary.LEADER;
import static dev.quorate.e2e.rig.Outcome.Milestone.LOCK_FREE;

import dev.quorate.e2e.rig.ClientEvents.DeadLockHolder;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The kinds of faults in which Quorate may be worse than a reference, and by how much. The table in
 * {@code docs/internals/testing.md#the-network-rig} has a row with the reason for each. An entry never names a seed.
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
            if (!faults.starvesLeader()) {
                return Bound.NONE;
            }
            if (probe.position() != LEADER) {
                return faults.lacksQuorum(voter -> voter == LEADER) ? new Bound(8_000, 0, 0) : Bound.NONE;
            }
            return faults.scenario().tls()
                    ? new Bound(faults.hasLargeWrites() ? 25_000 : 12_000, 1, 0)
                    : new Bound(8_000, 0, 0);
        }
    },
    DELAYED_LEADER_LINKS(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            return probe.position() == LEADER && faults.delaysOnlyLeader()
                    ? new Bound(JOIN_ROUND_TRIPS * faults.roundTripMs(LEADER) + 1_000, 0, 0)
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
    SILENCE_OUTLASTS_LEASE(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            int silenceMs = faults.cutOffMs(probe.position());
            // After the link timeout, ZooKeeper disconnects its clients too.
            int waitMs = Math.min(silenceMs, ZooKeeperApiServer.LINK_TIMEOUT_MS) + reconnectMs(probe);
            return outlastsLease(silenceMs, probe) ? new Bound(waitMs, 1, 0) : Bound.NONE;
        }
    },
    DELAY_OUTLASTS_LEASE(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            int roundTripMs = faults.roundTripMs(probe.position());
            int silenceMs = faults.cutOffMs(probe.position());
            boolean isAlwaysLate = roundTripMs >= probe.timeoutMs() / 3;
            if (isAlwaysLate && (probe.library().usesOnePlainPort() || !faults.hasMemberWithoutDelay())) {
                return new Bound(faults.delayLengthMs() + reconnectMs(probe), Integer.MAX_VALUE, 0);
            }
            boolean rejoins = silenceMs > 0 || (probe.position() == LEADER && faults.delaysOnlyLeader());
            boolean rejoinsLate =
                    rejoins && roundTripMs >= 1_200 && outlastsLease(silenceMs + JOIN_ROUND_TRIPS * roundTripMs, probe);
            return isAlwaysLate || rejoinsLate ? new Bound(probe.timeoutMs() + reconnectMs(probe), 1, 0) : Bound.NONE;
        }
    },
    AIOZK_RESUMES_OVER_SLOW_LINKS(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            boolean resumesLate = faults.roundTripMs(probe.position()) > probe.timeoutMs() / 5;
            return probe.library() == Library.AIOZK && resumesLate
                    ? new Bound(faults.delayLengthMs() + reconnectMs(probe), 2, 1)
                    : Bound.NONE;
        }
    },
    CLIENT_MOVES_TO_SLOW_MEMBER(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            boolean moves =
                    faults.restarts(probe.position()) && !probe.library().usesOnePlainPort();
            return moves && probe.writesLargeData() ? new Bound(12 * faults.longestRoundTripMs(), 0, 0) : Bound.NONE;
        }
    },
    COLD_TLS_BURST(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            return faults.hasTlsCrowd() ? new Bound(3_000, 0, 0) : Bound.NONE;
        }
    },
    LARGE_READS_BESIDE_TLS_CROWD(Reference.ZOOKEEPER) {
        @Override
        Bound bound(FaultSummary faults, Probe probe) {
            boolean readsMuch =
                    probe.operation() == Operation.READ && probe.bytes() >= Probe.LARGE_BYTES && probe.sessions() > 1;
            return readsMuch && faults.tlsCrowdConnectsTo(probe.position()) ? new Bound(10_000, 0, 0) : Bound.NONE;
        }
    },
    OUTAGE_BEFORE_EXPIRY(Reference.ZOOKEEPER) {
        @Override
        int lockDelayMs(FaultSummary faults, DeadLockHolder holder) {
            return Math.min(faults.cutOffMs(LEADER), ZooKeeperApiServer.LINK_TIMEOUT_MS);
        }
    },
    HOLDER_FAILS_WITH_MEMBER(Reference.values()) {
        @Override
        int lockDelayMs(FaultSummary faults, DeadLockHolder holder) {
            return faults.cutOffMs(holder.position()) > 0 ? holder.timeoutSeconds() * 1_000 / 3 : 0;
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

    /** Two for the hand-over or the election, one for the missed writes, and one for the request. */
    private static final int JOIN_ROUND_TRIPS = 4;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
    private final Set<Reference> against;

    AcceptedDifference(Reference... against) {
        this.against = Set.of(against);
    }

    /** The lease is two thirds of the timeout. It starts before the fault, and TCP resumes some time after it. */
    private static boolean outlastsLease(int faultMs, Probe probe) {
        return faultMs >= probe.timeoutMs() / 2;
    }

    private static int reconnectMs(Probe probe) {
        return Math.max(5_000, probe.timeoutMs() / 3);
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
                .filter(each -> each.against.contains(reference))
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
