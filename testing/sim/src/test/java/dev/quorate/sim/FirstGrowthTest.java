package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.sim.check.Invariants;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.disk.DiskOptions;
import dev.quorate.sim.fault.FaultCounts;
import dev.quorate.sim.inject.SimEnsemble;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.kernel.Trace;
import dev.quorate.sim.member.EnsembleSettings;
import dev.quorate.sim.member.SimBuilds;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.network.NetworkOptions;
import dev.quorate.sim.network.SimNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A member that started alone restarts with more server lines. The simulator's invariants hold throughout. */
class FirstGrowthTest {
    private static final int HOSTS = 5;
    private static final int QUIET_MS = 15_000;

    private final Scheduler scheduler = new Scheduler();
    private final List<SimMember> members = new ArrayList<>();
    private final SimRandom random = new SimRandom(1);
    private final SimContext context;

    FirstGrowthTest() {
        var limits = new StorageSettings.Limits(16 << 10, 1024, 512, 4 << 10, 1, 16 << 10, 0);
        var settings = new EnsembleSettings(
                1, 0, "grows", 1_000, 10, 10_000, 1_000, EnsembleSettings.DEFAULT_MAX_COUNTER, 1_000, 0, limits);
        var sessions = new SessionCheck();
        context = new SimContext(
                scheduler,
                new Trace(null),
                new SimNetwork(scheduler, random.split(), new NetworkOptions(20_000, 50_000, 20_000_000), HOSTS),
                new Invariants(HOSTS, entry -> sessions.onCommit(entry, scheduler.nowNs())),
                sessions,
                settings,
                new FaultCounts(),
                random.split());
        for (int id = 1; id <= HOSTS; id++) {
            var disk = new DiskOptions(1_000_000, 1_000, 0, true, false, true);
            members.add(new SimMember(context, id, random.split(), disk));
        }
    }

    /** A file is a list of ids, in which o marks an observer. */
    @ParameterizedTest
    @CsvSource({
        "three voters,                     1, 1 2 3,       1 2 3,     1 2 3",
        "five voters,                      1, 1 2 3 4 5,   1 2 3 4 5, 1 2 3 4 5",
        "lower ids,                        3, 1 2 3,       1 2 3,     1 2 3",
        "an observer that can join later,  1, 1 2 3 4o,    1 2 3 4,   1 2 3",
        "an observer that cannot,          1, 1 2o 3 4,    1 3 4,     1 2o 3 4",
        "two voters,                       1, 1 2,         1 2,       1",
        "two voters and an observer,       1, 1 2 3o,      1 2 3,     1",
        "a voter is missing,               1, 1 2 3 4 5,   1 2 3 4,   1",
        "it would lose its vote,           1, 1o 2 3 4,    1 2 3 4,   1"
    })
    void growsOnlyToThreeOrMoreVotersThatAreAllInSync(
            String what, int first, String file, String running, String expected) {
        startAlone(first);
        for (String id : running.split(" ", -1)) {
            restart(Integer.parseInt(id), lines(file));
        }
        pass(QUIET_MS);

        assertThat(membership()).as(what).isEqualTo(expected);
        assertThat(context.invariants().voterCounts()).as("one step").hasSize(expected.equals("1") ? 1 : 2);
        assertThat(context.invariants().committed())
                .as("no request is repeated")
                .hasSizeLessThan(8);
    }

    /** The leader raises the feature level at once unless that would exclude lower ids, and otherwise after the growth. */
    @ParameterizedTest
    @CsvSource({"1, 3", "2, 1", "3, 1"})
    void memberOfALowFeatureLevelStillGrows(int first, int levelWhileAlone) {
        member(first).install(SimBuilds.OLDEST);
        startAlone(first);
        member(first).install(SimBuilds.NEWEST);
        restart(first, lines(Integer.toString(first)));
        pass(QUIET_MS);
        assertThat(committed().level()).isEqualTo(levelWhileAlone);

        IntStream.of(1, 2, 3).filter(id -> id != first).forEach(id -> restart(id, linesWithWildcard(id)));
        pass(QUIET_MS);
        restart(first, linesWithWildcard(first));
        await("1 2 3");
        await(() -> committed().level() == 3);
    }

    @Test
    void memberThatShrankToItsFirstIdDoesNotAddTheRemovedOnes() {
        startAlone(3);
        restartAll("1 2 3");
        await("1 2 3");
        member(3).submit(new Command.Reconfig("", "1,2", null, Command.ANY_VERSION), (_, _) -> {});
        await("3");
        int transactions = context.invariants().committed().size();
        restartAll("1 2 3");
        pass(QUIET_MS);
        assertThat(context.invariants().committed()).hasSize(transactions);
    }

    @Test
    void linesOfTheOthersChangeNothing() {
        startAlone(1);
        restart(2, lines("1 2 3"));
        restart(3, lines("1 2 3"));
        assertStays("1");
    }

    @Test
    void laterEditsChangeNothing() {
        startAlone(1);
        restartAll("1 2 3");
        await("1 2 3");
        restartAll("1 2 3 4 5");
        assertStays("1 2 3");

        member(1).submit(new Command.Reconfig("", "2,3", null, Command.ANY_VERSION), (_, _) -> {});
        await("1");
        restartAll("1 4 5");
        assertStays("1");
    }

    @Test
    void unlistedLearnerThatCouldNeverJoinHoldsTheGrowth() {
        startAlone(1);
        restart(1, lines("1 3 4"));
        restart(2, lines("1 2o"));
        await(member(2)::isInSync);
        IntStream.of(3, 4).forEach(id -> restart(id, lines("1 3 4")));
        assertStays("1");
        member(2).retire();
        await("1 3 4");
    }

