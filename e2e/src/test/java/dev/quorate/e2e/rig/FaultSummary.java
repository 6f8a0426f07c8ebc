package dev.quorate.e2e.rig;

import dev.quorate.e2e.rig.ClientEvents.StalledCrowd;
import dev.quorate.e2e.rig.MemberEvents.Congestion;
import dev.quorate.e2e.rig.MemberEvents.CpuLimit;
import dev.quorate.e2e.rig.MemberEvents.CreepingDelay;
import dev.quorate.e2e.rig.MemberEvents.Down;
import dev.quorate.e2e.rig.MemberEvents.LinkFault;
import dev.quorate.e2e.rig.MemberEvents.Links;
import dev.quorate.e2e.rig.MemberEvents.Pause;
import dev.quorate.e2e.rig.MemberEvents.Restart;
import dev.quorate.e2e.rig.net.Link;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tells which kinds of faults a scenario has, for {@link AcceptedDifference}. */
record FaultSummary(Scenario scenario) {
    static final int LEADER = 0;

    /** Returns the longest time for which the member is paused, or cut off from the first leader or from a quorum. */
    int cutOffMs(int position) {
        Stream<Window> pauses = events(Pause.class)
                .filter(pause -> pause.position() == position || lacksQuorum(other -> other == pause.position()))
                .map(Pause::window);
        Stream<Window> cuts = events(LinkFault.class)
                .filter(fault -> stopsTraffic(fault.link()) && isolate(fault.links(), position))
                .map(LinkFault::window);
        return Stream.concat(pauses, cuts).mapToInt(Window::lengthMs).max().orElse(0);
    }

    /** Whether the leader reaches a quorum only over congested links, or over slow ones that carry large writes. */
    boolean overloadsLeaderLinks() {
        Stream<Links> slow = Stream.concat(
                events(CreepingDelay.class).map(CreepingDelay::links),
                events(LinkFault.class)
                        .filter(fault -> !stopsTraffic(fault.link()))
                        .map(LinkFault::links));
        return events(Congestion.class).anyMatch(fault -> isolate(fault.links(), LEADER))
                || (hasLargeWrites() && slow.anyMatch(links -> isolate(links, LEADER)));
    }

    /** Returns the time that a fault adds to a round trip between the member and the first leader or a quorum. */
    int roundTripMs(int position) {
        return delays().filter(delay -> isolate(delay.links(), position))
                .mapToInt(Delay::roundTripMs)
                .max()
                .orElse(0);
    }

    int longestRoundTripMs() {
        return delays().mapToInt(Delay::roundTripMs).max().orElse(0);
    }

    /** Returns for how long a fault delays links while the probes send. */
    int delayLengthMs() {
        return delays().map(Delay::window)
                .mapToInt(window -> Math.min(window.lengthMs(), scenario.seconds() * 1_000 - window.startMs()))
                .max()
                .orElse(0);
    }

    /** Whether the other voters are close to each other, so that the leader hands over. */
    boolean delaysOnlyLeader() {
        return roundTripMs(LEADER) > 0 && hasMemberWithoutDelay();
    }

    boolean hasMemberWithoutDelay() {
        return IntStream.range(0, scenario.voters())
                .anyMatch(voter -> !scenario.events().contains(new Down(voter)) && roundTripMs(voter) == 0);
    }

    boolean restarts(int position) {
        return events(Restart.class).anyMatch(restart -> restart.position() == position);
    }

    boolean starvesLeader() {
        return events(CpuLimit.class).anyMatch(limit -> limit.position() == LEADER && limit.percent() <= 3);
    }

    boolean hasLargeWrites() {
        return scenario.probes().stream().anyMatch(Probe::writesLargeData);
    }

    boolean hasTlsCrowd() {
        return scenario.tls() && scenario.probes().stream().anyMatch(probe -> probe.sessions() >= 80);
    }

    boolean tlsCrowdConnectsTo(int position) {
        return scenario.tls()
                && events(StalledCrowd.class).anyMatch(crowd -> crowd.position() == position && crowd.size() >= 100);
    }

    <T extends Event> Stream<T> events(Class<T> kind) {
        return scenario.events().stream().filter(kind::isInstance).map(kind::cast);
    }

    private record Delay(Links links, int oneWayMs, Window window) {
        int roundTripMs() {
            return links.bothWays() || links.from().equals(links.to()) ? 2 * oneWayMs : oneWayMs;
        }
    }

    private Stream<Delay> delays() {
        return Stream.concat(
                events(LinkFault.class)
                        .filter(fault -> fault.link().delayMs() > 0)
                        .map(fault -> new Delay(fault.links(), fault.link().delayMs(), fault.window())),
                events(CreepingDelay.class)
                        .map(fault -> new Delay(fault.links(), fault.finalDelayMs(), fault.window())));
    }

    private static boolean stopsTraffic(Link link) {
        return link.equals(Link.CUT) || link.dropsLargePackets();
    }

    private boolean isolate(Links links, int position) {
        // A leader that keeps its quorum stays, so a member that cannot reach it has no other.
        boolean leaderStays = !lacksQuorum(other -> links.connect(LEADER, other));
        return (leaderStays && links.connect(position, LEADER)) || lacksQuorum(other -> links.connect(position, other));
    }

    boolean lacksQuorum(IntPredicate isUnreachable) {
        long reachable = IntStream.range(0, scenario.voters())
                .filter(voter ->
                        !isUnreachable.test(voter) && !scenario.events().contains(new Down(voter)))
                .count();
        return reachable <= scenario.voters() / 2;
    }
}
