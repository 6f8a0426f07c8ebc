package dev.quorate.ensemble.member.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.PendingChange;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.LearnerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import java.util.Objects;
import org.assertj.core.groups.Tuple;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the leader's steps in a reconfig. Member N has disk incarnation 10 + N, and member 1 leads three voters. */
class ReconfigDriverTest {
    private static final int TIMEOUT_MS = 1000;
    private static final long CHANGE = 77;
    private static final Configuration CURRENT =
            new Configuration(5, 1, 3, List.of(voter(1), voter(2), voter(3)), null);

    private final ReconfigDriver reconfig = new ReconfigDriver(1, 11, 2, TIMEOUT_MS);

    private static ConfigMember voter(int id) {
        return new ConfigMember(id, 10 + id, true, "h" + id + ":1:2:participant;h" + id + ":3");
    }

    /** Returns a member as a reconfig request names it, without a disk incarnation. */
    private static ConfigMember requested(int id, boolean voter) {
        return new ConfigMember(id, 0, voter, "h" + id + ":1:2;h" + id + ":3");
    }

    private static LearnerView learner(int id) {
        return learner(id, 10 + id, true, true);
    }

    private static LearnerView learner(int id, long disk, boolean inSync, boolean counts) {
        return new LearnerView(id, disk, 1, id <= 3, inSync, counts, 0);
    }

    private static PeerView view(LearnerView... learners) {
        return new PeerView(RoleName.LEADING, 1, 1, 0, true, true, 0, 0, 0, List.of(learners), 1, 0, CURRENT, null);
    }

    private static Membership pending(ConfigMember... members) {
        return pending(1, members);
    }

    private static Membership pending(int level, ConfigMember... members) {
        return new Membership(CURRENT, 0, new PendingChange(CHANGE, new Origin(2, 12, 1), 9, level, List.of(members)));
    }

    private @Nullable Command next(Membership membership, PeerView view, long nowMs) {
        return reconfig.next(membership, view, nowMs);
    }

    private static Command.Joint joint(@Nullable Command ordered) {
        assertThat(ordered).isInstanceOf(Command.Joint.class);
        return (Command.Joint) Objects.requireNonNull(ordered);
    }

    @Test
    void reconfigWaitsUntilOneOfItsVotersHasATree() {
        var loading = new LearnerView(4, 14, 1, false, true, true, 0, false);
        Membership toTheLoadingOne = pending(requested(4, true));
        assertThat(next(toTheLoadingOne, view(learner(2), loading), 0)).isNull();

        Membership besideAnother = pending(requested(2, true), requested(4, true));
        assertThat(next(besideAnother, view(learner(2), loading), 0)).isInstanceOf(Command.Joint.class);
    }

    /** It counts as in sync while it loads its tree, and only then exits. */
    @Test
    void memberThatLacksTheActiveFeatureLevelGetsNoVote() {
        var raised = new Configuration(5, 2, 3, CURRENT.members(), null);
        var two = new LearnerView(2, 12, 2, true, true, true, 0);
        var emptied = new LearnerView(3, 99, 1, true, true, true, 0, false);
        var added = new LearnerView(4, 14, 1, false, true, true, 0, false);
        var view = new PeerView(
                RoleName.LEADING, 1, 1, 0, true, true, 0, 0, 0, List.of(two, emptied, added), 1, 0, raised, null);
        var change = new PendingChange(
                CHANGE,
                new Origin(2, 12, 1),
                9,
                2,
                List.of(requested(1, true), requested(2, true), requested(4, true)));

        assertThat(next(new Membership(raised, 0, change), view, 0)).isNull();
        assertThat(next(new Membership(raised, 0, null), view, 0)).isNull();
    }

    @Test
    void nothingIsProposedWithoutAReconfig() {
        assertThat(next(new Membership(CURRENT, 0, null), view(learner(2), learner(3)), 0))
                .isNull();
    }

