package dev.quorate.sim.inject;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimBuilds;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Injects upgrades and downgrades between the server builds, and checks that the feature level rises only when all
 * members support it. Members first switch at random between builds that support the next feature level and builds that
 * do not. Later an administrator starts to request that level, and members only upgrade. The leader requests it too,
 * whenever it sees that all members support it. Once it is committed, the switching begins again.
 */
public final class UpgradeFaults {
    /** A partitioned leader needs this long to notice that a member was downgraded. */
    private static final long NOTICED_NS = 5_000_000_000L;

    private final List<SimMember> members;
    private final List<SimMember> allMembers;
    private final Consumer<SimMember> restart;
    private final LongSupplier nowNs;
    private final SimRandom buildRandom;
    /** While set, no member is downgraded, so that a request for the next feature level can succeed. */
    private boolean raising;

    private record Support(int member, int level) {}

    /** When a downgrade last ended a member's support for a feature level. */
    private final Map<Support, Long> supportEndedNs = new HashMap<>();

    /** When each request for a feature level was committed, by zxid. */
    private final Map<Long, Long> requestedNs = new HashMap<>();

    /** The committed feature level; 0 before bootstrap. */
    private int level;

    /**
     * @param members the live list of members
     * @param allMembers current, removed and reserve members
     * @param restart crashes a member and schedules its restart
     * @param buildRandom chooses among the builds that an upgrade or a downgrade may install
     */
    UpgradeFaults(
            List<SimMember> members,
            List<SimMember> allMembers,
            Consumer<SimMember> restart,
            LongSupplier nowNs,
            SimRandom buildRandom) {
        this.buildRandom = buildRandom;
        this.nowNs = nowNs;
        this.members = members;
        this.allMembers = allMembers;
        this.restart = restart;
    }

    /** Assigns each member its initial build, which is at least {@code oldest}. */
    void assignBuilds(SimRandom random, int oldest) {
        allMembers.forEach(member -> member.install(random.chance(0.5) ? oldest : newerBuild()));
    }

    /** Returns false if nothing changed. */
    boolean inject(SimRandom random) {
        SimMember member = random.pick(members);
        if (!raising) {
            install(member, member.build() < nextLevel() ? newerBuild() : olderBuild());
            raising = random.chance(0.2);
            return true;
        }
        if (random.chance(0.6)) {
            boolean outdated = member.build() < nextLevel();
            if (outdated) {
                install(member, newerBuild());
            }
            return outdated;
        }
        member.raiseLevel(nextLevel(), outcome -> {});
        return member.process() != null;
    }

    /** Returns a build that supports the next feature level. It may skip a release. */
    private int newerBuild() {
        return (int) buildRandom.between(nextLevel(), SimBuilds.NEWEST);
    }

    /** Returns a build that lacks the next feature level. One that also lacks the committed level must exit. */
    private int olderBuild() {
        return buildRandom.chance(0.8) ? nextLevel() - 1 : SimBuilds.OLDEST;
    }

    private void install(SimMember member, int build) {
        for (int lost = build + 1; lost <= member.build(); lost++) {
            supportEndedNs.put(new Support(member.id(), lost), nowNs.getAsLong());
        }
        member.install(build);
        restart.accept(member);
    }

    /** The feature level to request. At the highest level it is that one, and the request must be refused. */
    private int nextLevel() {
        return Math.clamp(level + 1, SimBuilds.OLDEST + 1, SimBuilds.NEWEST);
    }

    void checkRaise(SimEnsemble ensemble) {
        if (level < SimBuilds.NEWEST) {
            ensemble.await(
                    "the leader to raise the feature level", () -> ensemble.hasConverged() && isLevelFinal(ensemble));
        }
        if (raising) {
            raiseAndCheck(ensemble);
        }
    }

