package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.ForcedRecoveryResult.Reason;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests forced recovery, including the return of members that were declared lost. */
class RecoveryRulesTest {
    private static final long E1 = Zxid.of(1, 5);
    private static final long GENERATION_1 = 1L << 24;
    private static final Payload RECOVER = new Payload(new byte[] {100});
    /** The log entry that made member 2 the only voter. It then leads in {@link #EPOCH}. */
    private static final long RECOVERED = Zxid.of(GENERATION_1 + 9, 1);

    private static final long EPOCH = GENERATION_1 + 10;

    private static ConfigMember voter(int id) {
        return new ConfigMember(id, 100 + id, true, "m" + id);
    }

    private static ConfigMember observer(int id) {
        return new ConfigMember(id, 0, false, "m" + id);
    }

    private static Configuration voters(int count) {
        List<ConfigMember> members = IntStream.rangeClosed(1, count)
                .mapToObj(RecoveryRulesTest::voter)
                .toList();
        return Configuration.initial(members).changed(Zxid.of(1, 1), 1, members);
    }

    /** Member 1 of {@code present}. Its recovery log entry makes it the only voter, with one observer. */
    private static Rig member(long acceptedEpoch, Configuration present) {
        PeerSettings settings =
                Rig.SETTINGS.withConfigurations(entry -> entry.payload().equals(RECOVER)
                        ? present.changed(entry.zxid(), 1, List.of(voter(1), observer(4)))
                        : null);
        return new Rig(
                        settings,
                        Rig.configuredMembers(3),
                        Rig.recovered(3, acceptedEpoch, 1, E1),
                        List.of(new ConfigurationAt(Zxid.of(1, 1), present)))
                .fenced(E1);
    }

    /** The same member, after it has looked for a leader long enough to allow a recovery. */
    private static Rig leaderless(Configuration present) {
        return member(1, present).pass(2100);
    }

    private static Rig hears(Rig rig, int id, long lastZxid) {
        return rig.linkUp(id).receive(id, new Message.Ballot(1, lastZxid, false, 0, List.of(1)));
    }

    private static Rig recovered() {
        Rig rig = leaderless(voters(3)).random(7);
        rig.step(new Event.Recover(RECOVER, 5000));
        return rig;
    }

    private static void assertRefused(Rig rig, Reason reason, String message, Integer... lost) {
        assertThat(rig.peer.evaluateForcedRecovery(List.of(lost), 0))
                .isInstanceOfSatisfying(ForcedRecoveryResult.Refused.class, refused -> {
                    assertThat(refused.reason()).isEqualTo(reason);
                    assertThat(refused.error()).contains(message);
                });
    }

    @Test
    void recoveredMemberIsTheOnlyVoterAndSurvivorsBecomeObservers() {
        Rig rig = hears(leaderless(voters(5)), 4, E1 - 1);
        assertThat(rig.peer.evaluateForcedRecovery(List.of(2, 3, 5), 0))
                .isEqualTo(new ForcedRecoveryResult.Possible(
                        new Configuration(Zxid.of(1, 1), 1, 5, List.of(voter(1), observer(4)), null)));
    }

    @Test
    void recoveryIsUndecidedWhileALeaderMayStillEmerge() {
        Rig rig = member(1, voters(5));
        assertThat(rig.peer.evaluateForcedRecovery(List.of(2, 3, 5), 0))
                .as("the election has just started")
                .isEqualTo(new ForcedRecoveryResult.Undecided());
        rig.pass(2100).linkUp(4);
        assertThat(rig.peer.evaluateForcedRecovery(List.of(2, 3, 5), 0))
                .as("member 4 has sent no ballot")
                .isEqualTo(new ForcedRecoveryResult.Undecided());
        rig.receive(4, new Message.Ballot(1, E1, true, 4, List.of(1)));
        assertThat(rig.peer.evaluateForcedRecovery(List.of(2, 3, 5), 0))
                .as("member 4 may be elected")
                .isEqualTo(new ForcedRecoveryResult.Undecided());
    }