    @Test
    void invalidLinesAreRequestedOnce() {
        startAlone(1);
        List<ServerLine> clash = List.of(line("1"), line("2"), line("2").withId(3));
        IntStream.of(1, 2, 3).forEach(id -> restart(id, id == 1 ? clash : lines("1 2 3")));
        assertStays("1");
        assertThat(context.invariants().committed()).hasSize(2);
    }

    /** The first member's old host is in the configuration, which the learners have when it gets its new file. */
    @Test
    void wildcardBecomesTheHostInTheFilesOfTheLearners() {
        restart(1, List.of(line("1").withHost("localhost")));
        await(member(1)::isLeader);
        IntStream.of(2, 3).forEach(id -> restart(id, linesWithWildcard(id)));
        assertStays("1");
        restart(1, linesWithWildcard(1));
        await("1 2 3");
        assertThat(committed().members())
                .extracting(ConfigMember::address)
                .containsExactlyElementsOf(
                        lines("1 2 3").stream().map(ServerLine::text).toList());
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, 40);
    }

    /** The faults and the administrator's request come at drawn times around the growth. */
    @ParameterizedTest
    @MethodSource("seeds")
    void growsDespiteCrashesCutsALowFeatureLevelAndAnAdministrator(int seed) {
        var draw = new SimRandom(seed);
        int first = draw.pick(List.of(1, 2, 3));
        List<SimMember> three = members.subList(0, 3);
        if (draw.chance(0.5)) {
            member(first).install(SimBuilds.OLDEST);
        }
        startAlone(first);
        member(first).install(SimBuilds.NEWEST);
        IntStream.of(1, 2, 3).forEach(id -> restart(id, linesWithWildcard(id)));
        await(() -> three.stream().allMatch(SimMember::isInSync) || committed().isJoint());
        List<Outcome> answers = new ArrayList<>();
        for (int fault = 0; fault < 6; fault++) {
            SimMember victim = draw.pick(three);
            switch (draw.below(4)) {
                case 0 -> victim.crash(draw.chance(0.5));
                case 1 -> cutOff(victim.id());
                case 2 -> {
                    var request = new Command.Reconfig(
                            "",
                            "",
                            ServerLines.text(lines("1 2 3")),
                            committed().version());
                    if (victim.isInSync()) {
                        victim.submit(request, (_, outcome) -> answers.add(outcome));
                    }
                }
                default -> repair(three);
            }
            pass(draw.logUniform(1, fault < 3 ? 10 : 3_000));
        }
        repair(three);
        await("1 2 3");
        await(() -> three.stream().allMatch(SimMember::isActiveVoter));
        assertThat(context.invariants().voterCounts()).as("%s", answers).containsOnly(1, 3);

        member(first).retire();
        await(() -> three.stream().anyMatch(SimMember::isLeader));
    }

    private void cutOff(int id) {
        IntStream.rangeClosed(1, HOSTS).filter(other -> other != id).forEach(other -> {
            context.network().block(id, other);
            context.network().block(other, id);
        });
    }

    private void repair(List<SimMember> all) {
        context.network().heal();
        all.forEach(SimMember::start);
    }

    private void startAlone(int id) {
        restart(id, lines(Integer.toString(id)));
        await(() -> context.invariants().configuration() != null);
    }

    private void restartAll(String file) {
        lines(file).forEach(line -> restart(line.id(), lines(file)));
    }

    private void restart(int id, List<ServerLine> lines) {
        member(id).crash(false);
        member(id).editServerLines(lines);
        member(id).start();
    }

    private SimMember member(int id) {
        return members.get(id - 1);
    }

    private static List<ServerLine> linesWithWildcard(int own) {
        return lines("1 2 3").stream()
                .map(line -> line.id() == own ? line.withHost("0.0.0.0") : line)
                .toList();
    }

    private static List<ServerLine> lines(String file) {
        return List.of(file.split(" ", -1)).stream().map(FirstGrowthTest::line).toList();
    }

    private static ServerLine line(String entry) {
        int id = Integer.parseInt(entry.replace("o", ""));
        try {
            return ServerLine.parse(id, "m" + id + ":2888:3888;2181").withVote(!entry.endsWith("o"));
        } catch (InvalidServerLineException e) {
            throw new IllegalArgumentException(entry, e);
        }
    }

    private Configuration committed() {
        return Objects.requireNonNull(context.invariants().configuration());
    }

    private String membership() {
        return String.join(
                " ",
                committed().members().stream()
                        .map(member -> member.id() + (member.voter() ? "" : "o"))
                        .toList());
    }

    /** Also requires that every running server is in sync, so that only the rules can have prevented a change. */
    private void assertStays(String expected) {
        pass(QUIET_MS);
        assertThat(membership()).isEqualTo(expected);
        assertThat(members)
                .filteredOn(member -> member.process() != null && member.isMember())
                .allMatch(SimMember::isInSync);
    }

    private void await(String expected) {
        await(() -> membership().equals(expected) && !committed().isJoint());
    }

    private void await(BooleanSupplier condition) {
        for (int ms = 0; !condition.getAsBoolean(); ms++) {
            assertThat(ms)
                    .as(() -> new SimEnsemble(context, members, List.of()).describeMembers())
                    .isLessThan(60_000);
            pass(1);
        }
    }

    private void pass(long ms) {
        scheduler.runUntil(scheduler.nowNs() + ms * 1_000_000);
    }
}
