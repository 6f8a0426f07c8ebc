package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.crds.TlsSpec;
import dev.quorate.operator.desired.config.MemberLine;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.plan.membership.Replacements;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;

/**
 * Runs the planner against seeded random faults and stale observations. No step may stop a serving member unsafely,
 * start a second process on a volume, or bootstrap twice. Once the faults stop, the planner must converge.
 */
class PlannerPropertyTest {
    /** Permanent quorum loss is rare. One of the first seeds from here on produces it. */
    private static final int FIRST_SEED = 200;

    private static final int MIN_OBSERVATIONS = 5_000;
    private static final int ROUNDS = 60;
    private static final int STATUS_ROUNDS = 5;
    private static final int MAX_LAG = 31;
    private static final int MAX_ROUNDS = 200;
    private static final int QUIET = 8;
    private static final int HEAL_SECONDS = 3;

    /** A window that opens at noon. No run lasts that long. */
    private static final MaintenanceSpec CLOSED =
            new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "12:00", 1)));

    /** The reasons reported for an unschedulable Pod. */
    private static final Set<Reason> UNSCHEDULABLE = Set.of(Reason.PodTrouble, Reason.FoundersMissing);

    private final LongAdder observations = new LongAdder();
    private final LongAdder recoveries = new LongAdder();

    @SeededTest(fixed = 70, from = FIRST_SEED)
    @Tag("integration")
    void stepsAreSafeAndConverge(Seeds seeds) {
        seeds.runInParallel(seed -> play(new Random(seed)));
        assertThat(observations.sum()).isGreaterThan(MIN_OBSERVATIONS);
        assertThat(recoveries.sum()).as("recoveries from permanent quorum loss").isPositive();
    }

    /** Three members in three zones leave no place for a fourth Pod.  */
    @SeededTest(fixed = 4)
    @Tag("integration")
    void replacementsFinishUnderRequiredAntiAffinity(Seeds seeds) {
        seeds.runInParallel(seed -> playOnePerZone(new Random(seed)));
    }

    private void playOnePerZone(Random random) {
        var cluster = ClusterModel.of(3, random);
        cluster.spec = ModelAntiAffinity.onePerZone(cluster.spec);
        converge(cluster);
        Deque<ObservedState> observedStates = new ArrayDeque<>();
        for (int round = 0; round < ROUNDS; round++) {
            injectReplacementFault(cluster, random);
            observedStates.addFirst(cluster.observe());
            int lag = random.nextInt(4) > 0 ? 0 : lag(random, observedStates.size());
            ObservedState observed =
                    observedStates.stream().skip(lag).findFirst().orElseThrow();
            Step step = planWithRefusals(observed, random);
            if (step instanceof Step.StartMembers start && isIntact(cluster) && random.nextBoolean()) {
                // Deleted since the plan. Kubernetes takes a moment to remove even a PVC that no Pod uses.
                Optional.ofNullable(cluster.pvcs.get(
                                ModelApi.id(start.starts().getFirst().pvc())))
                        .ifPresent(ModelPvc::terminate);
            }
            new ModelActuator(cluster).perform(step, observed, random);
        }
        cluster.nodesReturn();

        assertThat(converge(cluster)).isInstanceOf(Step.Done.class);
        assertThat(cluster.serving())
                .hasSize(3)
                .isEqualTo(cluster.voters)
                .noneMatch(id -> cluster.replace.contains(id));
        assertThat(cluster.pods.values()).extracting(member -> member.node).doesNotHaveDuplicates();
    }

    private static boolean isIntact(ClusterModel cluster) {
        return cluster.voters.stream()
                .allMatch(voter -> cluster.pvcs.containsKey(voter)
                        && !cluster.pvcs.get(voter).terminating());
    }

    /** At most one member is without its data at a time, so the quorum can always come back. */
    private static void injectReplacementFault(ClusterModel cluster, Random random) {
        int id = List.copyOf(cluster.voters).get(random.nextInt(3));
        int fault = random.nextInt(30);
        switch (fault) {
            case 0, 1 -> cluster.replace.add(id);
            case 2 -> cluster.replace.clear();
            case 3 -> cluster.deletePod(random.nextInt(8) + 1);
            case 4 -> cluster.nodeFails(random.nextInt(3));
            case 5, 6 -> cluster.nodesReturn();
            case 7, 8, 9 -> {
                if (isIntact(cluster) && cluster.pods.size() == 3) {
                    if (fault == 7) {
                        cluster.deletePod(id);
                    }
                    cluster.pvcDeleted(id);
                    if (fault == 8) {
                        cluster.deletePod(id);
                    }
                }
            }
            default -> cluster.settle();
        }
    }

    @SeededTest(fixed = 4)
    void stepsAreSafeAndConvergeWhileOptionalFieldsChange(Seeds seeds) {
        seeds.runInParallel(seed -> play(new Random(seed), SpecOptions::change));
    }

    @SeededTest(fixed = 7)
    void stepsAreSafeAndConvergeWhileDeletedPodsKeepServing(Seeds seeds) {
        seeds.runInParallel(seed -> playTerminating(new Random(seed)));
    }

    /** Other faults are left out, because they would seldom leave a quorum that a step could take away. */
    private void playTerminating(Random random) {
        var cluster = ClusterModel.of(random.nextBoolean() ? 3 : 5, random);
        converge(cluster);
        cluster.preStopMs = 3_000;
        ObservedState observed = cluster.observe();
        for (int round = 0; round < ROUNDS; round++) {
            int voter = List.copyOf(cluster.voters).get(random.nextInt(cluster.voters.size()));
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> cluster.deletePod(voter);
                case 3, 4 -> cluster.spec = Specs.spec(random.nextInt(3) * 2 + 1, cluster.spec.image());
                case 5 -> cluster.spec = Specs.withImage(cluster.spec, "i:" + random.nextInt(2));
                case 6 -> cluster.drain();
                default -> cluster.settle();
            }
            observed = random.nextInt(4) == 0 ? observed : cluster.observe();
            new ModelActuator(cluster).perform(plan(observed), observed, random);
        }
        assertThat(converge(cluster)).isInstanceOf(Step.Done.class);
        assertThat(cluster.serving()).hasSize(cluster.spec.replicas());
    }

    @SeededTest(fixed = 5)
    void oldMembersAreKeptRunningUntilAStopOfAllUpgradesThem(Seeds seeds) {
        seeds.runInParallel(seed -> playOldRelease(new Random(seed)));
    }

    /** One member always keeps its Pod and its node, because the loss of all is itself a stop of all. */
    private void playOldRelease(Random random) {
        var cluster = ClusterModel.ofOldRelease(
                random.nextBoolean() ? 3 : 5, random.nextBoolean() ? Defaults.ALL : Defaults.NONE);
        Set<Integer> voters = Set.copyOf(cluster.voters);
        cluster.spec = cluster.spec.toBuilder().heal(new HealSpec(HEAL_SECONDS)).build();
        for (int round = 0; round < ROUNDS; round++) {
            int id = random.nextInt(voters.size() - 1) + 2;
            switch (random.nextInt(16)) {
                case 0, 1 -> cluster.podDeleted(id);
                case 2 -> cluster.podTerminates(id);
                case 3 -> cluster.nodeFails(random.nextBoolean() ? 0 : 2);
                case 4, 5 -> cluster.nodesReturn();
                case 6 -> cluster.spec = Specs.withImage(cluster.spec, ClusterModel.LATEST);
                case 7 -> cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, id));
                case 8 -> cluster.nowMs += cluster.spec.readyTimeoutSeconds() * 1000L;
                default -> cluster.settle();
            }
            Step step = planWithRefusals(cluster.observe(), random);
            assertThat(step)
                    .isNotInstanceOfAny(Step.RecoverQuorum.class, Step.AddLearners.class, Step.EvictMember.class);
            new ModelActuator(cluster).perform(step);
            assertThat(cluster.images()).containsExactly(ClusterModel.OLD);
        }
        cluster.nodesReturn();
        assertThat(converge(cluster))
                .isInstanceOfSatisfying(
                        Step.Wait.class,
                        wait -> assertThat(wait.until().reason()).isEqualTo(Reason.UpgradeRequired));
        assertThat(cluster.serving()).isEqualTo(voters);

        cluster.spec = cluster.spec.toBuilder()
                .image(ClusterModel.LATEST)
                .hibernated(true)
                .build();
        converge(cluster);
        cluster.spec = cluster.spec.toBuilder().hibernated(false).build();
        for (int round = 0; round < ROUNDS / 2; round++) {
            switch (random.nextInt(6)) {
                case 0 -> cluster.podDeleted(random.nextInt(voters.size()) + 1);
                case 1, 2 -> cluster.settle();
                default -> {}
            }
            new ModelActuator(cluster).perform(planWithRefusals(cluster.observe(), random));
            assertThat(cluster.images()).doesNotContain(ClusterModel.OLD);
        }
        assertThat(converge(cluster)).isInstanceOf(Step.Done.class);
        assertThat(cluster.serving()).isEqualTo(voters);
    }

    /** Users also orphan the ensemble's objects, and other controllers take some of them. */
    @SeededTest(fixed = 20)
    @Tag("integration")
    void followingTheAdviceCostsNeitherTheQuorumNorTheData(Seeds seeds) {
        var followed = new ConcurrentSkipListSet<Reason>();
        seeds.runInParallel(seed -> playAdvice(new Random(seed), followed));
        assertThat(followed).contains(Reason.ForeignObject, Reason.CredentialsIncomplete, Reason.ClaimTerminating);
    }

    private void playAdvice(Random random, Set<Reason> followed) {
        var cluster = ClusterModel.of(random.nextInt(3) * 2 + 1, random);
        converge(cluster);
        var administrator = new ModelAdministrator(cluster);
        for (int round = 0; round < ROUNDS; round++) {
            injectFault(cluster, random);
            injectOwnershipFault(cluster, random);
            List<Problem> problems = Diagnosis.of(cluster.observe());
            if (!problems.isEmpty() && random.nextBoolean()) {
                Problem problem = problems.get(random.nextInt(problems.size()));
                administrator.follow(problem);
                followed.add(problem.reason());
            }
            new ModelActuator(cluster).perform(plan(cluster.observe()));
        }
    }

    private static void injectOwnershipFault(ClusterModel cluster, Random random) {
        int id = random.nextInt(3) + 1;
        int fault = random.nextInt(30);
        if (fault == 0
                && cluster.pvcs.values().stream().anyMatch(pvc -> !pvc.removed() && pvc.bootstrapMark() != null)) {
            cluster.ensembleOrphaned();
        } else if (fault == 1 && cluster.pods.containsKey(id)) {
            ClusterModel.setOwners(Objects.requireNonNull(cluster.pods.get(id)).pod, ClusterModel.OTHER_OWNER);
        } else if (fault == 2 && cluster.pvcs.containsKey(id)) {
            Objects.requireNonNull(cluster.pvcs.get(id)).setOwners(ClusterModel.OTHER_OWNER);
        } else if (fault == 3) {
            cluster.credentialsReturn();
            cluster.newer.clear();
        } else if (fault == 4) {
            cluster.pvcDeleted(id);
        } else if (fault == 5) {
            cluster.newer.add(id); // The operator replaces a lost Secret unless it cannot read a member's status.
            cluster.objects.remove("Secret/" + ClusterModel.NAMES.credentials());
        }
    }

    private void play(Random random) {
        play(random, (cluster, unused) -> {});
    }

    private void play(Random random, BiConsumer<ClusterModel, Random> otherChange) {
        var cluster = ClusterModel.of(random.nextInt(4) * 2 + 1, random);
        var status = new ModelStatus(cluster);
        Deque<ObservedState> observedStates = new ArrayDeque<>();
        for (int round = 0; round < ROUNDS; round++) {
            injectFault(cluster, random);
            otherChange.accept(cluster, random);
            observedStates.addFirst(cluster.observe());
            if (round % STATUS_ROUNDS == 0) {
                status.report(observedStates.getFirst(), Planner.plan(observedStates.getFirst()), List.of());
            }
            ObservedState observed = random.nextInt(4) > 0
                    ? observedStates.getFirst()
                    : observedStates.stream()
                            .skip(lag(random, observedStates.size()))
                            .findFirst()
                            .orElseThrow();
            new ModelActuator(cluster).perform(planWithRefusals(observed, random), observed, random);
        }
        converge(cluster, random);
        for (int wait = 0; wait < 2; wait++) {
            ObservedState last = cluster.observe();
            status.report(last, Planner.plan(last), List.of());
            cluster.nowMs += cluster.spec.readyTimeoutSeconds() * 1000L;
        }
    }

    /** Picks how many events the cache lags, usually a few. Observations can thus repeat and go back in time. */
    private static int lag(Random random, int events) {
        return random.nextInt(Math.min(events, random.nextInt(3) == 0 ? MAX_LAG : 3));
    }

    /**
     * Occasionally rejects a step as the API server might, and plans again. A reconfiguration does not involve the API
     * server.
     */
    private Step planWithRefusals(ObservedState observed, Random random) {
        var refused = EnumSet.noneOf(RuleName.class);
        Decision decision = Planner.plan(observed);
        while (random.nextInt(5) == 0
                && !(decision.step() instanceof Step.ChangeMembers)
                && refused.add(decision.rule())) {
            decision = Planner.plan(observed, refused);
        }
        return checked(observed, refused, decision);
    }

    private Step plan(ObservedState observed) {
        return checked(observed, Set.of(), Planner.plan(observed));
    }

    /** Checks that planning is deterministic and that the step is safe. */
    private Step checked(ObservedState observed, Set<RuleName> refused, Decision decision) {
        observations.increment();
        SpecOptions.checkStep(observed, decision.step());
        assertThat(Planner.plan(observed, refused)).isEqualTo(decision);
        assertThat(decision.step().summary())
                .as("readable summary")
                .isNotBlank()
                .doesNotContain("AnyType(");
        if (decision.step() instanceof Step.EvictMember evict) {
            assertThat(observed.pvcs().get(evict.id())).matches(pvc -> !pvc.terminating(), "keeps its volume");
        }
        if (decision.step() instanceof Step.DeleteObject delete && delete.kind().equals("Pod")) {
            assertThat(observed.pods().values())
                    .filteredOn(pod -> pod.uid().equals(delete.uid()))
                    .singleElement()
                    .matches(pod -> pod.terminal() || !pod.started(), "does not run");
        }
        if (decision.step() instanceof Step.ChangeMembers change) {
            assertThat(change.add())
                    .map(MemberLine::text)
                    .as("in sync before they vote")
                    .allMatch(line -> line.contains(":observer") || observed.isInSync(ModelMembers.memberId(line)));
        }
        if (!MaintenanceWindows.isOpen(observed)) {
            assertThat(decision.step())
                    .isNotInstanceOf(Step.EvictMember.class)
                    .matches(
                            step -> !(step instanceof Step.ExpandPvc grow)
                                    || observed.pvcs().values().stream()
                                            .noneMatch(
                                                    pvc -> pvc.name().equals(grow.pvc()) && observed.serves(pvc.id())),
                            "disrupts no serving member");
        }
        return decision.step();
    }

    private static void injectFault(ClusterModel cluster, Random random) {
        int id = random.nextInt(12) + 1;
        switch (random.nextInt(46)) {
            case 0 -> cluster.nodeFails(random.nextInt(3));
            case 1, 2 -> cluster.nodesReturn();
            case 3 -> cluster.podDeleted(id);
            case 4 -> cluster.podTerminates(id);
            case 5 -> {
                if (random.nextInt(4) == 0) {
                    cluster.pvcDeleted(id);
                }
            }
            case 6, 7 -> cluster.objectDeleted(random.nextInt(12));
            case 8 -> cluster.ensembleRecreated();
            case 9, 10 -> cluster.spec = spec(cluster.spec, random.nextInt(7) + 1, random);
            case 11 -> cluster.spec = spec(cluster.spec, cluster.spec.replicas(), random);
            case 12 -> cluster.podGarbageCollected(id);
            case 13 -> cluster.drain();
            case 14 -> cluster.replace.add(id);
            case 15 -> cluster.spec = Specs.with(cluster.spec, storage(cluster.spec, random));
            case 16 ->
                cluster.spec = Specs.with(
                        cluster.spec, random.nextInt(4), heal(random), random.nextInt(4) == 0 ? CLOSED : null);
            case 18 ->
                cluster.spec = Specs.with(cluster.spec, random.nextBoolean() ? Map.of() : Map.of("no", "setting"));
            case 20 -> cluster.unschedulable.add(id);
            case 22 -> {
                if (cluster.bootstrapped != null) {
                    cluster.drawDefaults(random); // an upgrade of the operator, or a change of the namespace's policies
                }
            }
            case 21 -> cluster.unschedulable.clear();
            case 19 -> cluster.spec = Specs.withImage(cluster.spec, ClusterModel.UNREADY);
            case 17 -> cluster.spec = Specs.withLostMembers(cluster.spec, List.of(id, random.nextInt(6) + 1));
            default -> cluster.settle();
        }
    }

    private static EnsembleSpec spec(EnsembleSpec before, int replicas, Random random) {
        String image = random.nextInt(3) > 0
                ? before.image()
                : random.nextInt(5) == 0
                        ? ClusterModel.BAD
                        : random.nextInt(4) == 0 ? newerImage(replicas) : "i:" + random.nextInt(2);
        var spec = Specs.spec(
                replicas, random.nextInt(4) == 0 ? 3 : 7, image, ClaimPolicy.Retain, random.nextInt(10) == 0);
        return Specs.with(
                Specs.with(spec, storage(before, random)),
                before.levelSettleSeconds(),
                before.heal(),
                before.maintenance());
    }

    private static String newerImage(int replicas) {
        return replicas % 2 == 0 ? ClusterModel.LATER : ClusterModel.LATEST;
    }

    private static StorageSpec storage(EnsembleSpec before, Random random) {
        String size = random.nextInt(4) == 0
                ? (random.nextInt(3) + 1) + "Gi"
                : before.storage().size();
        String className = random.nextInt(4) > 0
                ? before.storage().className()
                : random.nextInt(3) == 0 ? ClusterModel.FIXED : "other";
        return StorageSpec.of(size, className, random.nextInt(8) == 0 ? ClaimPolicy.Delete : ClaimPolicy.Retain);
    }

    private static HealSpec heal(Random random) {
        return random.nextBoolean() ? HealSpec.defaults() : new HealSpec(HEAL_SECONDS);
    }

    private void converge(ClusterModel cluster, Random random) {
        cluster.nodesReturn();
        cluster.unschedulable.clear();
        cluster.credentialsReturn();
        cluster.spec =
                cluster.spec.toBuilder().config(Map.of()).hibernated(null).build();
        if (cluster.spec.image().equals(ClusterModel.UNREADY)
                || cluster.images().contains(ClusterModel.UNREADY)
                || (cluster.voters.isEmpty()
                        && cluster.pods.values().stream()
                                .anyMatch(pod -> ClusterModel.image(pod).equals(ClusterModel.UNREADY)))) {
            cluster.spec = corrected(cluster.spec);
        }
        boolean nodeGone = random.nextInt(4) == 0;
        if (nodeGone) {
            cluster.nodeDeleted(random.nextInt(3));
            cluster.settle();
        }
        boolean healable = cluster.quorumRuns()
                && !cluster.spec.paused()
                && cluster.spec.heal().replaceAfterSeconds() != null;
        Step last = converge(cluster);
        Optional<List<Integer>> given = RecoveryRulesTest.suggestedLostMembers(cluster.observe());
        if (given.isPresent()) {
            recoveries.increment();
            cluster.spec = Specs.withLostMembers(cluster.spec, given.get());
            last = converge(cluster);
            assertThat(cluster.quorumRuns() || isUnfit(cluster) || keepsUnfit(cluster) || anyPvcTerminating(cluster))
                    .as("after " + given + " are declared lost: " + last)
                    .isTrue();
        }
        boolean replaceable = cluster.quorumRuns() && !cluster.spec.paused();
        boolean lost = nodeGone || (!replaceable && (cluster.anyPvcLost() || anyPvcTerminating(cluster)));
        // A joining member on a lost node is replaced only on request. The operator also cannot tell whether the node
        // or the new spec keeps the first updated member from running.
        boolean hangs = nodeGone
                && (!Membership.of(cluster.observe(), identity(cluster))
                                .joining()
                                .isEmpty()
                        || (last instanceof Step.Wait wait
                                && wait.until().reason() == Reason.RollHalted
                                && anyPodWithoutNode(cluster)));
        checkFinalState(cluster, last, (lost && !healable) || hangs);
    }

    /** Returns a working spec. No member is Ready with the broken one, so the correction waits for nothing. */
    private static EnsembleSpec corrected(EnsembleSpec spec) {
        return Specs.with(
                Specs.with(Specs.spec(spec.replicas(), "i:1"), spec.storage()),
                spec.levelSettleSeconds(),
                spec.heal(),
                null);
    }

    /** Reconciles until the planner is idle and returns the last step. */
    private Step converge(ClusterModel cluster) {
        Step last = new Step.Done();
        int quiet = 0;

        for (int round = 0; quiet < QUIET; round++) {
            assertThat(round).as("the planner does not converge: " + last).isLessThan(MAX_ROUNDS);
            cluster.settle();
            last = plan(cluster.observe());
            new ModelActuator(cluster).perform(last);
            quiet = last instanceof Step.Wait || last instanceof Step.Done || isRefused(cluster, last) ? quiet + 1 : 0;
            if (quiet == 1 && (cluster.anyPvcLost() || anyPvcTerminating(cluster))) {
                cluster.nowMs += Replacements.PVC_GRACE_SECONDS * 1000L;
            }
            if (last instanceof Step.Wait wait && wait.until().reason() == Reason.CaOverlap) {
                quiet = 0;
                cluster.nowMs += TlsSpec.DEFAULT_CA_OVERLAP_SECONDS * 1000L;
            }
            if (quiet == 1 && cluster.pods.values().stream().anyMatch(member -> member.terminating)) {
                cluster.nowMs += ExpectedDowntime.STOP_MS;
            }
        }
        return last;
    }

    /** Whether the spec names an image on which no member can run. */
    private static boolean isUnfit(ClusterModel cluster) {
        return cluster.spec.image().equals(ClusterModel.BAD) || cluster.isTooOld(cluster.spec.image());
    }

    /** While the spec is paused, members keep their image even if it does not run. */
    private static boolean keepsUnfit(ClusterModel cluster) {
        return cluster.spec.paused() && cluster.images().contains(ClusterModel.BAD);
    }

    private static ClusterIdentity identity(ClusterModel cluster) {
        return IdentityResolver.of(cluster.observe()).orElseThrow();
    }

    /** Whether a member that is down has a terminating PVC, so that it cannot be restarted without losing data. */
    private static boolean anyPvcTerminating(ClusterModel cluster) {
        return cluster.pvcs.entrySet().stream()
                .anyMatch(pvc -> pvc.getValue().terminating() && !cluster.runs(pvc.getKey()));
    }

    private static boolean anyPodWithoutNode(ClusterModel cluster) {
        return cluster.pods.values().stream().anyMatch(member -> member.node == null);
    }

    private static boolean isRefused(ClusterModel cluster, Step step) {
        return step instanceof Step.ExpandPvc grow
                && ClusterModel.FIXED.equals(cluster.pvc(grow.pvc()).className());
    }

    private static void checkFinalState(ClusterModel cluster, Step last, boolean lost) {
        if (last instanceof Step.Wait wait && wait.until().reason() != Reason.LevelSettling) {
            Reason reason = wait.until().reason();
            assertThat(wait.until().message()).isNotBlank();
            if (reason == Reason.DataLost) {
                assertThat(cluster.anyPvcLost()).as("a fault deleted the PVCs").isTrue();
            } else if (isUnfit(cluster) && !(UNSCHEDULABLE.contains(reason) && anyPodWithoutNode(cluster))) {
                assertThat(reason)
                        .isIn(
                                Reason.RollHalted,
                                Reason.DowngradeRefused,
                                Reason.MemberNotReady,
                                Reason.Paused,
                                Reason.ClaimLost,
                                Reason.OldProcessMayRun,
                                Reason.QuorumLost,
                                Reason.Replacing,
                                Reason.MaintenanceWindow,
                                Reason.Scaling,
                                Reason.ClaimTerminating);
            } else if (!lost && !isUnfit(cluster)) {
                assertThat(reason)
                        .as(wait.until().message())
                        .isIn(Reason.Paused, Reason.MaintenanceWindow, Reason.ClaimTerminating);
                boolean waitsForHuman = reason == Reason.Paused || reason == Reason.ClaimTerminating;
                assertThat(!waitsForHuman || cluster.spec.paused())
                        .as("%s with voters %s and %s", wait, cluster.voters, cluster.spec)
                        .isTrue();
                assertThat(reason != Reason.MaintenanceWindow || cluster.spec.maintenance() != null)
                        .isTrue();
            }
        } else if (!isRefused(cluster, last)) {
            assertThat(last).isInstanceOfAny(Step.Done.class, Step.Wait.class);
            assertThat(cluster.serving()).isEqualTo(cluster.members()).hasSize(cluster.spec.replicas());
            assertThat(cluster.voters).hasSize(cluster.spec.voters());
            if (last instanceof Step.Done) {
                SpecOptions.checkDone(cluster);
            }
            assertThat(cluster.images()).containsExactly(cluster.spec.image());
            assertThat(cluster.level == ClusterModel.supportedLevel(cluster.spec.image())
                            || cluster.spec.levelSettleSeconds() > MAX_ROUNDS
                            || cluster.spec.paused())
                    .as("feature level")
                    .isTrue();
        }
    }
}