    @Test
    void reconfigStartsWithVoterIncarnationsOnceAllNewVotersAreInSync() {
        Membership membership =
                pending(requested(1, true), requested(2, true), requested(4, true), requested(5, false));
        assertThat(next(membership, view(learner(2), learner(3)), 0))
                .as("member 4 is not connected")
                .isNull();
        assertThat(next(membership, view(learner(2), learner(4, 14, false, true)), 1))
                .as("member 4 lags")
                .isNull();
        assertThat(next(membership, view(learner(2), learner(4, 14, true, false)), 2))
                .as("member 4 accepted a later epoch")
                .isNull();
        Command.Joint joint = joint(next(membership, view(learner(2), learner(4)), 3));
        assertThat(joint.change()).isEqualTo(CHANGE);
        assertThat(joint.configuration().members()).isEqualTo(CURRENT.members());
        assertThat(joint.configuration().next())
                .extracting(ConfigMember::id, ConfigMember::incarnation)
                .containsExactly(pair(1, 11), pair(2, 12), pair(4, 14), pair(5, 0));
    }

    @Test
    void sharedLoopbackAddressIsProposedAsItWasRequested() {
        Membership membership = pending(new ConfigMember(1, 0, true, "h1:1:2;127.0.0.1.member-1.localhost:3"));
        assertThat(joint(next(membership, view(), 0)).configuration().next())
                .extracting(ConfigMember::address)
                .containsExactly("h1:1:2;127.0.0.1:3");
    }

    private static Tuple pair(int id, long disk) {
        return Tuple.tuple(id, disk);
    }

    @Test
    void stepIsNotProposedAgainBeforeItIsApplied() {
        Membership membership = pending(requested(1, true), requested(2, true));
        PeerView view = view(learner(2), learner(3));
        assertThat(next(membership, view, 0)).isInstanceOf(Command.Joint.class);
        assertThat(next(membership, view, 1)).isNull();
        reconfig.onApplied(new Outcome.ChangeBegun());
        assertThat(next(membership, view, 2)).isInstanceOf(Command.Joint.class);
    }

    @Test
    void reconfigIsAbandonedIfANewVoterDoesNotSyncInTime() {
        Membership membership = pending(requested(1, true), requested(2, true), requested(4, true));
        PeerView view = view(learner(2), learner(3));
        assertThat(next(membership, view, 5)).isNull();
        assertThat(next(membership, view, 4 + TIMEOUT_MS)).isNull();
        assertThat(next(membership, view, 5 + TIMEOUT_MS))
                .isEqualTo(new Command.Abandon(CHANGE, ErrorCode.NEW_CONFIG_NO_QUORUM));
    }

    @Test
    void eachReconfigHasItsOwnTimeout() {
        PeerView view = view(learner(2), learner(3));
        assertThat(next(pending(requested(1, true), requested(4, true)), view, 0))
                .isNull();
        Membership later = new Membership(
                CURRENT,
                0,
                new PendingChange(
                        CHANGE + 1, new Origin(2, 12, 1), 10, 1, List.of(requested(1, true), requested(4, true))));
        assertThat(next(later, view, TIMEOUT_MS)).isNull();
        assertThat(next(later, view, 2L * TIMEOUT_MS)).isInstanceOf(Command.Abandon.class);
    }

    /** ZooKeeper rejects this immediately. Here the remaining voters get the same timeout as new ones. */
    @Test
    void newConfigurationNeedsItsOwnQuorumInSync() {
        Membership membership = pending(requested(2, true), requested(3, true));
        PeerView view = view(learner(2), learner(3, 13, false, true));
        assertThat(next(membership, view, 0))
                .as("member 3 lags, and the leader is being removed")
                .isNull();
        assertThat(next(membership, view, TIMEOUT_MS))
                .isEqualTo(new Command.Abandon(CHANGE, ErrorCode.NEW_CONFIG_NO_QUORUM));
    }

    @Test
    void voterWithAnotherDiskDoesNotCountForTheNewQuorum() {
        Membership membership = pending(requested(2, true), requested(3, true));
        assertThat(next(membership, view(learner(2), learner(3, 99, true, true)), 0))
                .isNull();
        assertThat(next(membership, view(learner(2), learner(3)), 1)).isInstanceOf(Command.Joint.class);
    }

    @Test
    void newObserverNeedNotBeConnected() {
        Membership membership =
                pending(requested(1, true), requested(2, true), requested(3, true), requested(4, false));
        assertThat(next(membership, view(learner(2)), 0)).isInstanceOf(Command.Joint.class);
    }

