package dev.quorate.operator.desired.backup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.crds.RestoreStatus.Phase;
import dev.quorate.operator.desired.meta.Labels;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What became of the last {@code spec.restore}, as stored in {@link Labels#RESTORE_RESULT}. No step depends on it.
 *
 * @param request the request's key
 * @param clusterId while the request runs, the id of the cluster that it would create
 * @param closed the keys of all requests that were reported as succeeded or failed
 * @param restoredClusterId the cluster that the last success has created
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RestoreResult(
        String request,
        RestoreStatus status,
        @Nullable String clusterId,
        List<String> closed,
        @Nullable String restoredClusterId) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The checks also refuse an edited annotation. */
    public RestoreResult {
        Objects.requireNonNull(request);
        Objects.requireNonNull(status.phase());
        closed = List.copyOf(closed);
    }

    /** Reads the annotations of an Ensemble. A malformed result counts as none. */
    public static Optional<RestoreResult> of(Map<String, String> annotations) {
        try {
            String text = annotations.get(Labels.RESTORE_RESULT);
            return Optional.ofNullable(text == null ? null : JSON.readValue(text, RestoreResult.class));
        } catch (JsonProcessingException edited) {
            return Optional.empty();
        }
    }

    /** Returns the result of a running request that takes the place of the earlier one. */
    public static RestoreResult start(RestoreSpec restore, Optional<RestoreResult> earlier, Instant now) {
        return new RestoreResult(
                RestoreRequest.keyOf(restore),
                new RestoreStatus(
                        Phase.Running,
                        restore.requestedAt(),
                        restore.replacesClusterId(),
                        restore.fromBackup().file(),
                        now.toString(),
                        null,
                        null),
                null,
                earlier.map(RestoreResult::closed).orElse(List.of()),
                earlier.map(RestoreResult::restoredClusterId).orElse(null));
    }

    /**
     * Whether a request that names another cluster has had its end, so that it is not reported as ignored. If no success
     * is recorded for the present cluster, a request for the file from which it came may be the one that created it.
     *
     * @param annotations those of the Ensemble
     * @param restoredFrom the file from which the present cluster was restored
     */
    public static boolean isPast(RestoreSpec restore, Map<String, String> annotations, Optional<String> restoredFrom) {
        String key = RestoreRequest.keyOf(restore);
        Optional<RestoreResult> last = of(annotations);
        boolean successIsRecorded = last.map(RestoreResult::restoredClusterId)
                .filter(id -> id.equals(annotations.get(Labels.FOUNDED)))
                .isPresent();
        return last.filter(result -> result.closed.contains(key)).isPresent()
                || RestoreHistory.endedKeys(annotations).contains(key)
                || (!successIsRecorded
                        && restoredFrom.equals(Optional.of(restore.fromBackup().file())));
    }

    public String text() {
        return JSON.valueToTree(this).toString();
    }

    public RestoreResult creating(String id) {
        return new RestoreResult(request, status, id, closed, restoredClusterId);
    }

    public RestoreResult ending(Phase phase, Instant at, String cause) {
        boolean isFinal = phase == Phase.Succeeded || phase == Phase.Failed;
        return new RestoreResult(
                request,
                new RestoreStatus(
                        phase,
                        status.requestedAt(),
                        status.replacesClusterId(),
                        status.file(),
                        status.startTime(),
                        at.toString(),
                        cause),
                null,
                isFinal ? Stream.concat(closed.stream(), Stream.of(request)).toList() : closed,
                phase == Phase.Succeeded ? clusterId : restoredClusterId);
    }
}