    @Test
    void recoveryWaitsForABallotFromAfterTheRequest() {
        List<Integer> lost = List.of(2, 3, 5);
        var ballot = new Message.Ballot(1, E1 - 1, false, 0, List.of(1));
        Rig rig = leaderless(voters(5)).linkUp(4).receive(4, ballot);
        long requestedMs = rig.nowMs;

        rig.pass(100).receive(4, ballot).pass(500);
        assertThat(rig.peer.evaluateForcedRecovery(lost, requestedMs))
                .as("member 4 may have sent that ballot, synchronized with member 2 and lost power")
                .isEqualTo(new ForcedRecoveryResult.Undecided());

        rig.receive(4, ballot);
        assertThat(rig.peer.evaluateForcedRecovery(lost, requestedMs))
                .isInstanceOf(ForcedRecoveryResult.Possible.class);
    }

    @Test
    void recoveryDoesNotWaitForBallotsAboveAPeerTimeoutOf30Seconds() {
        assertThat(recoveryRightAfterABallot(30_000)).isEqualTo(new ForcedRecoveryResult.Undecided());
        assertThat(recoveryRightAfterABallot(31_000)).isInstanceOf(ForcedRecoveryResult.Possible.class);
    }

    private static ForcedRecoveryResult recoveryRightAfterABallot(long peerTimeoutMs) {
        Rig rig = new Rig(
                        Rig.SETTINGS.withPeerTimeoutMs(peerTimeoutMs),
                        Rig.configuredMembers(3),
                        Rig.recovered(3, 1, 1, E1),
                        List.of(new ConfigurationAt(Zxid.of(1, 1), voters(5))))
                .fenced(E1)
                .pass(3 * peerTimeoutMs);
        return hears(rig, 4, E1 - 1).peer.evaluateForcedRecovery(List.of(2, 3, 5), rig.nowMs);
    }

    @Test
    void recoveryIsRefusedWhileAQuorumMayRemain() {
        assertRefused(leaderless(voters(3)), Reason.QUORUM_LEFT, "enough for a quorum", 2);
        assertRefused(leaderless(voters(3)), Reason.QUORUM_LEFT, "enough for a quorum");
        assertRefused(Rig.bootstrapped(3, 1, 1, E1).activate(2), Reason.QUORUM_LEFT, "member 1 leads it", 3);
    }

    @Test
    void jointQuorumRemainsOnlyWithOldAndNewMajorities() {
        Configuration joint = voters(3).joint(List.of(voter(1), voter(4), voter(5)));
        Rig rig = hears(hears(leaderless(joint), 2, E1 - 1), 3, E1 - 1);
        assertThat(rig.peer.evaluateForcedRecovery(List.of(4, 5), 0)).isInstanceOf(ForcedRecoveryResult.Possible.class);
        assertRefused(rig, Reason.QUORUM_LEFT, "enough for a quorum", 4);
    }

    @Test
    void connectedMemberCannotBeDeclaredLost() {
        Rig rig = hears(leaderless(voters(3)), 2, E1 - 1);
        assertRefused(rig, Reason.MEMBER_ALIVE, "Members [2] are not lost", 2, 3);
        rig.linkDown(2);
        assertThat(rig.peer.evaluateForcedRecovery(List.of(2, 3), 0)).isInstanceOf(ForcedRecoveryResult.Possible.class);
    }

    @Test
    void memberWithAnEmptiedDiskDoesNotCountTowardAQuorumAndBecomesAnObserver() {
        Rig rig = leaderless(voters(3));
        for (int id : new int[] {2, 3}) {
            rig.linkUp(id, 900 + id, true).receive(id, Rig.ballot(0, 0, 0));
        }
        assertThat(rig.peer.evaluateForcedRecovery(List.of(), 0))
                .isEqualTo(new ForcedRecoveryResult.Possible(
                        new Configuration(Zxid.of(1, 1), 1, 3, List.of(voter(1), observer(2), observer(3)), null)));
        assertThat(rig.peer.evaluateForcedRecovery(List.of(2, 3), 0))
                .as("its old disk is lost")
                .isInstanceOf(ForcedRecoveryResult.Possible.class);
    }

