package dev.quorate.e2e.rig;

import static dev.quorate.e2e.rig.Reference.RELEASE;
import static dev.quorate.e2e.rig.Reference.ZOOKEEPER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.e2e.rig.ClientEvents.DeadLockHolder;
import dev.quorate.e2e.rig.ClientEvents.Fate;
import dev.quorate.e2e.rig.ClientEvents.StalledCrowd;
import dev.quorate.e2e.rig.MemberEvents.Congestion;
import dev.quorate.e2e.rig.MemberEvents.CpuLimit;
import dev.quorate.e2e.rig.MemberEvents.Down;
import dev.quorate.e2e.rig.MemberEvents.LinkFault;
import dev.quorate.e2e.rig.MemberEvents.Links;
import dev.quorate.e2e.rig.MemberEvents.LostConnection;
import dev.quorate.e2e.rig.MemberEvents.Pause;
import dev.quorate.e2e.rig.MemberEvents.Restart;
import dev.quorate.e2e.rig.Outcome.Milestone;
import dev.quorate.e2e.rig.Outcome.Writes;
import dev.quorate.e2e.rig.net.Link;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the judge made-up outcomes. Probe 0 knows only the leader, and probe 1 starts on a follower. */
@Tag("smoke")
class JudgeTest {
    private static final Experience FINE = waited(100);
    private static final Experience DISCONNECTED = new Experience(10, 1, 1, 0, 100);
    private static final Experience EXPIRED = new Experience(10, 0, 0, 1, 100);
    private static final Outcome CLEAN = outcome(FINE, FINE);
    private static final Outcome SLOW = outcome(waited(30_000), FINE);
    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final List<Probe> PROBES = List.of(
            Probe.of(Library.RUST, Operation.WRITE, 100).withTimeoutSeconds(10),
            Probe.of(Library.JAVA, Operation.WRITE, 100).on(1));

    private final List<String> output = new ArrayList<>();
    private Scenario scenario = Scenario.of(3, 35, PROBES);
    private int runs;

    /** A character is a run: w and W are a wait of probe 0 and 1, b of both, and e and E an expiry. */
    @ParameterizedTest
    @CsvSource({
        "no finding,                       ZOOKEEPER, ..,      ..,      PASSED",
        "the same finding in each run,     ZOOKEEPER, wwwww,   .....,   WORSE",
        "another finding in each run,      ZOOKEEPER, eEw...., ......., WORSE",
        "a fault in every other run,       ZOOKEEPER, .w.w.w., ......., WORSE",
        "one stray finding,                ZOOKEEPER, w.....,  ......,  PASSED",
        "each is worse in turn,            ZOOKEEPER, w.w.,    .w.w,    PASSED",
        "one unlucky run of the reference, ZOOKEEPER, ww.wwww, ..w...., WORSE",
        "ZooKeeper harms another client,   ZOOKEEPER, w.w.w.., WW.WW.W, WORSE",
        "both builds hit any client,       RELEASE,   w.w.,    .W.W,    PASSED",
        "a gain beside a regression,       RELEASE,   w.w.w.., WWWWWWW, WORSE",
        "a regression amid noise,          RELEASE,   wbwbw,   W.W.W,   WORSE"
    })
    void countsTheRunsInWhichEachWasWorse(String what, Reference reference, String ours, String theirs, String verdict)
            throws Exception {
        boolean passed = judge(reference, run -> List.of(parse(ours.charAt(run - 1)), parse(theirs.charAt(run - 1))));

        assertThat(output.getLast()).as(what).startsWith(verdict);
        assertThat(passed).isEqualTo(verdict.equals("PASSED"));
        assertThat(runs).isEqualTo(ours.length());
    }

