package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleSpecBuilder;
import dev.quorate.crds.PodTemplate;
import dev.quorate.operator.desired.SpecYaml;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.Step;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/**
 * A helper for randomized planner tests. It changes optional spec fields of a {@link ClusterModel} at random, such as
 * hibernation, Services and the log volume, and checks the planner's steps and the final state against them.
 */
final class SpecOptions {
    private static final String SETTING = "readonlymode.enabled";

    private static final EnsembleSpec ALL = SpecYaml.spec("""
            jvm: {heapPercent: 50}, podTemplate: {sidecars: [{name: side, image: side}]},
            services: {client: {type: NodePort}}, storage: {log: {size: 1Gi}}""");

    private SpecOptions() {}

    static void change(ClusterModel cluster, Random random) {
        EnsembleSpec before = cluster.spec;
        EnsembleSpecBuilder spec = before.toBuilder();
        boolean on = random.nextInt(3) > 0;
        switch (random.nextInt(30)) {
            case 0 -> spec.jvm(on ? ALL.jvm() : null);
            case 1 -> spec.podTemplate(on ? ALL.podTemplate() : PodTemplate.empty());
            case 2 -> spec.restartedAt(on ? cluster.uid() : null);
            case 3 -> spec.services(on ? ALL.services() : null);
            case 4, 5 ->
                spec.storage(before.storage().withLog(on ? ALL.storage().log() : null));
            case 6, 7 -> spec.config(on ? Map.of(SETTING, "true") : null);
            case 8 -> spec.hibernated(true);
            case 9, 10, 11, 12, 13 -> spec.hibernated(null);
            case 14 -> cluster.logPvcDeleted(random.nextInt(12) + 1);
            default -> {}
        }
        cluster.spec = spec.build();
    }

    static void checkStep(ObservedState observed, Step step) {
        if (Hibernation.isRequested(observed)) {
            assertThat(step).isNotInstanceOfAny(Step.StartMembers.class, Step.ChangeMembers.class);
        } else {
            assertThat(step).isNotInstanceOf(Step.StopMembers.class);
        }
    }

    /** Checks an ensemble for which the planner has nothing left to do. */
    static void checkDone(ClusterModel cluster) {
        ObservedState observed = cluster.observe();
        for (int id : cluster.members()) {
            assertThat(observed.isCurrent(Objects.requireNonNull(observed.pods().get(id))))
                    .isTrue();
            assertThat(Objects.requireNonNull(cluster.pvcs.get(id)).separateLog())
                    .isEqualTo(cluster.spec.storage().log() != null);
            assertThat(cluster.unadvertised).contains(id);
        }
    }
}
