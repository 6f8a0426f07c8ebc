package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus.Phase;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Says why a leader has not raised the feature level to 3. The rules are those of the server's {@code LevelRaiser}. */
final class LevelNote {
    private static final Set<Phase> MIGRATING = Set.of(Phase.IMPORTING, Phase.EXPORTING, Phase.FENCED);

    /** The version of a configuration that nothing has changed since the bootstrap. */
    private static final long FIRST_VERSION = 0x100000001L;

    private LevelNote() {}

    /** Returns nothing unless this is the status of a leader at a low feature level. */
    static Optional<String> of(MemberStatus status) {
        boolean isLow = status.level() >= FeatureLevel.ONE && status.level() < FeatureLevel.THREE;
        return isLow && status.role() == MemberStatus.Role.LEADER && status.inSync()
                ? Optional.of("The feature level is " + status.level() + ". " + cause(status))
                : Optional.empty();
    }

    private static String cause(MemberStatus leader) {
        if (MIGRATING.contains(leader.migration().phase())) {
            return "The leader raises it when the migration has ended.";
        }
        List<Integer> missing = leader.members().stream()
                .map(MemberStatus.Member::id)
                .filter(id -> id != leader.id()
                        && leader.learners().stream().noneMatch(learner -> learner.id() == id && learner.inSync()))
                .toList();
        if (!missing.isEmpty()) {
            return "The leader raises it when all members are in sync, and waits for " + missing + ".";
        }
        MemberStatus.TreeSize size = leader.treeSize();
        if (leader.level() == FeatureLevel.ONE && size.full()) {
            return "The leader does not raise it, because the tree has " + size.bytes()
                    + " bytes, which is 90% or more of the " + size.limitBytes() + " that level 2 allows."
                    + " Delete znodes, give every voter more memory, or set quorate.treeBytesLimit.";
        }
        if (leader.configVersion() == FIRST_VERSION
                && leader.members().size() == 1
                && !leader.members().getFirst().address().isEmpty()) {
            return "After a raise, no server with an id below " + leader.id()
                    + " could join this single member. Add such servers first, or run 'quorate level --raise "
                    + (leader.level() + 1) + "'.";
        }
        return "The leader raises it as soon as no reconfig is in progress.";
    }
}
