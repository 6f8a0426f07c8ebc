package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The progress of a rollout. It is also the operator's record of which ensemble may run which image. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record EnsembleRolloutStatus(
        @JsonPropertyDescription("The metadata.generation on which this status is based.")
        long observedGeneration,

        @JsonPropertyDescription("The rollout's conditions. Ready: every ensemble is updated or skipped. Reconciling: "
                + "the rollout is under way or waiting. Stalled: a failure or an empty wave has halted it.")
        List<Condition> conditions,

        @JsonPropertyDescription("The spec.image on which this status is based.") @Nullable
        String image,

        @JsonPropertyDescription("When the rollout of that image began.") @Nullable
        String startedAt,

        @JsonPropertyDescription("The last image that passed all waves, and that an ensemble has run. New Ensembles "
                + "start on it. If there is none, they start on spec.image, unless that has failed a check.")
        @Nullable
        String completedImage,

        @JsonPropertyDescription("The first wave that is not finished. Absent if all are.") @Nullable
        String wave,

        @JsonPropertyDescription("The updated ensembles and all ensembles, such as 3/40, for kubectl get.") @Nullable
        String updatedOfTotal,

        @JsonPropertyDescription("The Ensembles that name this rollout, ordered by wave. A new one is listed once a "
                + "member has been Ready.")
        List<Entry> ensembles) {

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public EnsembleRolloutStatus {
        conditions = conditions == null ? List.of() : List.copyOf(conditions);
        ensembles = ensembles == null ? List.of() : List.copyOf(ensembles);
    }

    /** How far an ensemble has come. */
    public enum Phase {
        Pending,
        Updating,
        Soaking,
        Updated,
        Failed,
        RollingBack,
        Skipped
    }

    /** The progress of one ensemble. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Entry(
            @JsonPropertyDescription("The Ensemble, as NAMESPACE/NAME.") @Required
            String name,

            @JsonPropertyDescription("The uid of the Ensemble.") @Required
            String uid,

            @JsonPropertyDescription("The ensemble's wave. It does not change during an update.") @Required
            String wave,

            @JsonPropertyDescription("How far the ensemble has come.") @Required
            Phase phase,

            @JsonPropertyDescription("What the ensemble waits for, or the check that it failed.") @Nullable
            String reason,

            @JsonPropertyDescription("The reason in words.") @Nullable
            String message,

            @JsonPropertyDescription("The image that the ensemble runs or is changing to.") @Required
            String image,

            @JsonPropertyDescription("The image before its update. Absent once the rollout is complete.") @Nullable
            String previousImage,

            @JsonPropertyDescription("When its update, its rollback or its wait for its owner began.") @Nullable
            String startedAt,

            @JsonPropertyDescription("Since when it has been soaking, or else paused, hibernated or unhealthy.")
            @Nullable
            String since,

            @JsonPropertyDescription("What the checks compare with.") @Nullable
            Baseline baseline,

            @JsonPropertyDescription("Its value in spec.retries when it failed or was abandoned.") @Nullable
            String retry) {}

    /** What the checks of one ensemble compare with. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Baseline(
            @JsonPropertyDescription("The number of sessions before the update.")
            long sessions,

            @JsonPropertyDescription("The leader's epoch when the soak began.") @Nullable
            Long epoch,

            @JsonPropertyDescription("A hash of the uids of the member Pods when the soak began.") @Nullable
            String podsHash) {}
}
