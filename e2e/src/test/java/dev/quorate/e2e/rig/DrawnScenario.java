package dev.quorate.e2e.rig;

import static dev.quorate.e2e.rig.ZooKeeperApiServer.LINK_TIMEOUT_MS;

import dev.quorate.e2e.rig.ClientEvents.DeadLockHolder;
import dev.quorate.e2e.rig.ClientEvents.Distance;
import dev.quorate.e2e.rig.ClientEvents.Fate;
import dev.quorate.e2e.rig.ClientEvents.IdleCrowd;
import dev.quorate.e2e.rig.ClientEvents.ProbePause;
import dev.quorate.e2e.rig.ClientEvents.StalledCrowd;
import dev.quorate.e2e.rig.MemberEvents.ClientsCutOff;
import dev.quorate.e2e.rig.MemberEvents.Congestion;
import dev.quorate.e2e.rig.MemberEvents.CpuLimit;
import dev.quorate.e2e.rig.MemberEvents.CreepingDelay;
import dev.quorate.e2e.rig.MemberEvents.Distant;
import dev.quorate.e2e.rig.MemberEvents.Down;
import dev.quorate.e2e.rig.MemberEvents.LinkFault;
import dev.quorate.e2e.rig.MemberEvents.Links;
import dev.quorate.e2e.rig.MemberEvents.LostConnection;
import dev.quorate.e2e.rig.MemberEvents.Pause;
import dev.quorate.e2e.rig.MemberEvents.Restart;
import dev.quorate.e2e.rig.MemberEvents.SlowDisk;
import dev.quorate.e2e.rig.net.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Draws a scenario from a seed. The loads stay within what ZooKeeper serves in the same memory. */
final class DrawnScenario {
    private static final int MAX_STALLED_BYTES = 120_000_000;
    private static final int MAX_CROWD_BYTES = 50_000_000;
    private static final int MAX_BURST_BYTES = 8_000_000;
    private static final int FAULT_START_MS = 3_000;

    private final SplittableRandom random;
    private final List<Probe> probes = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();

