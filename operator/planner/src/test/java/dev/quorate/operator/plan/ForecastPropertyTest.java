package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.forecast.Forecast;
import dev.quorate.operator.forecast.Forecast.Obstacle;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.StepReason;
import dev.quorate.operator.plan.storage.VolumeRules;
import dev.quorate.operator.plan.tls.ClientPortGate;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes random fields, and compares each forecast with what the planner then does on the {@link ClusterModel}. */
@Tag("integration")
class ForecastPropertyTest {
    private static final int CHANGES = 4;
    private static final Set<Reason> REFUSALS = Set.of(Reason.InvalidSpec, Reason.MemoryLimitTooLow);
    private static final Set<StepReason> COMPARED = Set.of(
            StepReason.EvictMember,
            StepReason.RestartBroken,
            StepReason.RestartUnready,
            StepReason.EndRemoved,
            StepReason.StopMembers,
            StepReason.HandOverLeader,
            StepReason.AddLearners,
            StepReason.ChangeMembers,
            StepReason.DeleteClaim,
            StepReason.GrowVolume,
            StepReason.RaiseLevel);
    private static final Pattern JOINS_OR_LEAVES = Pattern.compile("zk-\\d+ (joins|leaves)");

    @SeededTest(fixed = 10)
    void forecastEqualsWhatThePlannerThenDoes(Seeds seeds) {
        seeds.runInParallel(ForecastPropertyTest::play);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void windowOpensBeforeTheClientsLeave(boolean paused, boolean alsoRestarts) {
        ClusterModel cluster = ForecastTest.running(3);
        compare(cluster, SpecChange.set(cluster.spec, "tls", "{clients: Optional}"));
        EnsembleSpec next = SpecChange.set(
                SpecChange.set(cluster.spec.toBuilder().paused(paused).build(), "tls", "{}"),
                "maintenance",
                "{windows: [{start: '22:00', durationMinutes: 60}]}");
        compare(cluster, alsoRestarts ? SpecChange.set(next, "restartedAt", "now") : next);
    }

    @Test
    void everyFieldOfTheSpecHasAnEffect() {
        Stream<String> fields = Stream.of(EnsembleSpec.class.getRecordComponents())
                .flatMap(field -> field.getName().matches("storage|resources|podTemplate|jvm|services|heal")
                        ? Stream.of(field.getType().getRecordComponents())
                                .map(inner -> field.getName() + "/" + inner.getName())
                        : Stream.of(field.getName()));
        assertThat(fields)
                .filteredOn(field ->
                        SpecChange.ALL.stream().noneMatch(change -> (change.pointer() + "/").startsWith(field + "/")))
                .as("fields without an effect in SpecChange")
                .isEmpty();

        ClusterModel cluster = ForecastTest.running(3);
        assertThat(SpecChange.ALL)
                .allSatisfy(change -> assertThat(ModelExport.forecast(cluster, change.applyTo(cluster.spec))
                                .fields())
                        .containsExactly(
                                new Forecast.Field(List.of(("spec/" + change.pointer()).split("/")), change.effect())));
    }

    private static void play(long seed) {
        var random = new SplittableRandom(seed);
        ClusterModel cluster = ForecastTest.running(ClusterModel.of(random.nextInt(1, 6), random));
        // A forecast assumes a node for each new Pod. Shared nodes would decide which new member votes.
        cluster.nodeCount = 40;
        EnsembleSpec initial = cluster.spec;
        cluster.leader = random.nextInt(cluster.voters.size()) + 1;
        var made = new ArrayList<SpecChange>();
        for (int round = 0; round < CHANGES; round++) {
            EnsembleSpec next = cluster.spec;
            if (!made.isEmpty() && random.nextBoolean()) {
                next = made.remove(random.nextInt(made.size())).revert(next, initial);
            }
            for (int fields = random.nextInt(1, 4); fields > 0; fields--) {
                made.add(SpecChange.random(random));
                next = made.getLast().applyTo(next);
            }
            // No member can tell the size of a hibernated tree, or its voters, and a forecast says so.
            if (cluster.pods.isEmpty() && !hasAssumedVoters(cluster)) {
                assertThat(ModelExport.forecast(cluster, next).notChecked())
                        .anyMatch(text -> text.contains("which of them vote"));
                return;
            }
            cluster.treePercent = cluster.pods.isEmpty() ? 0 : random.nextInt(60);
            if (cluster.voters.size() >= 3 && cluster.quorumRuns() && random.nextInt(5) == 0) {
                cluster.cutOff.add(cluster.voters.last());
                cluster.reconcile();
            }
            compare(cluster, next);
        }
    }

    /** Without a leader, a forecast assumes that the lowest ids vote, and as many as the spec asks for. */
    private static boolean hasAssumedVoters(ClusterModel cluster) {
        List<Integer> members = cluster.members().stream().sorted().toList();
        return cluster.voters.containsAll(members.subList(0, cluster.voters.size()))
                && (members.size() != cluster.spec.replicas() || cluster.voters.size() == cluster.spec.voters());
    }

    /** Compares the steps up to the first hold. Then it ends the holds, and compares all. */
    private static void compare(ClusterModel cluster, EnsembleSpec next) {
        Forecast forecast = ModelExport.forecast(cluster, next);
        var actual = new Run(cluster);
        boolean lowersSize = VolumeRules.lowersSize(cluster.spec.storage(), next.storage());
        List<Obstacle> earlier = actual.problems(REFUSALS);
        cluster.tls.tlsClients = true;
        cluster.tls.plaintextClients = true;
        actual.apply(next);
        assertThat(describe(forecast.steps().stream().filter(step -> !step.held())))
                .as("%s", forecast)
                .isEqualTo(actual.steps);

        cluster.cutOff.clear();
        actual.apply(next);
        // A pause or a window may hold only the restart that follows when the clients have left.
        if (next.paused() && actual.problems(Set.of(Reason.Paused)).isEmpty()) {
            actual.endWaitForClients();
        }
        actual.endHold(Reason.Paused, "paused", forecast);
        if (actual.problems(Set.of(Reason.MaintenanceWindow)).isEmpty()) {
            actual.endWaitForClients();
        }
        actual.endHold(Reason.MaintenanceWindow, "maintenance", forecast);
        actual.endWaitForClients();
        assertThat(describe(forecast.steps().stream())).as("%s", forecast).isEqualTo(actual.steps);
        List<Obstacle> refusals = actual.problems(REFUSALS).stream()
                .filter(refusal ->
                        !(earlier.contains(refusal) && forecast.existing().contains(refusal)))
                .toList();
        Stream<Obstacle> shrinking = VolumeRules.oversized(cluster.observe())
                .filter(problem -> lowersSize)
                .map(problem -> new Obstacle(problem.reason().name(), problem.message()))
                .stream();
        assertThat(forecast.refusals())
                .isEqualTo(Stream.concat(refusals.stream(), shrinking).toList());
        assertThat(forecast.unavailable()).as("%s", forecast).isEqualTo(actual.unavailable);
        assertThat(forecast.tolerance()).as("%s", forecast).isEqualTo(actual.tolerance);
        assertThat(forecast.finalTolerance())
                .as("%s", forecast)
                .isEqualTo(cluster.quorumRuns() ? (Integer) actual.spareVoters() : null);
    }

    private static List<String> describe(Stream<Forecast.Action> steps) {
        return steps.filter(step -> COMPARED.contains(step.reason()))
                .map(step -> step.reason().name()
                        + step.stops()
                        + JOINS_OR_LEAVES
                                .matcher(step.message())
                                .results()
                                .map(MatchResult::group)
                                .toList())
                .toList();
    }

    /** Records what happens to the model, from its own state. */
    private static final class Run {
        final ClusterModel cluster;
        final List<String> steps = new ArrayList<>();
        boolean unavailable;

        @Nullable
        Integer tolerance;

        Run(ClusterModel cluster) {
            this.cluster = cluster;
        }

        void apply(EnsembleSpec spec) {
            cluster.spec = spec;
            for (int quiet = 0, rounds = 0; quiet < 3; rounds++) {
                assertThat(rounds).isLessThan(500);
                cluster.settle();
                quiet = step() ? 0 : quiet + 1;
            }
        }

        void endHold(Reason reason, String field, Forecast forecast) {
            List<Obstacle> holds = problems(Set.of(reason));
            // An invalid spec stops the waiting steps too, and a forecast names only holds that delay a step.
            boolean delaysSteps = problems(Set.of(Reason.InvalidSpec)).isEmpty();
            assertThat(forecast.holds().stream()
                            .filter(hold -> hold.reason().equals(reason.name()))
                            .findFirst())
                    .as("%s", forecast)
                    .isEqualTo(holds.stream().filter(hold -> delaysSteps).findFirst());
            if (!holds.isEmpty()) {
                apply(SpecChange.set(cluster.spec, field, ""));
            }
        }

        /** A forecast assumes that clients leave last. If they leave earlier, two rolling updates overlap. */
        void endWaitForClients() {
            if (!problems(Set.of(Reason.WaitingForClients)).isEmpty()) {
                cluster.tls.tlsClients = false;
                cluster.tls.plaintextClients = false;
                apply(cluster.spec);
                cluster.nowMs += ClientPortGate.QUIET_PERIOD.toMillis();
                apply(cluster.spec);
            }
        }

        List<Obstacle> problems(Set<Reason> reasons) {
            return Diagnosis.of(cluster.observe()).stream()
                    .filter(problem -> reasons.contains(problem.reason()))
                    .map(problem -> new Obstacle(problem.reason().name(), problem.message()))
                    .toList();
        }

        private boolean step() {
            boolean served = cluster.quorumRuns();
            var pods = new TreeSet<>(cluster.pods.keySet());
            Set<Integer> members = cluster.members();
            measure(served);
            if (!(new ModelActuator(cluster).round() instanceof Step.Action step)) {
                return false;
            }
            measure(served);
            unavailable |= served && !cluster.quorumRuns();
            if (COMPARED.contains(step.reason())) {
                steps.add(step.reason().name()
                        + onlyIn(pods, cluster.pods.keySet(), "").toList()
                        + Stream.concat(
                                        onlyIn(cluster.members(), members, " joins"),
                                        onlyIn(members, cluster.members(), " leaves"))
                                .toList());
            }
            return true;
        }

        int spareVoters() {
            return (int) Math.max(0, cluster.upOf(cluster.voters) - cluster.voters.size() / 2 - 1);
        }

        private void measure(boolean served) {
            int spare = spareVoters();
            if (served) {
                tolerance = tolerance == null ? spare : Math.min(tolerance, spare);
            }
        }

        private static Stream<String> onlyIn(Set<Integer> ids, Set<Integer> others, String suffix) {
            return ids.stream().filter(id -> !others.contains(id)).map(id -> "zk-" + id + suffix);
        }
    }
}
