package dev.quorate.sim.inject;

import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimBuilds;
import dev.quorate.sim.member.SimMember;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Injects upgrades and downgrades between two server builds, and checks that the feature level rises only when all
 * members support it. Members first switch between the builds at random. Later an administrator starts to request
 * feature level 2, and from then on members only upgrade.
 */
public final class UpgradeFaults {
    private static final long NOTICED_NS = 5_000_000_000L;

    private final List<SimMember> members;
    private final List<SimMember> allMembers;
    private final Consumer<SimMember> restart;
    private final LongSupplier nowNs;
    private boolean raising;
    private long downgradedNs;
    private int level;

    /**
     * @param members the live list of members
     * @param allMembers current, removed and reserve members
     * @param restart crashes a member and schedules its restart
     */
    UpgradeFaults(
            List<SimMember> members, List<SimMember> allMembers, Consumer<SimMember> restart, LongSupplier nowNs) {
        this.nowNs = nowNs;
        this.members = members;
        this.allMembers = allMembers;
        this.restart = restart;
    }

    /** Assigns each member its initial build. */
    void assignBuilds(SimRandom random) {
        allMembers.forEach(member -> member.install(random.chance(0.5) ? SimBuilds.OLDER : SimBuilds.NEWER));
    }

    /** Returns false if nothing changed. */
    boolean inject(SimRandom random) {
        SimMember member = random.pick(members);
        if (!raising) {
            boolean installed = install(member, member.build() == SimBuilds.OLDER ? SimBuilds.NEWER : SimBuilds.OLDER);
            // A partitioned leader needs some time to notice that a member was downgraded.
            raising = random.chance(0.2) && nowNs.getAsLong() - downgradedNs > NOTICED_NS;
            return installed;
        }
        if (random.chance(0.6)) {
            return install(member, SimBuilds.NEWER);
        }
        member.raiseLevel(SimBuilds.NEWER, outcome -> {});
        return member.process() != null;
    }

    private boolean install(SimMember member, int build) {
        if (member.build() == build) {
            return false;
        }
        member.install(build);
        downgradedNs = build == SimBuilds.OLDER ? nowNs.getAsLong() : downgradedNs;
        restart.accept(member);
        return true;
    }

    /** Whether the second feature level may be requested. */
    public boolean isRaising() {
        return raising;
    }

    /** Checks that a request in a quiet phase succeeded if all members support the feature level, and only then. */
    public void checkAnswer(Configuration before, Outcome outcome) {
        boolean refused = outcome instanceof Outcome.Failed failed
                && failed.error()
                        == (before.level() < SimBuilds.NEWER
                                ? ErrorCode.NEW_CONFIG_NO_QUORUM
                                : ErrorCode.BAD_ARGUMENTS);
        boolean possible = before.level() < SimBuilds.NEWER && isSupportedByAll(before);
        InvariantViolation.unless(
                possible ? outcome instanceof Outcome.Reconfigured : refused,
                () -> "Wrong answer to a request for feature level 2 in configuration %s: %s"
                        .formatted(before, outcome));
    }

    private boolean isSupportedByAll(Configuration configuration) {
        return configuration.members().stream().allMatch(member -> build(member) >= SimBuilds.NEWER);
    }

    private int build(ConfigMember member) {
        return allMembers.get(member.id() - 1).build();
    }

    /** Checks that all members support a committed feature level, and that no transaction needs a higher one. */
    public void onCommit(Entry entry) {
        try {
            TxnCodec.decode(entry.payload(), Math.max(SimBuilds.OLDER, level));
        } catch (MalformedPacketException tooNew) {
            throw new InvariantViolation(
                    "A committed transaction is above feature level %d: %s".formatted(level, tooNew.getMessage()));
        }
        Configuration configuration = TxnCodec.configuration(entry);
        if (configuration != null && configuration.level() != level) {
            InvariantViolation.unless(
                    configuration.level() > level && (level == 0 || isSupportedByAll(configuration)),
                    () -> "The feature level changed from %d to %d without support from all members"
                            .formatted(level, configuration.level()));
            level = configuration.level();
        }
    }
}
