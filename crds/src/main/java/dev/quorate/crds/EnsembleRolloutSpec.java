package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jilt.Builder;

/** The image of a fleet of Ensembles, and the order in which they take it. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@Builder(factoryMethod = "empty", toBuilder = "from")
public record EnsembleRolloutSpec(
        @JsonPropertyDescription("The server image of all Ensembles that name this rollout. A change starts at the "
                + "first wave, and returns unfinished updates to their previous image.")
        @Required
        @ValidationRule(
                value = "self.matches('^[!-~]+$')",
                message = "image must name a container image, as REGISTRY/ensemble:VERSION")
        String image,

        @JsonPropertyDescription("The waves, in order. An Ensemble belongs to the first wave that selects it. Those "
                + "that no wave selects go last, in a wave with the name remaining and the default settings.")
        @ValidationRule(
                value = "self.all(a, self.exists_one(b, a.name == b.name))",
                message = "waves must have different names")
        @ValidationRule(
                value = "self.all(w, has(w.namespaces) || has(w.selector) || w.name == self[self.size() - 1].name)",
                message = "a wave without namespaces and selector selects every Ensemble, so it must be the last")
        List<RolloutWave> waves,

        @JsonPropertyDescription("Keeps ensembles from starting an update or raising their feature level. Updates "
                + "that have started finish, and a failed ensemble is still rolled back. Default: false.")
        @Default("false")
        Boolean paused,

        @JsonPropertyDescription("How long an ensemble that is paused, hibernated or unhealthy holds up its wave. It "
                + "is then skipped. This time plus soakSeconds also limits the update of one ensemble. Maintenance "
                + "windows add one week. Default: 3600.")
        @Default("3600")
        @ValidationRule(
                value = "self >= 60 && self <= 2592000",
                message = "deadlineSeconds must be from 60 to 2592000 (30 days)")
        Integer deadlineSeconds,

        @JsonPropertyDescription("The share of its earlier sessions that an ensemble must keep during its soak. The "
                + "number of sessions is rounded down, and 0 turns the check off. Default: 80.")
        @Default("80")
        @ValidationRule(value = "self >= 0 && self <= 100", message = "minSessionsPercent must be from 0 to 100")
        Integer minSessionsPercent,

        @JsonPropertyDescription("Backs up each Ensemble that has spec.backup before its feature level is raised. The "
                + "level stays until the backup has completed. Default: false.")
        @Default("false")
        Boolean backupBeforeLevelRaise,

        @JsonPropertyDescription(
                "The approved image of each wave that has requireApproval, by the wave's name. An "
                        + "approval counts only while it equals spec.image. It also lets the rollout pass a wave that selects no ensemble.")
        Map<String, String> approvals,

        @JsonPropertyDescription("The Ensembles to leave out, as NAMESPACE/NAME. They keep their image, and neither "
                + "hold up nor halt the rollout. An unfinished update is rolled back.")
        @ValidationRule(
                value = "self.all(name, name.matches('^[-a-z0-9]+/[-a-z0-9]+$'))",
                message = "skip must list Ensembles as NAMESPACE/NAME")
        List<String> skip,

        @JsonPropertyDescription("Requests to try a failed or abandoned Ensemble again, by NAMESPACE/NAME. Each new "
                + "value, such as the current time, causes one attempt.")
        @ValidationRule(
                value = "self.all(name, name.matches('^[-a-z0-9]+/[-a-z0-9]+$'))",
                message = "retries must have keys of the form NAMESPACE/NAME")
        Map<String, String> retries) {

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public EnsembleRolloutSpec {
        image = image == null ? "" : image;
        waves = waves == null ? List.of() : List.copyOf(waves);
        paused = paused != null && paused;
        deadlineSeconds = deadlineSeconds == null ? 3600 : deadlineSeconds;
        minSessionsPercent = minSessionsPercent == null ? 80 : minSessionsPercent;
        backupBeforeLevelRaise = backupBeforeLevelRaise != null && backupBeforeLevelRaise;
        approvals = approvals == null ? Map.of() : Map.copyOf(approvals);
        skip = skip == null ? List.of() : List.copyOf(skip);
        retries = retries == null ? Map.of() : Map.copyOf(retries);
    }

    /** Returns a spec with this image and defaults for all other fields. */
    @SuppressWarnings("NullAway") // null selects the default
    public static EnsembleRolloutSpec of(String image) {
        return new EnsembleRolloutSpec(image, null, null, null, null, null, null, null, null);
    }

    /** Returns a builder that starts with this spec's fields. */
    public EnsembleRolloutSpecBuilder toBuilder() {
        return EnsembleRolloutSpecBuilder.from(this);
    }

    /** Returns the waves, followed by the one for the Ensembles that none selects. */
    public List<RolloutWave> allWaves() {
        return Stream.concat(waves.stream(), Stream.of(RolloutWave.of("remaining")))
                .toList();
    }

    /** Returns the wave of an Ensemble with this namespace and these labels. */
    public RolloutWave waveOf(String namespace, Map<String, String> labels) {
        return allWaves().stream()
                .filter(wave -> wave.selects(namespace, labels))
                .findFirst()
                .orElseThrow();
    }

    /** Returns whether the wave needs an approval of the current image and has none. */
    public boolean lacksApproval(RolloutWave wave) {
        return wave.requireApproval() && !image.equals(approvals.get(wave.name()));
    }
}
