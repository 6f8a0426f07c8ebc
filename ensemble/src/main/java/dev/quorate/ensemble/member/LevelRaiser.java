package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.health.TreeCapacity;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.LearnerView;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Lets the leader raise a low feature level, one level at a time, with the request that an administrator would send.
 * Old data, a restore and a restart during bootstrap all yield such a level.
 */
final class LevelRaiser {
    /** Every release that the handshake admits supports this level, so reaching it prevents no rollback. */
    private static final int AUTOMATIC_LEVEL = FeatureLevel.THREE;

    /** A request that fails or is lost is repeated by the next check. */
    private static final long CHECK_INTERVAL_MS = 1_000;

    private final MemberSettings settings;
    private final Logger log;
    private final PeerDriver driver;
    private final Replica replica;
    private final TreeCapacity capacity;
    private final BiConsumer<Command, OutcomeCallback> submitter;
    private final int targetLevel;

    private int checkedLevel;
    private long nextCheckMs;

    /** @param submitter submits a command on behalf of the ensemble */
    LevelRaiser(
            MemberContext context,
            PeerDriver driver,
            Replica replica,
            TreeCapacity capacity,
            BiConsumer<Command, OutcomeCallback> submitter) {
        this.settings = context.settings();
        this.log = context.log();
        this.driver = driver;
        this.replica = replica;
        this.capacity = capacity;
        this.submitter = submitter;
        targetLevel = Math.min(AUTOMATIC_LEVEL, settings.levels().highest());
    }

    /** @param role the view as of the last role change */
    void tick(PeerView role, long nowMs) {
        if (!isResponsible(role) || nowMs < nextTickMs(role)) {
            return;
        }
        checkedLevel = replica.tree().level();
        nextCheckMs = nowMs + CHECK_INTERVAL_MS;
        if (mayRaise(driver.view())) {
            log.info("Raising the feature level to {}: all members are in sync and support it", checkedLevel + 1);
            submitter.accept(new Command.RaiseLevel(checkedLevel + 1), (zxid, outcome) -> {});
        }
    }

    long nextTickMs(PeerView role) {
        if (!isResponsible(role)) {
            return Deadline.NEVER;
        }
        return replica.tree().level() == checkedLevel ? nextCheckMs : Deadline.NOW;
    }

    private boolean isResponsible(PeerView view) {
        int level = replica.tree().level();
        return level > 0 && level < targetLevel && view.role() == PeerView.RoleName.LEADING && view.inSync();
    }

    /** The tool's {@code LevelNote} explains each of these conditions to the administrator. */
    private boolean mayRaise(PeerView view) {
        DataTree tree = replica.tree();
        int next = tree.level() + 1;
        Membership membership = tree.membership();
        if (membership == null || membership.isChanging()) {
            return false;
        }
        Configuration configuration = membership.configuration();
        boolean areAllReady = configuration.members().stream()
                .allMatch(member -> member.id() == settings.id() || isReady(member.id(), next, view));
        boolean isMigrating = tree.migration().isClosed() || tree.migration().phase() == Migration.Phase.EXPORTING;
        // Level 2 introduces the size limit. Level 3 only enlarges it, so a full tree is no reason to wait for that
        // one.
        boolean wouldRefuseWrites =
                next == FeatureLevel.TWO && new Status.TreeSize(tree.sizeBytes(), capacity.limitBytes(), 0).isFull();
        return areAllReady && !isMigrating && !wouldRefuseWrites && !wouldExcludeLowerIds(configuration, view);
    }

    private static boolean isReady(int id, int level, PeerView view) {
        return view.learners().stream()
                .anyMatch(learner -> learner.id() == id && learner.inSync() && learner.level() >= level);
    }

    /**
     * If a single member has an address, only its configuration's version proves that no lower id was ever used, and a
     * raise changes the version. {@code server.0} is rare, so it counts only if it is listed or connected.
     */
    private boolean wouldExcludeLowerIds(Configuration configuration, PeerView view) {
        Stream<Integer> known = Stream.concat(
                settings.seeds().stream().map(PeerAddress::id),
                view.learners().stream().map(LearnerView::id));
        return configuration.hasAlwaysBeenAlone()
                && !configuration.members().getFirst().address().isEmpty()
                && known.reduce(1, Math::min) < settings.id();
    }
}
