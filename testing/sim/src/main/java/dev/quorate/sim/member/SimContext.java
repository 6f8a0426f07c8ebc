package dev.quorate.sim.member;

import dev.quorate.sim.check.Invariants;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.fault.FaultCounts;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.kernel.Trace;
import dev.quorate.sim.network.SimNetwork;

/**
 * The simulated environment and the checkers that all members of a run share.
 *
 * @param watermarkRandom the random stream for the nonces and files of disk-rollback detection
 */
public record SimContext(
        Scheduler scheduler,
        Trace trace,
        SimNetwork network,
        Invariants invariants,
        SessionCheck sessions,
        EnsembleSettings settings,
        FaultCounts faultCounts,
        SimRandom watermarkRandom) {}
