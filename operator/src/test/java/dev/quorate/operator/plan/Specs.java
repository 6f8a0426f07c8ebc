package dev.quorate.operator.plan;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.RecoverySpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds Ensemble specs for the planner's tests. */
final class Specs {
    private Specs() {}

    static EnsembleSpec spec(int replicas, String image) {
        return spec(replicas, 7, image, ClaimPolicy.Retain, false);
    }

    static EnsembleSpec spec(int replicas, int maxVoters, String image, ClaimPolicy policy, boolean paused) {
        return new EnsembleSpec(
                replicas,
                maxVoters,
                image,
                StorageSpec.of("1Gi", null, policy),
                null,
                null,
                null,
                paused,
                600,
                3600,
                HealSpec.defaults(),
                null,
                null);
    }

    static EnsembleSpec withImage(EnsembleSpec spec, String image) {
        return new EnsembleSpec(
                spec.replicas(),
                spec.maxVoters(),
                image,
                spec.storage(),
                null,
                spec.config(),
                null,
                spec.paused(),
                600,
                spec.levelSettleSeconds(),
                spec.heal(),
                spec.maintenance(),
                spec.recovery());
    }

    static EnsembleSpec with(EnsembleSpec spec, StorageSpec storage) {
        return new EnsembleSpec(
                spec.replicas(),
                spec.maxVoters(),
                spec.image(),
                storage,
                null,
                spec.config(),
                null,
                spec.paused(),
                600,
                spec.levelSettleSeconds(),
                spec.heal(),
                spec.maintenance(),
                spec.recovery());
    }

    static EnsembleSpec with(
            EnsembleSpec spec, int levelSettleSeconds, HealSpec heal, @Nullable MaintenanceSpec maintenance) {
        return new EnsembleSpec(
                spec.replicas(),
                spec.maxVoters(),
                spec.image(),
                spec.storage(),
                null,
                spec.config(),
                null,
                spec.paused(),
                600,
                levelSettleSeconds,
                heal,
                maintenance,
                spec.recovery());
    }

    /** Returns the spec with the given settings. Tests use the key {@code no} to make it invalid. */
    static EnsembleSpec with(EnsembleSpec spec, Map<String, String> config) {
        return new EnsembleSpec(
                spec.replicas(),
                spec.maxVoters(),
                spec.image(),
                spec.storage(),
                null,
                config,
                null,
                spec.paused(),
                600,
                spec.levelSettleSeconds(),
                spec.heal(),
                spec.maintenance(),
                spec.recovery());
    }

    /** Returns the spec with {@code recovery.lostMembers} set. */
    static EnsembleSpec withLostMembers(EnsembleSpec spec, List<Integer> lostMembers) {
        return new EnsembleSpec(
                spec.replicas(),
                spec.maxVoters(),
                spec.image(),
                spec.storage(),
                null,
                spec.config(),
                null,
                spec.paused(),
                600,
                spec.levelSettleSeconds(),
                spec.heal(),
                spec.maintenance(),
                new RecoverySpec(lostMembers));
    }
}
