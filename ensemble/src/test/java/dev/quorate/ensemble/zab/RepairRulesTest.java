package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests members with a damaged log: what they report in elections, when they may lead, and how they are repaired. */
class RepairRulesTest {
    private static final long FORMER_LAST = Zxid.of(1, 9);
    private static final Hole HOLE = new Hole(Zxid.of(1, 3), Zxid.of(1, 6));
    private static final Hole SECOND = new Hole(Zxid.of(1, 7), Zxid.of(1, 8));

    /** The disk of member 1 of three, which had nine log entries and lost those in the given holes. */
    private static RecoveredState damaged(Hole... holes) {
        return new RecoveredState(
                1,
                1,
                FORMER_LAST,
                Zxid.NONE,
                List.of(holes[0].afterZxid()),
                1000,
                Rig.initialMembers(3),
                List.of(holes),
                null);
    }

    private static Rig rig() {
        return new Rig(Rig.SETTINGS, Rig.configuredMembers(3), damaged(HOLE, SECOND)).fenced(HOLE.afterZxid());
    }

    /** The damaged member, after it has joined member 2 and promised epoch 2. */
    private static Rig following() {
        Rig rig = rig().linkUp(2).receive(2, new Message.Lead(2, true, 2, Zxid.of(2, 1)));
        return rig.receive(2, new Message.NewEpoch(2)).saved();
    }

    private static Message.Records records(long after, long from, long to) {
        return new Message.Records(after, Rig.entries(from, to));
    }

    private static Event.Repaired repaired(Rig rig) {
        return new Event.Repaired(rig.generation(), Rig.recovered(3, 1, 1, FORMER_LAST), List.of());
    }

