package dev.quorate.e2e.rig;

import static dev.quorate.e2e.rig.Library.AIOZK;
import static dev.quorate.e2e.rig.Library.GO;
import static dev.quorate.e2e.rig.Library.JAVA;
import static dev.quorate.e2e.rig.Library.KAZOO;
import static dev.quorate.e2e.rig.Library.RUST;
import static dev.quorate.e2e.rig.Operation.CREATE;
import static dev.quorate.e2e.rig.Operation.READ;
import static dev.quorate.e2e.rig.Operation.WRITE;

import dev.quorate.e2e.rig.ClientEvents.DeadLockHolder;
import dev.quorate.e2e.rig.ClientEvents.Distance;
import dev.quorate.e2e.rig.ClientEvents.Fate;
import dev.quorate.e2e.rig.ClientEvents.IdleCrowd;
import dev.quorate.e2e.rig.ClientEvents.StalledCrowd;
import dev.quorate.e2e.rig.MemberEvents.CatchUp;
import dev.quorate.e2e.rig.MemberEvents.ClientsCutOff;
import dev.quorate.e2e.rig.MemberEvents.CreepingDelay;
import dev.quorate.e2e.rig.MemberEvents.Distant;
import dev.quorate.e2e.rig.MemberEvents.LinkFault;
import dev.quorate.e2e.rig.MemberEvents.Links;
import dev.quorate.e2e.rig.MemberEvents.SlowDisk;
import dev.quorate.e2e.rig.net.Link;
import java.util.List;
import java.util.stream.Stream;

/** Scenarios with a name. Release 0.5.0 or 0.6.0 fails each of them. */
final class FixedScenarios {
    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final List<Integer> FOLLOWERS = List.of(1, 2);

    private FixedScenarios() {}

    static Scenario named(String name) {
        return switch (name) {
            case "dead-readers" ->
                Scenario.of(
                        1,
                        15,
                        List.of(
                                Probe.of(JAVA, READ, 40_000),
                                Probe.of(KAZOO, READ, 40_000),
                                Probe.of(GO, READ, 40_000)),
                        new StalledCrowd(10, 1, READ, 20, 500_000, 0, 30, Fate.LOSES_HOST));
            case "idle-crowd" ->
                Scenario.of(
                        1,
                        12,
                        List.of(Probe.of(JAVA, WRITE, 1_000_000).from(Site.FAR)),
                        new Distance(Link.ofDelayMs(15)),
                        new IdleCrowd(250, WRITE, 200_000, 0, 15));
            // The fsync takes over a third of the session timeout. The Rust client gives up at two fifths.
            case "slow-fsync" ->
                Scenario.of(
                        1,
                        15,
                        List.of(
                                Probe.of(AIOZK, CREATE, 100).withTimeoutSeconds(15),
                                Probe.of(RUST, WRITE, 100).withTimeoutSeconds(20)),
                        new SlowDisk(0, 7_200, Window.once(2_000, 1_000)));
            case "dead-lock-holder" ->
                Scenario.of(1, 20, List.of(Probe.of(JAVA, READ, 100)), new DeadLockHolder(0, 20, 300, Fate.LOSES_HOST));
            case "slow-leader" ->
                Scenario.of(3, 35, users(ALL), new CreepingDelay(Links.outOf(0, FOLLOWERS), 1_200, Window.from(2_000)));
            case "lossy-large-write" ->
                Scenario.of(
                        3,
                        35,
                        Stream.concat(
                                        users(ALL).stream(),
                                        Stream.of(
                                                Probe.of(JAVA, WRITE, 1_000_000).asCrowd(1, 12_000)))
                                .toList(),
                        new LinkFault(Links.among(ALL), Link.ofDelayMs(30).withLossPercent(2), Window.from(0)));
            case "hiccups-dead-lock-holder" ->
                Scenario.of(
                        3,
                        35,
                        users(ALL),
                        new DeadLockHolder(0, 30, 0, Fate.LOSES_HOST),
                        new LinkFault(Links.among(ALL), Link.CUT, new Window(18_500, 1_500, 20_000)));
            case "hiccups-catch-up" ->
                Scenario.of(
                        3,
                        45,
                        users(List.of(0, 1)),
                        new CatchUp(2, 50),
                        new Distant(2, Link.ofDelayMs(10).withRate(20, 50)),
                        new LinkFault(Links.between(2, ALL), Link.CUT, new Window(12_000, 1_500, 13_500)));
            case "short-outage" ->
                Scenario.of(3, 25, users(ALL), new LinkFault(Links.among(ALL), Link.CUT, Window.once(2_000, 6_000)));
            case "large-packets-dropped" -> Scenario.of(3, 0, List.of(), new LargePacketRounds(14));
            case "cut-off-leader" -> cutOffInTwoSteps(0);
            case "cut-off-follower" -> cutOffInTwoSteps(1);
            default ->
                throw new IllegalArgumentException(
                        "No scenario is named " + name + ". docs/internals/testing.md#the-network-rig lists them");
        };
    }

    /** The member loses its peers, and 9 s later an idle, a busy and a timed lock holder of each library. */
    private static Scenario cutOffInTwoSteps(int position) {
        Scenario scenario = Scenario.of(
                3,
                38,
                List.of(),
                new LinkFault(Links.between(position, ALL), Link.CUT, Window.from(2_000)),
                new ClientsCutOff(position, Window.from(11_000)));
        for (Library library : List.of(JAVA, KAZOO, GO)) {
            scenario = scenario.with(new LiveLockHolder(library, position, 18, false))
                    .with(new LiveLockHolder(library, position, 18, true))
                    .with(new TimedLockHolder(library, position, 18));
        }
        return scenario;
    }

    /** A writer and a reader for each of these members. */
    private static List<Probe> users(List<Integer> positions) {
        return positions.stream()
                .flatMap(position -> Stream.of(
                        Probe.of(JAVA, WRITE, 100).on(position),
                        Probe.of(JAVA, READ, 100).on(position)))
                .toList();
    }
}
