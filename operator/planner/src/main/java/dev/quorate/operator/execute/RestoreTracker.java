package dev.quorate.operator.execute;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.backup.RestoreHistory;
import dev.quorate.operator.desired.backup.RestoreRecord;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.observe.ObservedStateMapper;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps an Ensemble's {@link RestoreRecord} during one pass of the {@link RestoreJob}, and decides when a request ends. */
final class RestoreTracker {
    /** The record is written this often, because the run time of a Pod is lost with the Pod. */
    private static final Duration CHECKPOINT = Duration.ofMinutes(1);

    private final LiveObjects live;
    private final Ensemble ensemble;
    private final List<PersistentVolumeClaim> pvcs;
    private final Optional<JobProgress> job;
    private final Instant now;

    /** The Ensemble's annotations, with the writes of this pass. */
    private final Map<String, String> annotations;

    /** @param job the Ensemble's restore Job */
    RestoreTracker(
            LiveObjects live,
            Ensemble ensemble,
            List<PersistentVolumeClaim> pvcs,
            Optional<JobProgress> job,
            Instant now) {
        this.live = live;
        this.ensemble = ensemble;
        this.pvcs = pvcs;
        this.job = job;
        this.now = now;
        this.annotations = new TreeMap<>(ensemble.getMetadata().getAnnotations());
    }

    private Optional<RestoreRequest> request() {
        return RestoreRequest.of(ensemble.getSpec(), live.owner(), annotations);
    }

    private Optional<RestoreRecord> openRecord() {
        return RestoreRecord.of(annotations).filter(record -> record.ended() == null);
    }

    /** Records the start and the end of requests, and returns the one that may go on. */
    Optional<RestoreRequest> update() {
        // The recorded request may have ended while no operator ran, even if the spec has changed since.
        openRecord().ifPresent(this::review);
        RestoreRequest request = request().orElse(null);
        if (request == null || request.record(annotations).isEmpty()) {
            if (recordedJob() != null) {
                return Optional.empty(); // That Job is stopped first.
            } else if (request != null) {
                start(request);
            } else if (openRecord().isPresent()) {
                write(null);
            }
        }
        return request().filter(open -> !open.hasEnded(annotations));
    }

    boolean hasEndedRequest() {
        return request().filter(request -> request.hasEnded(annotations)).isPresent();
    }

    @Nullable
    String recordedJob() {
        return openRecord().map(RestoreRecord::job).orElse(null);
    }

    void recordJob(@Nullable String uid) {
        openRecord()
                .filter(record -> !Objects.equals(record.job(), uid))
                .ifPresent(record -> write(record.withJob(uid)));
    }

    private void start(RestoreRequest request) {
        var record = RestoreRecord.start(request, askedAt(request));
        if (request.hasEnded(annotations)) {
            end(record, RestoreRecord.EARLIER_END);
        } else {
            review(record.withJob(job.filter(found -> wasLeftFor(request, found))
                    .map(JobProgress::uid)
                    .orElse(null)));
        }
    }

    /**
     * Whether a Job has run for the request without a record, which an earlier operator did not write. Its arguments
     * show only the file for certain, because the storage may have changed with the upgrade.
     */
    private boolean wasLeftFor(RestoreRequest request, JobProgress found) {
        List<String> arguments = found.arguments();
        return RestoreRecord.of(annotations).isEmpty()
                && found.hasFailed()
                && (arguments.contains(BackupJobs.clusterIdOption(request.clusterId()))
                        || (Objects.requireNonNull(ensemble.getSpec().restore()).requestedAt() == null
                                && arguments.stream()
                                        .anyMatch(each -> each.endsWith(
                                                "/" + request.backup().file()))));
    }

    /** The request is at least as old as its PVC, and as the API server's record of the last write to the field. */
    private Instant askedAt(RestoreRequest request) {
        Optional<Instant> written = ensemble.getMetadata().getManagedFields().stream()
                .filter(entry -> entry.getTime() != null
                        && entry.getFieldsV1() != null
                        && entry.getFieldsV1().getAdditionalProperties().get("f:spec") instanceof Map<?, ?> spec
                        && spec.containsKey("f:restore"))
                .map(entry -> Instant.parse(entry.getTime()))
                .max(Comparator.naturalOrder());
        Stream<Instant> staged = pvcs.stream()
                .filter(pvc -> RestoreJob.isStagedFor(pvc, request) && !pvc.isMarkedForDeletion())
                .map(pvc -> Instant.parse(pvc.getMetadata().getCreationTimestamp()));
        return Stream.concat(written.stream(), staged).reduce(now, BinaryOperator.minBy(Comparator.naturalOrder()));
    }

    private void review(RestoreRecord record) {
        Optional<JobProgress> own = job.filter(found -> found.uid().equals(record.job()));
        RestoreRecord counted = count(record);
        if (own.filter(JobProgress::hasFailed).isPresent()) {
            end(counted, own.get().failure());
        } else if (record.job() != null
                && own.filter(found -> !found.job().isMarkedForDeletion()).isEmpty()) {
            end(counted, "its Job was deleted");
        } else if (!counted.isInTime(now)) {
            end(counted, "it has waited for an hour while the members served" + obstacle());
        } else if (!RestoreRecord.of(annotations).equals(Optional.of(record))
                || counted.serving() != record.serving()
                || !now.isBefore(record.countedUntil().plus(CHECKPOINT))) {
            write(counted);
        }
    }

    /** Members that served at the last count are taken to have served until now, also while no operator ran. */
    private RestoreRecord count(RestoreRecord record) {
        Optional<Instant> servingSince = live.pods().stream()
                .flatMap(pod -> ObservedStateMapper.servingSince(pod, now).stream())
                .min(Comparator.naturalOrder());
        Instant from = record.serving()
                ? record.countedUntil()
                : Collections.max(List.of(record.countedUntil(), servingSince.orElse(now)));
        Duration wait = Duration.between(from, now)
                .minus(job.map(found -> found.runTime(from, now)).orElse(Duration.ZERO));
        return record.counting(wait.isNegative() ? Duration.ZERO : wait, now, servingSince.isPresent());
    }

    private String obstacle() {
        return pvcs.stream()
                .filter(Labels::isStaged)
                .flatMap(pvc -> Labels.annotation(pvc, Labels.RESTORE).stream())
                .filter(state -> !state.equals(Labels.RESTORE_PENDING))
                .findFirst()
                .map(state -> ". " + state)
                .orElse("");
    }

    private void end(RestoreRecord record, String cause) {
        String text = record.ending(now, cause).text();
        Map<String, String> history =
                RestoreHistory.merge(List.of(annotations, Map.of(Labels.ENDED_RESTORES, record.request())));
        new RestoreSteps(live).recordHistory(history, new MetadataPatch().annotate(Labels.RESTORE_REQUEST, text));
        annotations.putAll(history);
        annotations.put(Labels.RESTORE_REQUEST, text);
    }

    private void write(@Nullable RestoreRecord record) {
        String text = record == null ? null : record.text();
        live.patchEnsemble(new MetadataPatch().annotate(Labels.RESTORE_REQUEST, text));
        annotations.compute(Labels.RESTORE_REQUEST, (key, old) -> text);
    }
}