    @Test
    void anyLeaderCompletesAJointConfiguration() {
        Configuration joint = CURRENT.joint(List.of(voter(1), voter(2), voter(4)));
        PendingChange change = new PendingChange(CHANGE, new Origin(2, 12, 1), 9, 1, List.of(requested(4, true)));
        assertThat(next(new Membership(joint, CHANGE, change), view(), 0))
                .isEqualTo(new Command.Final(CHANGE, 1, 4, List.of(voter(1), voter(2), voter(4))));
    }

    @Test
    void featureLevelIsRaisedOnceEveryMemberSupportsIt() {
        Membership membership = pending(2, voter(1), voter(2), voter(3));
        LearnerView two = new LearnerView(2, 12, 2, true, true, true, 0);
        assertThat(next(membership, view(two, learner(3)), 0))
                .as("member 3 supports only feature level 1")
                .isNull();
        LearnerView three = new LearnerView(3, 13, 2, true, false, true, 0);
        assertThat(next(membership, view(two, three), 1)).isEqualTo(new Command.Final(CHANGE, 2, 3, CURRENT.members()));
    }

    @Test
    void unsupportedFeatureLevelIsAbandonedAfterTheTimeout() {
        Membership membership = pending(2, voter(1), voter(2), voter(3));
        assertThat(next(membership, view(learner(2)), 0)).isNull();
        assertThat(next(membership, view(learner(2)), TIMEOUT_MS))
                .isEqualTo(new Command.Abandon(CHANGE, ErrorCode.NEW_CONFIG_NO_QUORUM));
        ReconfigDriver old = new ReconfigDriver(1, 11, 1, 0);
        LearnerView two = new LearnerView(2, 12, 2, true, true, true, 0);
        LearnerView three = new LearnerView(3, 13, 2, true, true, true, 0);
        assertThat(old.next(membership, view(two, three), 0))
                .as("the leader does not support it")
                .isInstanceOf(Command.Abandon.class);
    }

    @Test
    void voterWithANewDiskIsReadmittedOnceInSync() {
        Membership membership = new Membership(CURRENT, 0, null);
        assertThat(next(membership, view(learner(2), learner(3, 99, false, true)), 0))
                .isNull();
        Command.Joint joint = joint(next(membership, view(learner(2), learner(3, 99, true, true)), 1));
        assertThat(joint.change()).isZero();
        assertThat(joint.configuration().isVoter(3, 13))
                .as("the old quorum counts the former disk")
                .isTrue();
        assertThat(joint.configuration().remainsVoter(3, 99)).isTrue();
        assertThat(joint.configuration().remainsVoter(3, 13)).isFalse();
    }

    @Test
    void newDiskOfAnObserverOrNonMemberChangesNothing() {
        Configuration observed = new Configuration(5, 1, 4, List.of(voter(1), voter(2), requested(4, false)), null);
        Membership membership = new Membership(observed, 0, null);
        assertThat(next(membership, view(learner(2), learner(4, 99, true, true), learner(7)), 0))
                .isNull();
    }

    @Test
    void newEpochIsNeededIfAVoterAcceptedALaterEpoch() {
        LearnerView promised = learner(4, 14, true, false);
        Membership joins = pending(requested(1, true), requested(4, true));
        assertThat(reconfig.needsNewEpoch(joins, view(learner(2), promised))).isTrue();
        assertThat(reconfig.needsNewEpoch(joins, view(learner(2), learner(4)))).isFalse();
        assertThat(reconfig.needsNewEpoch(joins, view(learner(4, 14, false, false))))
                .as("not in sync")
                .isFalse();
        assertThat(reconfig.needsNewEpoch(new Membership(CURRENT, 0, null), view(promised)))
                .as("non-member")
                .isFalse();
        assertThat(reconfig.needsNewEpoch(new Membership(CURRENT, 0, null), view(learner(3, 99, true, false))))
                .isTrue();
        assertThat(reconfig.needsNewEpoch(pending(requested(1, true), requested(4, false)), view(promised)))
                .as("an observer")
                .isFalse();
    }
}
