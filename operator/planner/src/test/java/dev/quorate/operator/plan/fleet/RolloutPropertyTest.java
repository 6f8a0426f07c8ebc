package dev.quorate.operator.plan.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleRolloutStatus.Entry;
import dev.quorate.crds.EnsembleRolloutStatus.Phase;
import dev.quorate.crds.RolloutWave;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/**
 * Plays random edits, faults, operator restarts and lagging caches against {@link FleetModel}, which checks that no wave
 * starts early, no limit is exceeded and no feature level rises early. Afterwards the rollout must be able to finish.
 */
@Tag("integration")
class RolloutPropertyTest {
    private static final List<String> TIERS = List.of("canary", "prod", "other");
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f");
    private static final int STEPS = 1500;

    @SeededTest(fixed = 60)
    void invariantsHoldAndTheRolloutFinishes(Seeds seeds) {
        seeds.runInParallel(RolloutPropertyTest::play);
    }

    private static void play(long seed) {
        var random = new Random(seed);
        var fleet = new FleetModel();
        NAMES.forEach(name -> fleet.create(name, pick(random, TIERS)));
        fleet.tick();
        fleet.edit(spec -> spec.image("2"));
        // Calm seeds reach the later waves and the raise. Wild ones hit the transitions in between.
        int calm = pick(random, List.of(4, 20, 100));
        for (int step = 0; step < STEPS; step++) {
            ModelEnsemble ensemble = pick(random, List.copyOf(fleet.ensembles.values()));
            operate(fleet, ensemble, random);
            if (random.nextInt(calm) == 0) {
                disturb(fleet, ensemble, random);
            }
            if (random.nextInt(calm * 2) == 0) {
                edit(fleet, ensemble, random);
            }
        }
        finish(fleet);
    }

    private static void operate(FleetModel fleet, ModelEnsemble ensemble, Random random) {
        switch (random.nextInt(8)) {
            case 0 -> fleet.now = fleet.now.plusSeconds(random.nextInt(20));
            case 1 -> fleet.reconcile(ensemble);
            case 2 -> fleet.probe(ensemble);
            case 3 -> fleet.refreshLabels(ensemble);
            case 4 -> fleet.refreshRollout();
            case 5 -> fleet.reconcileRollout(pick(random, List.of(FleetModel.Write.values())));
            default -> fleet.tick();
        }
    }

    private static void disturb(FleetModel fleet, ModelEnsemble ensemble, Random random) {
        switch (random.nextInt(11)) {
            case 0 -> ensemble.paused = random.nextInt(3) == 0;
            case 1 -> ensemble.hibernated = random.nextInt(3) == 0;
            case 2 -> ensemble.broken = random.nextInt(3) == 0;
            case 3 -> ensemble.labels = Map.of("tier", pick(random, TIERS));
            case 4 ->
                ensemble.maintenance =
                        random.nextBoolean() ? null : ModelEnsemble.windowAt("0" + random.nextInt(3) + ":10");
            case 5 -> ensemble.restart(0, ensemble.members.getFirst().image(), fleet.now);
            case 6 -> ensemble.optedIn = random.nextInt(4) != 0;
            case 7 -> fleet.create(ensemble.name, pick(random, TIERS));
            case 8 -> fleet.now = fleet.now.plusSeconds(random.nextInt(2 * FleetModel.DEADLINE_SECONDS));
            case 9 -> ensemble.handOver();
            default -> fleet.restartOperator();
        }
    }

    private static void edit(FleetModel fleet, ModelEnsemble ensemble, Random random) {
        String image = fleet.stored.spec().image();
        fleet.edit(spec -> switch (random.nextInt(8)) {
            case 0 -> spec.image(pick(random, List.of("1", "2", "3")));
            case 1 -> spec.image(pick(random, ModelEnsemble.BAD_IMAGES));
            case 2 -> spec.image(Objects.requireNonNullElse(fleet.status().completedImage(), "1"));
            case 3 -> spec.paused(random.nextInt(3) == 0);
            case 4 -> spec.skip(random.nextBoolean() ? List.of() : List.of(ensemble.key()));
            case 5 -> spec.retries(Map.of(ensemble.key(), fleet.now.toString()));
            case 6 -> spec.approvals(Map.of(pick(random, TIERS), image));
            default -> spec.waves(waves(random));
        });
    }

    private static List<RolloutWave> waves(Random random) {
        var tiers = new ArrayList<>(TIERS);
        Collections.shuffle(tiers, random);
        return tiers.subList(0, random.nextInt(4)).stream()
                .map(tier -> FleetModel.wave(tier)
                        .maxConcurrent(1 + random.nextInt(3))
                        .requireApproval(random.nextInt(4) == 0)
                        .build())
                .toList();
    }

    /** Ends the faults, replaces the ensembles that were left on a bad image, and rolls a good one out. */
    private static void finish(FleetModel fleet) {
        fleet.edit(spec -> spec.image("9")
                .paused(true)
                .skip(List.of())
                .approvals(Map.of("canary", "9"))
                .waves(List.of(FleetModel.wave("canary").build())));
        for (ModelEnsemble ensemble : fleet.ensembles.values()) {
            ensemble.optedIn = true;
            ensemble.paused = false;
            ensemble.hibernated = false;
            ensemble.broken = false;
            ensemble.maintenance = null;
        }
        fleet.run(Duration.ofMinutes(2));
        fleet.ensembles.values().stream()
                .filter(ensemble -> ModelEnsemble.BAD_IMAGES.contains(ensemble.majorityImage()))
                .forEach(ensemble -> IntStream.range(0, 3).forEach(id -> ensemble.restart(id, "9", fleet.now)));
        fleet.edit(spec -> spec.paused(false)
                .retries(NAMES.stream().collect(Collectors.toMap(name -> "ns/" + name, name -> "last"))));

        fleet.runUntil(() -> fleet.ensembles.values().stream().allMatch(ensemble -> ensemble.level == 9)
                && fleet.is(RolloutReason.Complete)
                && fleet.status().ensembles().stream().map(Entry::phase).allMatch(Phase.Updated::equals));

        assertThat(fleet.ensembles.values())
                .allMatch(ensemble -> ensemble.images().equals(Set.of("9")));
        int writes = fleet.writes;
        fleet.restartOperator();
        fleet.run(Duration.ofMinutes(5));
        assertThat(fleet.writes).as("writes of a complete rollout").isEqualTo(writes);
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