    DrawnScenario(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Clients are distant, many, slow or dead. Most share one member, where they compete. */
    Scenario ofClients() {
        int voters = oneOf(1, 1, 3);
        int position = random.nextInt(voters);
        Link distance = Link.ofDelayMs(oneOf(1, 15, 15, 35))
                .withLossPercent(oneOf(0, 0, 0, 1))
                .withRate(oneOf(50, 100, 1_000), 100);
        events.add(new Distance(distance));
        for (Library library : Library.values()) {
            Operation operation = oneOf(Operation.READ, Operation.WRITE, Operation.CREATE);
            int bytes = operation == Operation.CREATE ? 100 : oneOf(100, 5_000, 40_000, 200_000, 1_000_000);
            probes.add(Probe.of(library, operation, bytes)
                    .on(position)
                    .from(oneOf(Site.values()))
                    .withTimeoutSeconds(oneOf(10, 15, 20, 30)));
        }
        if (chance(40)) {
            int size = oneOf(10, 30, 80);
            int bytes = Math.min(oneOf(100, 40_000, 500_000), MAX_BURST_BYTES / size);
            probes.add(Probe.of(Library.JAVA, readOrWrite(), bytes)
                    .on(random.nextInt(voters))
                    .from(oneOf(Site.values()))
                    .asCrowd(size, 8_000));
        }
        if (chance(40)) {
            int size = oneOf(20, 100, 250);
            int bytes = Math.min(oneOf(5_000, 200_000, 1_000_000), MAX_CROWD_BYTES / size);
            events.add(new IdleCrowd(size, readOrWrite(), bytes, position, oneOf(1, 15)));
        }
        if (chance(70)) {
            events.add(stalledCrowd(position));
        }
        if (chance(60)) {
            events.add(new DeadLockHolder(position, oneOf(10, 15, 20), oneOf(0, 300, 1_000), oneOf(Fate.values())));
        }
        if (chance(35)) {
            int fsyncMs = oneOf(1_500, 3_700, 4_500, 5_500, 7_200);
            var window = Window.once(random.nextInt(6_000, 10_000), 1_000);
            positions(voters).forEach(each -> events.add(new SlowDisk(each, fsyncMs, window)));
        } else if (chance(50)) {
            // Just after a request has started. The first probe runs in this process.
            events.add(new ProbePause(
                    random.nextInt(1, Library.values().length), Window.once(6_010, oneOf(1_000, 2_500))));
        }
        return new Scenario(voters, 0, chance(30), 25, probes, events);
    }

    private Event stalledCrowd(int position) {
        int size = oneOf(3, 10, 40, 100);
        int bytes = oneOf(40_000, 500_000, 1_000_000);
        Operation operation = oneOf(Operation.READ, Operation.READ, Operation.WRITE);
        int requests = operation == Operation.WRITE ? 1 : Math.min(oneOf(1, 20, 100), MAX_STALLED_BYTES / size / bytes);
        return new StalledCrowd(
                size, oneOf(1, size), operation, requests, bytes, position, oneOf(15, 30), oneOf(Fate.values()));
    }

    /** A member or its links are sick. Each running member has a writer and a reader. */
    Scenario ofMembers() {
        int voters = oneOf(3, 3, 5);
        int observers = chance(25) ? 1 : 0;
        List<Integer> running = new ArrayList<>(positions(voters + observers));
        if (observers > 0) {
            events.add(new Distant(voters, Link.ofDelayMs(oneOf(35, 75))));
        }
        if (chance(25)) {
            events.add(new Down(running.remove(/* index */ voters - 1)));
        }
        for (int position : running) {
            for (Operation operation : List.of(Operation.WRITE, Operation.READ)) {
                probes.add(Probe.of(oneOf(Library.values()), operation, oneOf(100, 2_000))
                        .on(position)
                        .withTimeoutSeconds(oneOf(10, 20, 30, 30)));
            }
        }
        if (chance(25)) {
            probes.add(Probe.of(Library.JAVA, Operation.WRITE, oneOf(200_000, 1_000_000))
                    .on(anyOf(running))
                    .asCrowd(1, 10_000));
        }
        if (chance(50)) {
            events.add(new DeadLockHolder(anyOf(running), oneOf(10, 20), 0, Fate.LOSES_HOST));
        }
        int victim = chance(50) ? 0 : anyOf(running);
        int learner = anyOf(without(0, running));
        int kind = random.nextInt(100);
        if (kind < 15) {
            events.add(sickness(learner, running));
            events.add(new Restart(0, random.nextInt(10_000, 16_000)));
        } else {
            if (kind < 30) {
                events.add(new LostConnection(0, learner, FAULT_START_MS));
            } else if (kind < 45) {
                Links links = oneOf(Links.among(running), Links.between(victim, without(victim, running)));
                events.add(new LinkFault(links, Link.CUT, outage(FAULT_START_MS)));
            } else {
                events.add(kind < 80 ? linkFault(victim, running) : processFault(victim));
            }
            if (chance(30)) {
                events.add(secondFault(events.getLast(), victim, running));
            }
        }
        boolean tls = chance(20);
        events.add(
                new LiveLockHolder(oneOf(Library.JAVA, Library.KAZOO, Library.GO), victim, oneOf(10, 20), chance(70)));
        return new Scenario(voters, observers, tls, 35, probes, events);
    }

    /** Leaves the member in the quorum, but makes it a bad leader. */
    private Event sickness(int position, List<Integer> running) {
        Window lasting = Window.from(FAULT_START_MS);
        return oneOf(
                new SlowDisk(position, oneOf(700, 3_000), lasting),
                new LinkFault(
                        Links.between(position, without(position, running)), Link.ofDelayMs(oneOf(250, 400)), lasting),
                new CpuLimit(position, 10, FAULT_START_MS));
    }

    /** Starts while the first is on. It shares no link and no process with the first, so that its end leaves that on. */
    private Event secondFault(Event first, int victim, List<Integer> running) {
        int firstLengthMs = switch (first) {
            case LinkFault fault -> fault.window().lengthMs();
            case Pause pause -> pause.window().lengthMs();
            case SlowDisk disk -> disk.window().lengthMs();
            default -> LINK_TIMEOUT_MS;
        };
        int startMs = FAULT_START_MS + random.nextInt(Math.min(firstLengthMs, LINK_TIMEOUT_MS));
        int other = anyOf(without(victim, running));
        return oneOf(
                new ClientsCutOff(victim, Window.once(startMs, 16_000)),
                new LostConnection(other, anyOf(without(other, running)), startMs),
                new Pause(other, outage(startMs)),
                new CpuLimit(other, 10, startMs),
                new SlowDisk(other, oneOf(100, 700, 3_000), outage(startMs)));
    }

    /** The length is drawn freely, because TCP retransmits at fixed times, and a few chosen lengths miss the worst. */
    private Window outage(int startMs) {
        return Window.once(startMs, random.nextInt(200, LINK_TIMEOUT_MS + 1));
    }

    private static List<Integer> without(int position, List<Integer> positions) {
        return positions.stream().filter(other -> other != position).toList();
    }

    private Event linkFault(int victim, List<Integer> running) {
        List<Integer> others = without(victim, running);
        Links own = oneOf(
                Links.between(victim, others),
                Links.outOf(victim, others),
                Links.into(victim, others),
                Links.between(victim, List.of(anyOf(others))));
        Links links = chance(25) ? Links.among(running) : own;
        Window lasting = oneOf(Window.from(FAULT_START_MS), Window.once(FAULT_START_MS, 16_000));
        return oneOf(
                new LinkFault(links, Link.ofDelayMs(oneOf(100, 400, 700, 1_200, 2_000)), lasting),
                new CreepingDelay(links, oneOf(600, 1_200, 2_000), lasting),
                new LinkFault(links, Link.ofDelayMs(oneOf(1, 30)).withLossPercent(oneOf(2, 5, 15)), lasting),
                new Congestion(own, oneOf(2, 5), oneOf(300, 1_500), FAULT_START_MS),
                new LinkFault(own, oneOf(Link.CUT, Link.CUT, Link.SMALL_PACKETS_ONLY), lasting),
                new LinkFault(links, Link.CUT, interruption()));
    }

    private Event processFault(int victim) {
        return oneOf(
                new Pause(victim, chance(75) ? interruption() : Window.once(FAULT_START_MS, 16_000)),
                new CpuLimit(victim, oneOf(3, 10), FAULT_START_MS),
                new SlowDisk(victim, oneOf(100, 700, 3_000), Window.once(FAULT_START_MS, oneOf(1_000, 20_000))));
    }

    private Window interruption() {
        return oneOf(
                outage(FAULT_START_MS), new Window(FAULT_START_MS, oneOf(700, 1_500, 2_500), oneOf(7_000, 12_000)));
    }

    private static List<Integer> positions(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private Operation readOrWrite() {
        return oneOf(Operation.READ, Operation.WRITE);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private int anyOf(List<Integer> positions) {
        return positions.get(random.nextInt(positions.size()));
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