    /** Whether the leader has raised the feature level as far as it must. */
    private boolean isLevelFinal(SimEnsemble ensemble) {
        SimMember leader = ensemble.leader();
        SimProcess process = leader == null ? null : leader.process();
        if (process == null) {
            return false;
        }
        Status status = process.status();
        Configuration current = status.membership().configuration();
        return !isSupportedByAll(current, current.level() + 1)
                || (current.level() == FeatureLevel.ONE && status.tree().size().isFull())
                || (current.hasAlwaysBeenAlone() && status.identity().id() > 1)
                || members.stream().anyMatch(SimMember::isExcluded);
    }

    /** Requests the next feature level, which must succeed if and only if all members support it. */
    void raiseAndCheck(SimEnsemble ensemble) {
        SimMember leader = ensemble.leader();
        Configuration before = ensemble.context().invariants().configuration();
        if (leader == null || before == null || members.stream().anyMatch(SimMember::isExcluded)) {
            return;
        }
        List<Outcome> answers = new ArrayList<>();
        int requested = nextLevel();
        int committedBefore = ensemble.context().invariants().committed().size();
        leader.raiseLevel(requested, answers::add);
        ensemble.await("the answer to a feature level request", () -> !answers.isEmpty());
        // A server that has only now rejoined may still have held a request from the fault phase.
        boolean wasAlone = ensemble.context().invariants().committed().stream()
                        .skip(committedBefore)
                        .map(entry -> SessionCheck.decode(entry).command())
                        .filter(command -> command instanceof Command.RaiseLevel || command instanceof Command.Reconfig)
                        .count()
                <= 1;
        if (wasAlone) {
            checkAnswer(before, requested, answers.getFirst());
        }
        ensemble.await("members to converge", ensemble::hasConverged);
        if (!wasAlone) {
            checkRaise(ensemble);
        }
    }

    private void checkAnswer(Configuration before, int requested, Outcome outcome) {
        boolean refused = outcome instanceof Outcome.Failed failed
                && failed.error()
                        == (before.level() < requested ? ErrorCode.NEW_CONFIG_NO_QUORUM : ErrorCode.BAD_ARGUMENTS);
        boolean possible = before.level() < requested && isSupportedByAll(before, requested);
        InvariantViolation.unless(
                possible ? outcome instanceof Outcome.Reconfigured : refused,
                () -> "Wrong answer to a request for feature level %d in configuration %s: %s"
                        .formatted(requested, before, outcome));
    }

    private boolean isSupportedByAll(Configuration configuration, int wanted) {
        return configuration.members().stream().allMatch(member -> build(member) >= wanted);
    }

    /** The leader looks at the members after the request is committed. A member that is downgraded later must exit. */
    private boolean wasSupportedByAll(Command.Final raise) {
        Long sinceNs = requestedNs.get(raise.change());
        return sinceNs != null
                && raise.members().stream()
                        .allMatch(member -> build(member) >= raise.level()
                                || supportEndedNs.getOrDefault(new Support(member.id(), raise.level()), Long.MIN_VALUE)
                                        >= sinceNs - NOTICED_NS);
    }

    private int build(ConfigMember member) {
        return allMembers.get(member.id() - 1).build();
    }

    /** Checks that all members support a committed feature level, and that no transaction needs a higher one. */
    public void onCommit(Entry entry) {
        Command command;
        try {
            command = TxnCodec.decode(entry.payload(), Math.max(SimBuilds.OLDEST, level))
                    .command();
        } catch (MalformedPacketException tooNew) {
            throw new InvariantViolation(
                    "A committed transaction is above feature level %d: %s".formatted(level, tooNew.getMessage()));
        }
        if (command instanceof Command.RaiseLevel) {
            requestedNs.put(entry.zxid(), nowNs.getAsLong());
        }
        Configuration configuration = TxnCodec.configuration(entry);
        if (configuration != null && configuration.level() != level) {
            InvariantViolation.unless(
                    configuration.level() > level
                            && (level == 0 || (command instanceof Command.Final raise && wasSupportedByAll(raise))),
                    () -> "The feature level changed from %d to %d without support from all members"
                            .formatted(level, configuration.level()));
            raising &= configuration.level() < nextLevel();
            level = configuration.level();
        }
    }
}
