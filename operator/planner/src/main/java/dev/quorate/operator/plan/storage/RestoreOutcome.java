package dev.quorate.operator.plan.storage;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.RestoreStatus.Phase;
import dev.quorate.operator.desired.backup.RestoreHistory;
import dev.quorate.operator.desired.backup.RestoreRecord;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.backup.RestoreResult;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides what has become of the requests in {@code spec.restore}.
 *
 * <pre>
 * (new)   -> Running    it names the present cluster
 * (new)   -> Ignored    it names another one
 * (new)   -> Failed     it has ended before it was seen here
 * Running -> Succeeded  the switch to its cluster is committed, whatever else has happened
 * Running -> Failed     it has ended
 * Running -> Withdrawn  the spec has another request, or none
 * Running -> Ignored    the Ensemble has got another cluster by other means
 * </pre>
 *
 * A request that has succeeded or failed is never new again.
 *
 * @param annotations those of the Ensemble, with the result so far
 * @param pvcs those of current and former members
 */
public record RestoreOutcome(
        EnsembleSpec spec,
        Owner owner,
        Map<String, String> annotations,
        List<PersistentVolumeClaim> pvcs,
        Instant now) {

    /** Returns the result after the next transition, or empty if the stored one is current. */
    public Optional<RestoreResult> next() {
        Optional<RestoreResult> last = RestoreResult.of(annotations);
        return last.filter(result -> result.status().phase() == Phase.Running)
                .map(this::follow)
                .orElseGet(() -> Optional.ofNullable(spec.restore()).flatMap(restore -> begin(restore, last)));
    }

    private Optional<RestoreResult> follow(RestoreResult running) {
        String id = running.clusterId();
        if (id != null
                && (id.equals(presentCluster()) || pvcs.stream().anyMatch(pvc -> Labels.isBootstrappedAs(pvc, id)))) {
            return Optional.of(
                    running.ending(Phase.Succeeded, now, "The backup has replaced the data. The new cluster is " + id));
        }
        if (RestoreHistory.endedKeys(annotations).contains(running.request())) {
            return recordOfEnd(running.request())
                    .map(end -> failed(running, end))
                    .or(() -> Optional.of(running.ending(Phase.Failed, now, "It has ended earlier")));
        }
        RestoreSpec restore = spec.restore();
        if (restore == null || !RestoreRequest.keyOf(restore).equals(running.request())) {
            return Optional.of(running.ending(
                    Phase.Withdrawn,
                    now,
                    "spec.restore was " + (restore == null ? "removed" : "changed")
                            + " before the data was replaced. If a sync from Git did that, keep the field out of Git"));
        }
        return request().isPresent()
                ? request()
                        .map(request -> running.creating(request.clusterId()))
                        .filter(next -> !next.equals(running))
                : Optional.ofNullable(presentCluster()).map(present -> ignored(running, present));
    }

    private Optional<RestoreResult> begin(RestoreSpec restore, Optional<RestoreResult> last) {
        RestoreResult started = RestoreResult.start(restore, last, now);
        String present = presentCluster();
        // An Ensemble without the mark may still adopt the cluster that the request names.
        if (present == null || started.closed().contains(started.request())) {
            return Optional.empty();
        }
        RestoreRequest request = request().orElse(null);
        if (request != null) {
            return request.hasEnded(annotations)
                    ? recordOfEnd(request.key())
                            .map(end -> failed(RestoreResult.start(restore, last, end.started()), end))
                    : Optional.of(started.creating(request.clusterId()));
        }
        boolean isReported = last.filter(result -> result.request().equals(started.request())
                        && result.status().phase() == Phase.Ignored)
                .isPresent();
        return isReported || RestoreResult.isPast(restore, annotations, restoredFrom(present))
                ? Optional.empty()
                : Optional.of(ignored(started, present));
    }

    /** Returns empty if the record is about another request, or was only made because this one has come back. */
    private Optional<RestoreRecord> recordOfEnd(String key) {
        return RestoreRecord.of(annotations)
                .filter(record -> record.request().equals(key)
                        && record.ended() != null
                        && !RestoreRecord.EARLIER_END.equals(record.cause()));
    }

    private static RestoreResult failed(RestoreResult result, RestoreRecord end) {
        return result.ending(
                Phase.Failed, Objects.requireNonNull(end.ended()), "The request has ended: " + end.cause());
    }

    private RestoreResult ignored(RestoreResult result, String present) {
        return result.ending(Phase.Ignored, now, "Its replacesClusterId is not the present cluster, " + present);
    }

    private Optional<RestoreRequest> request() {
        return RestoreRequest.of(spec, owner, annotations);
    }

    private @Nullable String presentCluster() {
        return annotations.get(Labels.FOUNDED);
    }

    private Optional<String> restoredFrom(String clusterId) {
        return pvcs.stream()
                .filter(pvc -> Labels.annotation(pvc, Labels.CLUSTER_ID).equals(Optional.of(clusterId)))
                .flatMap(pvc -> Labels.annotation(pvc, Labels.RESTORED_FROM).stream())
                .findFirst();
    }
}