    @Test
    void faultInHalfOfAllRunsIsUsuallyFound() throws Exception {
        int found = 0;
        for (int pattern = 0; pattern < 128; pattern++) {
            int bits = pattern;
            found += judge(ZOOKEEPER, run -> List.of(((bits >> (run - 1)) & 1) == 1 ? SLOW : CLEAN, CLEAN)) ? 0 : 1;
        }
        assertThat(found / 128.0).isBetween(0.64, 0.66);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.05, 0.25, 0.5})
    void equalProductsRarelyRaiseAnAlarm(double chanceOfAWait) {
        var random = new SplittableRandom(1);
        int alarms = 0;
        for (int i = 0; i < 10_000; i++) {
            var tally = new Tally(RELEASE, 3);
            while (tally.verdict() == Tally.Verdict.OPEN) {
                Outcome one = random.nextDouble() < chanceOfAWait ? SLOW : CLEAN;
                Outcome other = random.nextDouble() < chanceOfAWait ? SLOW : CLEAN;
                tally.add(Finding.compare(one, other, RELEASE), Finding.compare(other, one, RELEASE));
            }
            alarms += tally.verdict() == Tally.Verdict.WORSE ? 1 : 0;
        }
        assertThat(alarms).isLessThan(500);
    }

    @Test
    void violationFailsAtOnceWhateverTheReferenceDoes() throws Exception {
        var violations = Map.of(
                "applied twice", applied(11),
                "is lost", applied(7),
                "never freed", lockFreeAfter(Outcome.NEVER),
                "exited", new Outcome(CLEAN.probes(), Map.of(), List.of(), List.of("Member 2 exited")));
        for (var violation : violations.entrySet()) {
            assertThat(passes(ZOOKEEPER, violation.getValue(), violation.getValue()))
                    .isFalse();
            assertThat(runs).isOne();
            assertThat(output.getLast().lines().toList().getLast())
                    .startsWith("FAILED")
                    .contains(violation.getKey());
        }
    }

    @Test
    void unansweredWritesMayBeAppliedOrNot() throws Exception {
        assertThat(passes(ZOOKEEPER, applied(8), CLEAN)).isTrue();
        assertThat(passes(ZOOKEEPER, applied(10), CLEAN)).isTrue();
    }

    @Test
    void releaseRevealsWhatZooKeeperHides() throws Exception {
        given(new LostConnection(0, 1, 3_000));
        assertThat(passes(ZOOKEEPER, bothWaited(15_100), bothWaited(18_500))).isTrue();
        assertThat(passes(RELEASE, bothWaited(15_100), bothWaited(1_300))).isFalse();

        given(new LinkFault(Links.among(ALL), Link.CUT, Window.once(3_000, 7_500)));
        assertThat(passes(RELEASE, bothWaited(13_600), bothWaited(7_800))).isFalse();
    }

    @Test
    void differenceIsAcceptedOnlyForItsFaultClientReferenceAndBound() throws Exception {
        Outcome atBound = outcome(new Experience(10, 3, 1, 0, 20_000), FINE);
        given(new Congestion(Links.between(0, ALL), 2, 300, 0));
        assertThat(passes(ZOOKEEPER, atBound, CLEAN)).isTrue();
        assertThat(output.getFirst()).contains("Accepted as OVERLOADED_LEADER_LINKS: WAIT of probe 0");
        assertThat(passes(RELEASE, atBound, CLEAN)).isFalse();
        for (Outcome beyond : List.of(
                outcome(waited(20_001), FINE),
                outcome(DISCONNECTED.plus(DISCONNECTED), FINE),
                outcome(EXPIRED, FINE),
                outcome(FINE, DISCONNECTED))) {
            assertThat(passes(ZOOKEEPER, beyond, CLEAN)).as("%s", beyond).isFalse();
        }

        given(new Congestion(Links.between(1, ALL), 2, 300, 0));
        assertThat(passes(ZOOKEEPER, atBound, CLEAN)).isFalse();
    }

    @Test
    void followersClientsMayWaitForAStarvedLeaderOnlyIfEveryQuorumNeedsIt() throws Exception {
        given(new CpuLimit(0, 3, 0));
        assertThat(passes(ZOOKEEPER, outcome(FINE, waited(8_000)), CLEAN)).isFalse();
        given(new CpuLimit(0, 3, 0), new Down(2));
        assertThat(passes(ZOOKEEPER, outcome(FINE, waited(8_000)), CLEAN)).isTrue();
        assertThat(passes(ZOOKEEPER, outcome(FINE, waited(8_001)), CLEAN)).isFalse();
    }

    @Test
    void waitsAreAcceptedUpToTheirBounds() throws Exception {
        given(new CpuLimit(0, 3, 0));
        assertWaitBound(ZOOKEEPER, 8_000);
        scenario = new Scenario(3, 0, true, 35, PROBES, scenario.events());
        assertWaitBound(ZOOKEEPER, 12_000);
        given(delayed(Links.outOf(0, ALL), 1_000));
        assertWaitBound(ZOOKEEPER, 5_000);
        assertThat(passes(ZOOKEEPER, outcome(DISCONNECTED, FINE), CLEAN)).isFalse();
        given(delayed(Links.among(ALL), 1_000));
        assertWaitBound(ZOOKEEPER, 1_200);
        given(cutOff(0, 6_000));
        assertWaitBound(ZOOKEEPER, 11_000);
        given(cutOff(0, 16_000));
        assertWaitBound(ZOOKEEPER, 15_000);
        assertWaitBound(RELEASE, 1_200);
        scenario = new Scenario(
                3, 0, true, 35, List.of(PROBES.getFirst(), PROBES.getLast().asCrowd(80, 8_000)), List.of());
        assertWaitBound(ZOOKEEPER, 3_000);
    }

    @Test
    void heldRepliesAreAcceptedOnlyAgainstProductsWithoutALease() throws Exception {
        Outcome twice = outcome(DISCONNECTED.plus(DISCONNECTED), FINE);
        given(delayed(Links.among(ALL), 1_200), new Pause(0, Window.once(3_000, 1_000)));
        assertWaitBound(ZOOKEEPER, 15_000);
        assertWaitBound(RELEASE, 1_200);
        assertThat(passes(ZOOKEEPER, twice, CLEAN)).isFalse();

        given(delayed(Links.among(ALL), 2_000));
        assertWaitBound(ZOOKEEPER, 37_000);
        assertThat(passes(ZOOKEEPER, twice, CLEAN)).isTrue();
        assertThat(passes(ZOOKEEPER, outcome(EXPIRED, FINE), CLEAN)).isFalse();
        assertThat(passes(ZOOKEEPER, outcome(FINE, DISCONNECTED), CLEAN))
                .as("a session of 30 s")
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "AIOZK,1200,ZOOKEEPER,true",
        "AIOZK,1000,ZOOKEEPER,false",
        "AIOZK,1200,RELEASE,false",
        "RUST,1200,ZOOKEEPER,false"
    })
    void onlyAiozkMayLoseItsSessionWhenItResumesOverSlowLinks(
            Library library, int delayMs, Reference reference, boolean isAccepted) throws Exception {
        Probe probe = Probe.of(library, Operation.WRITE, 100).withTimeoutSeconds(10);
        scenario = Scenario.of(3, 35, List.of(probe, PROBES.getLast()), delayed(Links.among(ALL), delayMs));
        Experience twice = DISCONNECTED.plus(DISCONNECTED);
        assertThat(passes(reference, outcome(EXPIRED, FINE), CLEAN)).isEqualTo(isAccepted);
        assertThat(passes(reference, outcome(twice, FINE), CLEAN)).isEqualTo(isAccepted);
        assertThat(passes(reference, outcome(twice.plus(DISCONNECTED), FINE), CLEAN))
                .isFalse();
    }

    @Test
    void onlyALargeWriteMayWaitOnTheSlowMemberToWhichItMoves() throws Exception {
        Event[] faults = {delayed(Links.between(1, ALL), 400), new Restart(0, 10_000)};
        scenario = Scenario.of(
                3, 35, List.of(Probe.of(Library.JAVA, Operation.WRITE, 1_000_000), PROBES.getLast()), faults);
        assertWaitBound(ZOOKEEPER, 9_600);
        assertThat(passes(ZOOKEEPER, outcome(DISCONNECTED, FINE), CLEAN)).isFalse();
        given(faults);
        assertWaitBound(ZOOKEEPER, 1_200);
    }

    @ParameterizedTest
    @CsvSource({
        "true,100,0,READ,250000,30,10000",
        "false,100,0,READ,250000,30,1200",
        "true,99,0,READ,250000,30,1200",
        "true,100,1,READ,250000,30,1200",
        "true,100,0,WRITE,250000,30,1200",
        "true,100,0,READ,5000,30,1200",
        "true,100,0,READ,250000,1,1200"
    })
    void onlyManyLargeReadsMayWaitBesideATlsCrowd(
            boolean tls, int crowdSize, int crowdPosition, Operation operation, int bytes, int sessions, int boundMs)
            throws Exception {
        Probe probe = Probe.of(Library.JAVA, operation, bytes).asCrowd(sessions, 8_000);
        var crowd = new StalledCrowd(crowdSize, 1, Operation.WRITE, 1, 1_000_000, crowdPosition, 30, Fate.FREEZES);
        scenario = new Scenario(3, 0, tls, 35, List.of(probe, PROBES.getLast()), List.of(crowd));
        assertWaitBound(ZOOKEEPER, boundMs);
        assertWaitBound(RELEASE, 1_200);
    }

    @Test
    void eachScenarioIsATestOfItsOwn() {
        String printed = "members-1, run 1:\n  ours\nWORSE members-1 against other\nPASSED members-10 against other";
        List<Throwable> failures = RigTestBase.verdicts(List.of("members-1", "members-10", "members-2"), printed)
                .map(test -> catchThrowable(test.getExecutable()::execute))
                .toList();
        assertThat(failures.get(0)).hasMessageContaining("ours").hasMessageNotContaining("members-10");
        assertThat(failures.get(1)).isNull();
        assertThat(failures.get(2)).hasMessageContaining("members-2 has not passed");
    }

    @ParameterizedTest
    @CsvSource({"4999,false,false", "5000,true,false", "9999,true,false", "10000,true,true"})
    void leadersAbsenceExcusesMoreWithItsLength(int lengthMs, boolean disconnect, boolean expiry) throws Exception {
        given(cutOff(0, lengthMs));
        assertThat(passes(ZOOKEEPER, outcome(DISCONNECTED, FINE), CLEAN)).isEqualTo(disconnect);
        assertThat(passes(ZOOKEEPER, outcome(EXPIRED, FINE), CLEAN)).isEqualTo(expiry);
    }

    @ParameterizedTest
    @CsvSource({"RELEASE,1,45000", "RELEASE,2,35000", "ZOOKEEPER,0,41000"})
    void lateLockIsAcceptedUpToItsBound(Reference reference, int cutOffPosition, long boundMs) throws Exception {
        given(new DeadLockHolder(1, 30, 0, Fate.LOSES_HOST), cutOff(cutOffPosition, 6_000));
        assertThat(passes(reference, lockFreeAfter(boundMs), lockFreeAfter(30_000)))
                .isTrue();
        assertThat(passes(reference, lockFreeAfter(boundMs + 1), lockFreeAfter(30_000)))
                .isFalse();
    }

    @Test
    void manualGivesTheReasonForEachAcceptedDifference() throws Exception {
        String manual = Files.readString(Path.of("../docs/internals/testing.md"));
        String section = manual.split("### Where Quorate is worse")[1].split("\n#")[0];
        assertThat(Pattern.compile("(?m)^[|] `([A-Z_]+)`")
                        .matcher(section)
                        .results()
                        .map(row -> row.group(1)))
                .containsExactlyElementsOf(
                        Stream.of(AcceptedDifference.values()).map(Enum::name).toList());
    }

    private void assertWaitBound(Reference reference, long boundMs) throws Exception {
        assertThat(passes(reference, outcome(waited(boundMs), FINE), CLEAN)).isTrue();
        assertThat(passes(reference, outcome(waited(boundMs + 1), FINE), CLEAN)).isFalse();
    }

    private void given(Event... events) {
        scenario = Scenario.of(3, 35, PROBES, events);
    }

    private boolean passes(Reference reference, Outcome ours, Outcome theirs) throws Exception {
        return judge(reference, run -> List.of(ours, theirs));
    }

    private boolean judge(Reference reference, Judge.Player player) throws Exception {
        output.clear();
        return new Judge(reference, "other", 3, output::add).passes("made-up", scenario, run -> {
            runs = run;
            return player.play(run);
        });
    }

    private static Event delayed(Links links, int delayMs) {
        return new LinkFault(links, Link.ofDelayMs(delayMs), Window.from(3_000));
    }

    private static Event cutOff(int position, int lengthMs) {
        return new LinkFault(Links.between(position, ALL), Link.CUT, Window.once(3_000, lengthMs));
    }

    private static Outcome parse(char run) {
        return switch (run) {
            case 'w' -> SLOW;
            case 'W' -> outcome(FINE, waited(30_000));
            case 'b' -> bothWaited(30_000);
            case 'e' -> outcome(EXPIRED, FINE);
            case 'E' -> outcome(FINE, EXPIRED);
            default -> CLEAN;
        };
    }

    private static Experience waited(long ms) {
        return new Experience(10, 0, 0, 0, ms);
    }

    private static Outcome bothWaited(long ms) {
        return outcome(waited(ms), waited(ms));
    }

    private static Outcome outcome(Experience... probes) {
        return new Outcome(List.of(probes), Map.of(), List.of(), List.of());
    }

    /** Of ten writes, eight were acknowledged. */
    private static Outcome applied(int count) {
        return new Outcome(CLEAN.probes(), Map.of(), List.of(new Writes(0, 10, 8, count)), List.of());
    }

    private static Outcome lockFreeAfter(long ms) {
        return new Outcome(CLEAN.probes(), Map.of(Milestone.LOCK_FREE, ms), List.of(), List.of());
    }
}