    @Test
    void survivorsMustBeConnectedAndNotNewer() {
        Rig rig = leaderless(voters(5));
        assertRefused(rig, Reason.MEMBER_MISSING, "Members [4] are not connected", 2, 3, 5);
        assertRefused(hears(rig, 4, E1 + 1), Reason.MEMBER_NEWER, "Member 4 has data up to", 2, 3, 5);
    }

    /** If two concurrent requests both succeeded, the clients of one member would lose acknowledged writes. */
    @Test
    void highestIdRecoversAmongEqualHistories() {
        Configuration present = voters(5).changed(7, 1, List.of(voter(1), voter(2), voter(3), observer(4), voter(5)));
        assertRefused(hears(leaderless(present), 4, E1), Reason.MEMBER_NEWER, "highest id breaks a tie", 2, 3, 5);
        PeerSettings four = PeerSettings.defaults(4, 104);
        Rig other = new Rig(
                        four,
                        Rig.configuredMembers(3),
                        Rig.recovered(3, 1, 1, E1),
                        List.of(new ConfigurationAt(Zxid.of(1, 1), present)))
                .fenced(E1)
                .pass(2100);
        other.linkUp(1).receive(1, new Message.Ballot(1, E1, false, 0, List.of(4)));
        assertThat(other.peer.evaluateForcedRecovery(List.of(2, 3, 5), 0))
                .isInstanceOf(ForcedRecoveryResult.Possible.class);
    }

    @Test
    void nonVoterCanRecoverFromItsReplicatedData() {
        List<ConfigMember> others = List.of(voter(2), voter(3));
        for (ConfigMember self : List.of(observer(1), new ConfigMember(1, 999, true, "m1"))) {
            Rig rig = leaderless(voters(3)
                    .changed(
                            7,
                            1,
                            Stream.concat(Stream.of(self), others.stream()).toList()));
            assertThat(rig.peer.evaluateForcedRecovery(List.of(2, 3), 0))
                    .as("%s", self)
                    .isEqualTo(new ForcedRecoveryResult.Possible(new Configuration(7, 1, 3, List.of(voter(1)), null)));
        }
    }

    @Test
    void nonMemberOrMemberWithoutIntactDataCannotRecover() {
        Configuration without = voters(3).changed(7, 1, List.of(voter(2), voter(3)));
        assertRefused(leaderless(without), Reason.NOT_A_MEMBER, "to one of [2, 3]", 2, 3);
        assertRefused(
                new Rig(Rig.SETTINGS, Rig.configuredMembers(3), Rig.recovered(3, 1, 1))
                        .fenced(0)
                        .pass(2100),
                Reason.DAMAGED,
                "has no data",
                2,
                3);
        RecoveredState damaged = new RecoveredState(
                1,
                1,
                E1,
                Zxid.NONE,
                List.of(E1 - 3),
                1000,
                Rig.initialMembers(3),
                List.of(new Hole(E1 - 3, E1 - 1)),
                null);
        assertRefused(
                new Rig(Rig.SETTINGS, Rig.configuredMembers(3), damaged)
                        .fenced(E1 - 3)
                        .pass(2100),
                Reason.DAMAGED,
                "The log of this member is damaged",
                2,
                3);
    }

    /** Establishing an epoch on them would delete the quarantined history. */
    @Test
    void interruptedResynchronizationDoesNotCountAsData() {
        assertRefused(
                new Rig(Rig.SETTINGS, Rig.configuredMembers(3), Rig.recovered(3, 1, 0, E1))
                        .fenced(E1)
                        .pass(2100),
                Reason.DAMAGED,
                "has no data",
                2,
                3);
    }

