package dev.quorate.e2e.rig;

import dev.quorate.e2e.rig.MemberEvents.Congestion;
import dev.quorate.e2e.rig.MemberEvents.CpuLimit;
import dev.quorate.e2e.rig.MemberEvents.Crash;
import dev.quorate.e2e.rig.MemberEvents.CreepingDelay;
import dev.quorate.e2e.rig.MemberEvents.LinkFault;
import dev.quorate.e2e.rig.MemberEvents.Links;
import dev.quorate.e2e.rig.MemberEvents.Pause;
import dev.quorate.e2e.rig.MemberEvents.SlowDisk;
import dev.quorate.e2e.rig.net.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes the manual's table: one fault at a time on three voters, each of which has one writer. */
record FaultTable(Stage stage, Product quorate, Product zooKeeper) {
    private static final int SECONDS_PER_RUN = 32;
    private static final int START_MS = 2_000;
    private static final List<Integer> ALL = List.of(0, 1, 2);

    /** @param healthy the positions whose writers count for the pause */
    private record Row(String title, List<Integer> healthy, Event fault) {}

    private static List<Row> rows() {
        var lasting = Window.from(START_MS);
        List<Integer> followers = List.of(1, 2);
        List<Integer> firstTwo = List.of(0, 1);
        Links leader = Links.between(0, followers);
        Links fromLeader = Links.outOf(0, followers);
        return List.of(
                new Row("The leader is killed", followers, new Crash(0, START_MS)),
                new Row("The leader freezes", followers, new Pause(0, lasting)),
                new Row("The leader is limited to 3% of a CPU", followers, new CpuLimit(0, 3, START_MS)),
                new Row("The leader's fsyncs take 3 s", followers, new SlowDisk(0, 3_000, lasting)),
                new Row(
                        "The leader's delay creeps up to 1.2 s",
                        followers,
                        new CreepingDelay(fromLeader, 1_200, lasting)),
                new Row(
                        "The leader's links lose 15% of the packets",
                        followers, new LinkFault(leader, Link.ofDelayMs(1).withLossPercent(15), lasting)),
                new Row("The leader's links are congested", followers, new Congestion(fromLeader, 2, 1_500, START_MS)),
                new Row(
                        "The leader's links drop large packets",
                        followers,
                        new LinkFault(leader, Link.SMALL_PACKETS_ONLY, lasting)),
                new Row(
                        "The leader receives nothing from its peers",
                        followers,
                        new LinkFault(Links.into(0, followers), Link.CUT, lasting)),
                new Row(
                        "A follower is cut off from the leader only",
                        firstTwo,
                        new LinkFault(Links.between(2, List.of(0)), Link.CUT, lasting)),
                new Row(
                        "A follower pauses for 2.5 s every 7 s",
                        firstTwo,
                        new Pause(2, new Window(START_MS, 2_500, 7_000))),
                new Row(
                        "All links between members stop for 6 s",
                        ALL,
                        new LinkFault(Links.among(ALL), Link.CUT, Window.once(START_MS, 6_000))));
    }

    /** Returns Markdown. Each figure is the median of the runs. */
    String measure(int runs, int parallel) throws Exception {
        List<Row> rows = rows();
        List<String> lines = Parallel.map(rows, parallel, row -> line("fault-" + (rows.indexOf(row) + 1), row, runs));
        return "| Fault | Pause: Quorate | ZK | etcd | Disconnects: Quorate | ZK | Failed writes: Quorate | ZK | etcd |\n|---"
                + "|--:".repeat(8) + "|\n" + String.join("\n", lines);
    }

    private String line(String name, Row row, int runs) throws Exception {
        List<Product> products = List.of(quorate, zooKeeper, new Etcd());
        List<Probe> writers = ALL.stream()
                .map(Probe.of(Library.JAVA, Operation.WRITE, 2_000)::on)
                .toList();
        List<List<Experience>> results = new ArrayList<>();
        for (int run = 1; run <= runs; run++) {
            List<Outcome> outcomes =
                    stage.play(name + "/run-" + run, Scenario.of(3, SECONDS_PER_RUN, writers, row.fault()), products);
            if (outcomes.stream().anyMatch(outcome -> !outcome.violations().isEmpty())) {
                throw new IllegalStateException(
                        name + ": " + outcomes.stream().map(Outcome::violations).toList());
            }
            results.add(outcomes.stream()
                    .map(outcome -> row.healthy().stream()
                            .map(outcome.probes()::get)
                            .reduce(Experience::plus)
                            .orElseThrow())
                    .toList());
            System.out.println(name + ", run " + run + ": " + results.getLast());
        }
        return Stream.of(
                        medians(results, Experience::longestWaitMs).map(FaultTable::pause),
                        medians(results, Experience::disconnects).limit(2).map(String::valueOf),
                        medians(results, Experience::errors).map(String::valueOf))
                .flatMap(cells -> cells)
                .collect(Collectors.joining(" | ", "| " + row.title() + " | ", " |"));
    }

    /** Returns one for each product. */
    private static Stream<Long> medians(List<List<Experience>> results, ToLongFunction<Experience> figure) {
        return IntStream.range(0, results.getFirst().size())
                .mapToObj(product -> results.stream()
                        .mapToLong(run -> figure.applyAsLong(run.get(product)))
                        .sorted()
                        .toArray()[results.size() / 2]);
    }

    private static String pause(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1_000.0);
    }
}
