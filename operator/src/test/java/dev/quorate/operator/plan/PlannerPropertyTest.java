package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.Identities;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs the planner against seeded random faults and stale observations. No step may stop a serving member unsafely,
 * start a second process on a volume, or bootstrap twice. Once the faults stop, the planner must converge.
 */
class PlannerPropertyTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final int SEEDS = FULL ? 1_250 : 70;
    /** Permanent quorum loss is rare. One of the first seeds from here on produces it. */
    private static final int FIRST_SEED = 200;
    private static final int LEAST_OBSERVATIONS = FULL ? 100_000 : 5_000;
    private static final int ROUNDS = 60;
    private static final int MOST_LAG = 31;
    private static final int ENOUGH = 200;
    private static final int QUIET = 8;
    private static final int HEAL_SECONDS = 3;

    /** A window that opens at noon. No run lasts that long. */
    private static final MaintenanceSpec CLOSED = new MaintenanceSpec("UTC",
            List.of(new MaintenanceWindow(null, "12:00", 1)));

    /** The reasons reported for an unschedulable Pod. */
    private static final Set<Reason> NO_ROOM = Set.of(Reason.PodTrouble, Reason.FoundersMissing);

    private final LongAdder observations = new LongAdder();
    private final LongAdder recoveries = new LongAdder();

    @Test
    void stepsAreSafeAndConverge() {
        LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS).parallel()
                .forEach(seed -> replayable(seed, () -> play(new Random(seed))));
        assertThat(observations.sum()).isGreaterThan(LEAST_OBSERVATIONS);
        assertThat(recoveries.sum()).as("recoveries from permanent quorum loss").isPositive();
    }

    private static void replayable(long seed, Executable play) {
        try {
            play.execute();
        } catch (Throwable e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private void play(Random random) {
        var world = new World(random.nextInt(4) * 2 + 1, new Owner("zk", "first"));
        Deque<Observed> pictures = new ArrayDeque<>();
        for (int round = 0; round < ROUNDS; round++) {
            happen(world, random);
            pictures.addFirst(world.look());
            Observed picture = random.nextInt(4) > 0
                    ? pictures.getFirst()
                    : pictures.stream().skip(lag(random, pictures.size())).findFirst().orElseThrow();
            new ModelActuator(world).perform(besideRefused(picture, random), picture.owner());
        }
        calm(world, random);
    }

    /** Picks how many events the cache lags, usually a few. Observations can thus repeat and go back in time. */
    private static int lag(Random random, int events) {
        return random.nextInt(Math.min(events, random.nextInt(3) == 0 ? MOST_LAG : 3));
    }

    /**
     * Occasionally rejects a step as the API server might, and plans again. A reconfiguration does not involve the API
     * server.
     */
    private Step besideRefused(Observed picture, Random random) {
        var refused = new TreeSet<String>();
        Decision decision = Planner.plan(picture);
        while (random.nextInt(5) == 0 && !(decision.step() instanceof Step.ChangeMembers)
                && refused.add(decision.rule())) {
            decision = Planner.plan(picture, refused);
        }
        return checked(picture, refused, decision);
    }

    private Step plan(Observed picture) {
        return checked(picture, Set.of(), Planner.plan(picture));
    }

    /** Checks that planning is deterministic and that the step is safe. */
    private Step checked(Observed picture, Set<String> refused, Decision decision) {
        observations.increment();
        assertThat(Planner.plan(picture, refused)).isEqualTo(decision);
        assertThat(decision.step().summary()).as("readable summary").isNotBlank().doesNotContain("AnyType(");
        if (decision.step() instanceof Step.EvictMember evict) {
            assertThat(picture.claims().get(evict.id())).matches(claim -> !claim.terminating(), "keeps its volume");
        }
        if (decision.step() instanceof Step.DeleteObject delete && delete.kind().equals("Pod")) {
            assertThat(picture.pods().values()).filteredOn(pod -> pod.uid().equals(delete.uid())).singleElement()
                    .matches(pod -> pod.ended() || !pod.begun(), "does not run");
        }
        if (decision.step() instanceof Step.ChangeMembers change) {
            assertThat(change.add()).as("in sync before they vote").allMatch(line -> line.contains(":observer")
                    || Diagnosis.isInSync(picture, ModelActuator.memberId(line)));
        }
        if (!Windows.isOpen(picture)) {
            assertThat(decision.step()).isNotInstanceOf(Step.EvictMember.class)
                    .matches(step -> !(step instanceof Step.GrowVolume grow) || picture.claims().values().stream()
                            .noneMatch(claim -> claim.name().equals(grow.claim())
                                    && Diagnosis.serves(picture, claim.id())),
                            "disrupts no serving member");
        }
        return decision.step();
    }

    private static void happen(World world, Random random) {
        int id = random.nextInt(12) + 1;
        switch (random.nextInt(46)) {
            case 0 -> world.nodeFails(random.nextInt(3));
            case 1, 2 -> world.nodesReturn();
            case 3 -> world.podDeleted(id);
            case 4 -> world.podEnds(id);
            case 5 -> {
                if (random.nextInt(4) == 0) {
                    world.claimDeleted(id);
                }
            }
            case 6, 7 -> world.objectDeleted(random.nextInt(12));
            case 8 -> world.ensembleMadeAgain();
            case 9, 10 -> world.spec = spec(world.spec, random.nextInt(7) + 1, random);
            case 11 -> world.spec = spec(world.spec, world.spec.replicas(), random);
            case 12 -> world.podGivenUp(id);
            case 13 -> world.drain();
            case 14 -> world.replace.add(id);
            case 15 -> world.spec = Specs.with(world.spec, storage(world.spec, random));
            case 16 -> world.spec = Specs.with(world.spec, random.nextInt(4), heal(random),
                    random.nextInt(4) == 0 ? CLOSED : null);
            case 18 -> world.spec = Specs.with(world.spec, random.nextBoolean() ? Map.of() : Map.of("no", "setting"));
            case 20 -> world.unschedulable.add(id);
            case 21 -> world.unschedulable.clear();
            case 19 -> world.spec = Specs.withImage(world.spec, World.UNREADY);
            case 17 -> world.spec = Specs.giveUp(world.spec, List.of(id, random.nextInt(6) + 1));
            default -> world.settle();
        }
    }

    private static EnsembleSpec spec(EnsembleSpec before, int replicas, Random random) {
        String image = random.nextInt(3) > 0
                ? before.image()
                : random.nextInt(5) == 0 ? World.BAD : random.nextInt(4) == 0 ? World.LATER : "i:" + random.nextInt(2);
        var spec = Specs.spec(replicas, random.nextInt(4) == 0 ? 3 : 7, image, ClaimPolicy.Retain,
                random.nextInt(10) == 0);
        return Specs.with(Specs.with(spec, storage(before, random)), before.levelSettleSeconds(), before.heal(),
                before.maintenance());
    }

    private static StorageSpec storage(EnsembleSpec before, Random random) {
        String size = random.nextInt(4) == 0 ? (random.nextInt(3) + 1) + "Gi" : before.storage().size();
        String className = random.nextInt(4) > 0
                ? before.storage().className()
                : random.nextInt(3) == 0 ? World.FIXED : "other";
        return StorageSpec.of(size, className, random.nextInt(8) == 0 ? ClaimPolicy.Delete : ClaimPolicy.Retain);
    }

    private static HealSpec heal(Random random) {
        return random.nextBoolean() ? HealSpec.defaults() : new HealSpec(HEAL_SECONDS);
    }

    private void calm(World world, Random random) {
        world.nodesReturn();
        world.unschedulable.clear();
        world.credentialsReturn();
        world.spec = Specs.with(world.spec, Map.of());
        if (world.spec.image().equals(World.UNREADY)
                || world.images().contains(World.UNREADY) || (world.voters.isEmpty() && world.pods.values().stream()
                        .anyMatch(pod -> World.image(pod).equals(World.UNREADY)))) {
            world.spec = corrected(world.spec);
        }
        boolean nodeGone = random.nextInt(4) == 0;
        if (nodeGone) {
            world.nodeGoes(random.nextInt(3));
            world.settle();
        }
        boolean healable = world.quorumRuns() && !world.spec.paused()
                && world.spec.heal().replaceAfterSeconds() != null;
        Step last = calm(world);
        Optional<List<Integer>> given = RecoveryRulesTest.consentAskedFor(world.look());
        if (given.isPresent()) {
            recoveries.increment();
            world.spec = Specs.giveUp(world.spec, given.get());
            last = calm(world);
            assertThat(world.quorumRuns() || isUnfit(world) || keepsUnfit(world) || anyClaimGoes(world))
                    .as("after " + given + " are declared lost: " + last).isTrue();
        }
        boolean lost = nodeGone || world.anyClaimLost() || anyClaimGoes(world);
        // A joining member on a lost node is replaced only on request. The operator also cannot tell whether the node
        // or the new spec keeps the first updated member from running.
        boolean hangs = nodeGone && (!Membership.of(world.look(), identity(world)).joining().isEmpty()
                || (last instanceof Step.Wait wait && wait.until().reason() == Reason.RollHalted
                        && anyPodWithoutNode(world)));
        end(world, last, (lost && !healable) || hangs);
    }

    /** Returns a working spec. No member is Ready with the broken one, so the correction waits for nothing. */
    private static EnsembleSpec corrected(EnsembleSpec spec) {
        return Specs.with(Specs.with(Specs.spec(spec.replicas(), "i:1"), spec.storage()), spec.levelSettleSeconds(),
                spec.heal(), null);
    }

    /** Reconciles until the planner is idle and returns the last step. */
    private Step calm(World world) {
        Step last = new Step.Done();
        int quiet = 0;
        for (int round = 0; quiet < QUIET; round++) {
            assertThat(round).as("the planner does not converge: " + last).isLessThan(ENOUGH);
            world.settle();
            last = plan(world.look());
            new ModelActuator(world).perform(last);
            quiet = last instanceof Step.Wait || last instanceof Step.Done || isRefused(world, last) ? quiet + 1 : 0;
        }
        return last;
    }

    /** Whether the spec names an image on which no member can run. */
    private static boolean isUnfit(World world) {
        return world.spec.image().equals(World.BAD) || world.isTooOld(world.spec.image());
    }

    /** While the spec is paused, members keep their image even if it does not run. */
    private static boolean keepsUnfit(World world) {
        return world.spec.paused() && world.images().contains(World.BAD);
    }

    private static Identity identity(World world) {
        return Identities.of(world.look()).orElseThrow();
    }

    /** Whether a member that is down has a terminating PVC, so that it cannot be restarted without losing data. */
    private static boolean anyClaimGoes(World world) {
        return world.claims.entrySet().stream()
                .anyMatch(claim -> claim.getValue().terminating && !world.runs(claim.getKey()));
    }

    private static boolean anyPodWithoutNode(World world) {
        return world.pods.values().stream().anyMatch(member -> member.node == null);
    }

    private static boolean isRefused(World world, Step step) {
        return step instanceof Step.GrowVolume grow && World.FIXED.equals(world.claim(grow.claim()).className);
    }

    private static void end(World world, Step last, boolean lost) {
        if (last instanceof Step.Wait wait && wait.until().reason() != Reason.LevelSettling) {
            Reason reason = wait.until().reason();
            assertThat(wait.until().message()).isNotBlank();
            if (reason == Reason.DataLost) {
                assertThat(world.anyClaimLost()).as("a fault deleted the PVCs").isTrue();
            } else if (isUnfit(world) && !(NO_ROOM.contains(reason) && anyPodWithoutNode(world))) {
                assertThat(reason).isIn(Reason.RollHalted, Reason.DowngradeRefused, Reason.MemberNotReady,
                        Reason.Paused, Reason.ClaimLost, Reason.OldProcessMayRun, Reason.QuorumLost, Reason.Replacing,
                        Reason.MaintenanceWindow, Reason.StorageDiffers, Reason.Scaling, Reason.ClaimTerminating);
            } else if (!lost && !isUnfit(world)) {
                assertThat(reason).as(wait.until().message()).isIn(Reason.Paused, Reason.MaintenanceWindow,
                        Reason.StorageDiffers, Reason.ClaimTerminating);
                boolean waitsForHuman = reason == Reason.Paused || reason == Reason.ClaimTerminating;
                assertThat(!waitsForHuman || world.spec.paused()).as(wait + " " + world.spec + world.voters
                        + world.observers
                        + world.claims.entrySet().stream()
                                .map(e -> e.getKey() + ":" + e.getValue().terminating + e.getValue().removed
                                        + e.getValue().size + e.getValue().className + e.getValue().diskOf
                                        + e.getValue().foundedMark + e.getValue().identity + e.getValue().processNode)
                                .toList()
                        + world.founded + world.isFounded()
                        + world.pods.values().stream()
                                .map(m -> m.pod.getMetadata().getAnnotations().get(Labels.FOUNDED) + m.ended
                                        + m.node)
                                .toList()
                        + world.pods.keySet()).isTrue();
                assertThat(reason != Reason.MaintenanceWindow || world.spec.maintenance() != null).isTrue();
            }
        } else if (!isRefused(world, last)) {
            assertThat(last).isInstanceOfAny(Step.Done.class, Step.Wait.class);
            assertThat(world.serving()).isEqualTo(world.members()).hasSize(world.spec.replicas());
            assertThat(world.voters).hasSize(world.spec.voters());
            assertThat(world.images()).containsExactly(world.spec.image());
            assertThat(world.level == World.supportedLevel(world.spec.image())
                    || world.spec.levelSettleSeconds() > ENOUGH || world.spec.paused()).as("feature level").isTrue();
        }
    }
}