    @Test
    void oneLogEntryInANewGenerationMakesTheMemberAQuorum() {
        Rig rig = recovered();
        long zxid = Zxid.of(GENERATION_1 + 7, 1);
        assertThat(rig.all(Effect.Append.class))
                .extracting(Effect.Append::entries)
                .containsExactly(List.of(new Entry(zxid, 5000, RECOVER)));
        assertThat(rig.all(Effect.Send.class))
                .as("nothing is sent before the log entry is durable")
                .isEmpty();
        rig.fenced(zxid).saved().saved();
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.peer.view().epoch()).as("no epoch is reused").isEqualTo(GENERATION_1 + 8);
        assertThat(rig.peer.view().committedZxid()).isEqualTo(zxid);
        assertThat(rig.peer.evaluateForcedRecovery(List.of(2, 3), 0)).isInstanceOf(ForcedRecoveryResult.Done.class);
    }

    @Test
    void recoveryIsAtomicAcrossACrash() {
        Rig before = recovered().fenced(E1);
        assertThat(before.role()).as("the log entry did not reach the disk").isEqualTo(RoleName.LOOKING);
        assertThat(before.peer.view().configuration()).isEqualTo(voters(3));

        long zxid = Zxid.of(GENERATION_1 + 7, 1);
        Configuration alone = voters(3).changed(zxid, 1, List.of(voter(1), observer(4)));
        Rig after = new Rig(
                Rig.SETTINGS,
                Rig.configuredMembers(3),
                Rig.recovered(3, 1, 1, E1, zxid),
                List.of(new ConfigurationAt(Zxid.of(1, 1), voters(3)), new ConfigurationAt(zxid, alone)));
        // The other members connect first, and have held many elections without it.
        for (int id : new int[] {2, 3}) {
            after.linkUp(id).receive(id, new Message.Ballot(70, Zxid.of(70, 3), true, 2, List.of(1, 2, 3)));
        }
        after.receive(2, new Message.Lead(71, true, 71, Zxid.of(71, 1)))
                .fenced(zxid)
                .saved()
                .saved();
        assertThat(after.role()).isEqualTo(RoleName.LEADING);
        assertThat(after.peer.view().epoch()).isEqualTo(GENERATION_1 + 8);
    }

    @Test
    void supersededLeaderStepsDownAndFollowsTheRecoveredMember() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).activate(2).linkUp(3);
        rig.receive(3, new Message.Lead(EPOCH, true, EPOCH, RECOVERED));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.fenced(E1).role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(rig.peer.view().leader()).isEqualTo(3);
    }

    @Test
    void supersededFollowerLeavesItsLeaderWhenAnyPeerRevealsTheNewGeneration() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).follow(2).linkUp(3);
        rig.receive(3, new Message.Ballot(EPOCH, RECOVERED, false, 0, List.of()));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        rig.fenced(E1).receive(2, new Message.Lead(2, true, 2, Zxid.of(2, 1)));
        assertThat(rig.role()).as("its former leader announces itself again").isEqualTo(RoleName.LOOKING);
        assertThat(Rig.exclusionMessage(rig.peer.view())).contains("recovered without the data of this member");
    }

    @Test
    void memberIgnoresLeadersOfAnEarlierGeneration() {
        for (boolean active : new boolean[] {true, false}) {
            Rig rig = new Rig(Rig.SETTINGS, Rig.configuredMembers(3), Rig.recovered(3, EPOCH, EPOCH, E1, RECOVERED))
                    .fenced(RECOVERED)
                    .linkUp(2);
            rig.receive(2, new Message.Ballot(900, Zxid.of(900, 1), true, 2, List.of(1)));
            rig.receive(2, new Message.Lead(901, active, 900, Zxid.of(900, 1)));
            assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
            assertThat(rig.pass(500).all(Effect.Send.class))
                    .extracting(Effect.Send::message)
                    .filteredOn(Message.Ballot.class::isInstance)
                    .extracting(m -> ((Message.Ballot) m).vote())
                    .doesNotContain(2);
        }
    }

    @Test
    void supersededMembersFormNoQuorumOnceOneHasPromisedTheNewGeneration() {
        Rig promised = member(EPOCH, voters(3)).linkUp(2);
        promised.receive(2, Rig.ballot(1, E1, 0)).receive(2, Rig.ballot(1, E1, 1));
        assertThat(promised.role())
                .as("it could reuse a zxid of the recovered ensemble")
                .isEqualTo(RoleName.LOOKING);

        Rig other = member(1, voters(3)).elect();
        assertThat(other.role()).isEqualTo(RoleName.LEADING);
        other.receive(2, new Message.LearnerInfo(EPOCH));
        assertThat(other.role()).isEqualTo(RoleName.LOOKING);
        assertThat(other.has(Effect.SaveEpochs.class)).isFalse();
    }

    @Test
    void supersededCommitsAreReplacedByASnapshot() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).activate(2).submit(3).appended(Zxid.of(2, 3));
        rig.receive(2, new Message.Ack(2, Zxid.of(2, 3)));
        assertThat(rig.peer.view().committedZxid()).isEqualTo(Zxid.of(2, 3));
        rig.linkUp(3)
                .receive(3, new Message.Lead(EPOCH, true, EPOCH, RECOVERED))
                .fenced(Zxid.of(2, 3));
        rig.receive(3, new Message.NewEpoch(EPOCH)).saved().receive(3, new Message.Trunc(EPOCH, E1));
        assertThat(rig.sentTo(3)).containsExactly(new Message.SyncFrom(EPOCH, Zxid.of(2, 3), true));
        assertThat(rig.has(Effect.Truncate.class)).isFalse();
        rig.receive(3, new Message.Snap(EPOCH));
        rig.step(new Event.SnapshotStaged(rig.generation(), E1, 1, voters(3)));
        Entry entry = new Entry(RECOVERED, 1, RECOVER);
        rig.receive(3, new Message.Diff(EPOCH, E1))
                .receive(3, new Message.Propose(EPOCH, List.of(entry)))
                .receive(3, new Message.NewLeader(EPOCH, RECOVERED))
                .appended(RECOVERED)
                .saved()
                .receive(3, new Message.UpToDate(EPOCH, RECOVERED));
        assertThat(rig.peer.view().inSync()).isTrue();
        assertThat(rig.peer.view().lastLoggedZxid()).isEqualTo(RECOVERED);
    }

    /** After a restart the member does not know its commit point, and its log may not reach the truncation point. */
    @Test
    void supersededCommitsAreReplacedByASnapshotAfterARestart() {
        Rig rig = Rig.bootstrapped(3, 2, 2, E1, Zxid.of(2, 3)).fenced(Zxid.of(2, 3));
        rig.linkUp(3)
                .receive(3, new Message.Lead(EPOCH, true, EPOCH, RECOVERED))
                .fenced(Zxid.of(2, 3));
        rig.receive(3, new Message.NewEpoch(EPOCH)).saved().receive(3, new Message.Trunc(EPOCH, E1));
        assertThat(rig.sentTo(3)).containsExactly(new Message.SyncFrom(EPOCH, Zxid.of(2, 3), true));
    }

    @Test
    void newGenerationExceedsAllKnownGenerations() {
        Rig rig = leaderless(voters(3)).linkUp(2).receive(2, new Message.Ballot(EPOCH, RECOVERED, false, 0, List.of()));
        rig.linkDown(2).step(new Event.Recover(RECOVER, 5000));
        assertThat(rig.all(Effect.Append.class))
                .extracting(append -> append.entries().getFirst().zxid())
                .containsExactly(Zxid.of(2 * GENERATION_1, 1));
    }

    @Test
    void supersededMemberCanRecoverIfTheRecoveredMemberIsLostToo() {
        Rig rig = member(EPOCH, voters(3)).pass(2100);
        hears(rig, 3, E1 - 1);
        assertThat(rig.peer.evaluateForcedRecovery(List.of(2), 0)).isInstanceOf(ForcedRecoveryResult.Possible.class);
        rig.step(new Event.Recover(RECOVER, 5000));
        List<Entry> entries = new ArrayList<>();
        rig.all(Effect.Append.class).forEach(append -> entries.addAll(append.entries()));
        assertThat(entries).extracting(Entry::zxid).containsExactly(Zxid.of(2 * GENERATION_1, 1));
    }
}