    @Test
    void damagedMemberVotesWithItsFormerLastZxidAndIsNotACandidate() {
        Rig rig = rig().linkUp(2);
        assertThat(rig.sentTo(2)).contains(new Message.Ballot(1, FORMER_LAST, false, 0, List.of(2)));
        rig.receive(2, Rig.ballot(1, HOLE.afterZxid(), 0)).receive(2, Rig.ballot(1, HOLE.afterZxid(), 1));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.peer.view().lastLoggedZxid()).isEqualTo(FORMER_LAST);
        assertThat(rig.pass(500).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void missingLogEntriesAreRequestedFromOnePeerAtATime() {
        Rig rig = rig();
        assertThat(rig.linkUp(2).sentTo(2)).contains(new Message.Fetch(HOLE.afterZxid(), HOLE.toZxid()));
        assertThat(rig.linkUp(3).sentTo(3)).noneMatch(Message.Fetch.class::isInstance);
        rig.receive(2, new Message.Records(HOLE.afterZxid(), List.of()));
        assertThat(rig.sentTo(3)).contains(new Message.Fetch(HOLE.afterZxid(), HOLE.toZxid()));
        rig.receive(3, records(HOLE.afterZxid(), Zxid.of(1, 4), Zxid.of(1, 5)));
        assertThat(rig.all(Effect.Fill.class).getFirst().entries())
                .isEqualTo(Rig.entries(Zxid.of(1, 4), Zxid.of(1, 5)));
        Hole rest = new Hole(Zxid.of(1, 5), HOLE.toZxid());
        rig.step(new Event.Filled(rig.generation(), List.of(rest, SECOND)));
        assertThat(rig.sentTo(2)).contains(new Message.Fetch(rest.afterZxid(), rest.toZxid()));
    }

    @Test
    void unresponsivePeerIsSkipped() {
        Rig rig = rig().linkUp(2).linkUp(3);
        assertThat(rig.pass(1200).sentTo(3)).contains(new Message.Fetch(HOLE.afterZxid(), HOLE.toZxid()));
        Rig other = rig().linkUp(2).linkUp(3).linkDown(2);
        assertThat(other.sentTo(3)).contains(new Message.Fetch(HOLE.afterZxid(), HOLE.toZxid()));
    }

    @Test
    void unexpectedLogEntriesAreRejected() {
        for (Message.Records wrong : List.of(
                records(HOLE.afterZxid(), Zxid.of(1, 5), Zxid.of(1, 6)),
                records(HOLE.afterZxid(), Zxid.of(1, 4), Zxid.of(1, 7)),
                records(SECOND.afterZxid(), Zxid.of(1, 8), Zxid.of(1, 9)))) {
            assertThat(rig().linkUp(2).receive(2, wrong).has(Effect.Fill.class)).isFalse();
        }
        // Answers that were not requested from this peer are rejected too.
        Message.Records right = records(HOLE.afterZxid(), Zxid.of(1, 4), Zxid.of(1, 6));
        assertThat(rig().linkUp(2).linkUp(3).receive(3, right).has(Effect.Fill.class))
                .isFalse();
        assertThat(Rig.bootstrapped(3, 1, 1, FORMER_LAST)
                        .fenced(FORMER_LAST)
                        .linkUp(2)
                        .receive(2, right)
                        .effects)
                .noneMatch(Effect.Fill.class::isInstance);
    }

    @Test
    void repairedMemberCanBeElected() {
        Rig rig = rig().linkUp(2).receive(2, records(HOLE.afterZxid(), Zxid.of(1, 4), Zxid.of(1, 6)));
        rig.step(repaired(rig)).fenced(FORMER_LAST);
        assertThat(rig.peer.view().exclusion()).isNull();
        rig.receive(2, Rig.ballot(1, HOLE.afterZxid(), 0)).receive(2, Rig.ballot(1, HOLE.afterZxid(), 1));
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
    }

    @Test
    void announcementIsDeferredWhileFetchedLogEntriesAreWritten() {
        Message.Lead announcement = new Message.Lead(2, true, 2, Zxid.of(2, 1));
        Rig rig = rig().linkUp(2)
                .receive(2, records(HOLE.afterZxid(), Zxid.of(1, 4), Zxid.of(1, 6)))
                .receive(2, announcement);
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        rig.step(new Event.Filled(rig.generation(), List.of(SECOND)));
        assertThat(rig.role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(rig().linkUp(2).receive(2, announcement).role())
                .as("no write is pending")
                .isEqualTo(RoleName.FOLLOWING);
    }

    @Test
    void damagedLearnerReportsItsFormerAndItsIntactLastZxid() {
        Rig rig = following();
        assertThat(rig.sentTo(2)).containsExactly(new Message.AckEpoch(2, true, 1, FORMER_LAST, HOLE.afterZxid()));
    }

    @Test
    void aLearnersDamagedHistoryStaysUntilTheNewOneIsDurable() {
        Rig rig = following().receive(2, new Message.Diff(2, HOLE.afterZxid()));
        assertThat(rig.all(Effect.BeginResync.class))
                .containsExactly(new Effect.BeginResync(rig.generation(), HOLE.afterZxid()));
        rig.receive(2, new Message.Propose(2, Rig.entries(Zxid.of(1, 4), Zxid.of(1, 9))));
        rig.receive(2, new Message.Commit(2, FORMER_LAST));
        assertThat(rig.has(Effect.Commit.class))
                .as("the tree is not loaded that far")
                .isFalse();
        rig.receive(2, new Message.NewLeader(2, FORMER_LAST)).appended(FORMER_LAST);
        assertThat(rig.has(Effect.SaveEpochs.class)).isTrue();
        rig.saved().receive(2, new Message.UpToDate(2, FORMER_LAST));
        assertThat(rig.peer.view().inSync()).isTrue();
        assertThat(rig.has(Effect.Installed.class)).as("there was no snapshot").isFalse();
    }

    @Test
    void interruptedResynchronizationKeepsTheFormerLastZxid() {
        Rig rig = following().receive(2, new Message.Diff(2, HOLE.afterZxid()));
        rig.receive(2, new Message.Propose(2, Rig.entries(Zxid.of(2, 1), Zxid.of(2, 1))))
                .linkDown(2);
        rig.fenced(HOLE.afterZxid());
        assertThat(rig.peer.view().lastLoggedZxid()).isEqualTo(FORMER_LAST);
        assertThat(rig.linkUp(2).sentTo(2)).contains(new Message.Fetch(HOLE.afterZxid(), HOLE.toZxid()));
    }

    @Test
    void divergentLogEntriesAreDroppedOnlyByTheResynchronization() {
        Rig rig = following().receive(2, new Message.Trunc(2, Zxid.of(1, 2)));
        assertThat(rig.has(Effect.Truncate.class)).isFalse();
        assertThat(rig.sentTo(2)).containsExactly(new Message.SyncFrom(2, Zxid.of(1, 2), false));
        rig.receive(2, new Message.Diff(2, Zxid.of(1, 2)));
        assertThat(rig.all(Effect.BeginResync.class))
                .containsExactly(new Effect.BeginResync(rig.generation(), Zxid.of(1, 2)));
    }

    @Test
    void leaderPlansFromTheLearnersIntactZxid() {
        Rig rig = Rig.bootstrapped(3, 1, 1, FORMER_LAST)
                .elect()
                .receive(2, new Message.LearnerInfo(1))
                .saved();
        rig.receive(2, new Message.AckEpoch(2, true, 1, FORMER_LAST, HOLE.afterZxid()));
        assertThat(rig.sentTo(2)).contains(new Message.Diff(2, HOLE.afterZxid()));
    }

    @Test
    void leaderStepsDownIfItNeedsADamagedVoterThatWasAhead() {
        Rig rig = Rig.bootstrapped(3, 1, 1, HOLE.afterZxid())
                .elect()
                .receive(2, new Message.LearnerInfo(1))
                .saved();
        rig.receive(2, new Message.AckEpoch(2, true, 1, FORMER_LAST, HOLE.afterZxid()));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void fetchIsAnsweredInEveryRole() {
        Message.Fetch fetch = new Message.Fetch(HOLE.afterZxid(), HOLE.toZxid());
        for (Rig rig : List.of(
                rig().linkUp(3),
                Rig.bootstrapped(3, 1, 1, FORMER_LAST).activate(2).linkUp(3),
                Rig.bootstrapped(3, 1, 1, FORMER_LAST).follow(2).linkUp(3))) {
            rig.receive(3, fetch);
            assertThat(rig.all(Effect.SendRecords.class))
                    .containsExactly(new Effect.SendRecords(3, rig.link(3), HOLE.afterZxid(), HOLE.toZxid()));
        }
    }

    @Test
    void exclusionListsTheHolesAndTheUnreachableVoters() {
        Rig rig = rig().linkUp(2);
        assertThat(Rig.exclusionMessage(rig.peer.view()))
                .contains("0x100000003")
                .contains("0x100000006")
                .contains("0x100000008")
                .contains("Connected members: [2]")
                .contains("Unreachable voters: [3]");
        RecoveredState alone = new RecoveredState(
                1,
                1,
                FORMER_LAST,
                Zxid.NONE,
                List.of(HOLE.afterZxid()),
                1000,
                Rig.initialMembers(1),
                List.of(HOLE),
                null);
        Rig single = new Rig(Rig.SETTINGS, Rig.configuredMembers(1), alone).fenced(HOLE.afterZxid());
        assertThat(Rig.exclusionMessage(single.peer.view()))
                .contains("no other member")
                .contains("Restore an intact copy");
        assertThat(single.pass(5000).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void memberThatLostItsDataDoesNotBootstrapAndReportsWhy() {
        RecoveredState lost =
                new RecoveredState(0, 0, 0, 0, List.of(), 0, List.of(), List.of(), "the epoch file is lost");
        Rig rig = new Rig(Rig.SETTINGS, Rig.configuredMembers(3), lost)
                .linkUp(2, 102, false)
                .linkUp(3, 103, false)
                .receive(2, new Message.BootstrapProposal(Rig.initialMembers(3)))
                .receive(3, new Message.BootstrapProposal(Rig.initialMembers(3)));
        assertThat(rig.has(Effect.SaveInitialMembers.class)).isFalse();
        assertThat(rig.role()).isEqualTo(RoleName.BOOTSTRAPPING);
        assertThat(Rig.exclusionMessage(rig.peer.view()))
                .contains("the epoch file is lost")
                .contains("[1, 2, 3]");
        List<InitialMember> withFormerDisk =
                List.of(new InitialMember(1, 666), new InitialMember(2, 102), new InitialMember(3, 103));
        rig.receive(2, new Message.InitialMembers(withFormerDisk))
                .step(new Event.InitialMembersSaved())
                .follow(2);
        assertThat(rig.role()).isEqualTo(RoleName.OBSERVING);
        rig.receive(2, new Message.Diff(2, Zxid.NONE))
                .receive(2, new Message.NewLeader(2, Zxid.NONE))
                .saved();
        rig.receive(2, new Message.UpToDate(2, Zxid.NONE));
        assertThat(rig.peer.view().inSync()).isTrue();
        assertThat(Rig.exclusionMessage(rig.peer.view())).contains("readmits");
        Rig single = new Rig(Rig.SETTINGS, Rig.configuredMembers(1), lost);
        assertThat(single.has(Effect.SaveInitialMembers.class)).isFalse();
        assertThat(Rig.exclusionMessage(single.peer.view()))
                .contains("no other voter")
                .contains("Restore an intact copy");
    }

    @Test
    void resynchronizedObserverIsNotExcludedWhenItsLeaderFails() {
        RecoveredState lost =
                new RecoveredState(0, 0, 0, 0, List.of(), 0, List.of(), List.of(), "the epoch file is lost");
        List<ConfigMember> members = List.of(new ConfigMember(1, 0, false, "m1"), new ConfigMember(2, 102, true, "m2"));
        Rig rig = new Rig(Rig.SETTINGS, members, lost)
                .linkUp(2, 102, true)
                .receive(2, new Message.InitialMembers(List.of(new InitialMember(2, 102))))
                .step(new Event.InitialMembersSaved())
                .follow(2);
        List<Entry> entries = Rig.entries(1, 3);
        long last = entries.getLast().zxid();
        rig.receive(2, new Message.Diff(2, Zxid.NONE))
                .receive(2, new Message.Propose(2, entries))
                .receive(2, new Message.NewLeader(2, last))
                .appended(last)
                .saved();
        rig.receive(2, new Message.UpToDate(2, last));
        assertThat(rig.peer.view().inSync()).isTrue();
        rig.linkDown(2);
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.peer.view().exclusion())
                .as("exclusion would disconnect its clients")
                .isNull();
    }
}
