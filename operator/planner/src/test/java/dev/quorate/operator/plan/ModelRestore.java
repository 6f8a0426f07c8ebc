package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.ClusterModel.check;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.RestoreJob;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.FieldsV1;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link ClusterModel} that restores a backup in place. It follows the user's requests by itself, and fails
 * the test unless data is replaced only soon after one, and the old members stop only when the new ones can run.
 */
final class ModelRestore {
    private static final long SKIPPED_EPOCHS = 4L << 24;
    private static final long HOUR_MS = 3_600_000;

    /** The model's Pods change their readiness up to a second after its members. */
    private static final long SLACK_MS = 30_000;

    final ModelJob job;
    final ModelRestoreResults results;

    /** The PVCs that a switch has marked. */
    final List<ModelPvc> kept = new ArrayList<>();

    /** The file of each finished switch. */
    final List<String> restored = new ArrayList<>();

    /** The requests that have ended, each with the cause. */
    final Map<RestoreSpec, String> ended = new HashMap<>();

    String toolsImage = "tools:1";

    /** How many PVCs the namespace may have, or null without a quota. */
    @Nullable
    Integer maxPvcs;

    private final ClusterModel cluster;
    private final Map<String, Long> firstEpochByCluster = new HashMap<>();

    /** The requests whose end an operator has reported. Others leave no trace when their Ensemble is deleted. */
    private final Set<RestoreSpec> reported = new HashSet<>();

    /** The requests that had ended before their Ensemble was deleted. A PVC may have the record, which the user never saw. */
    private final Set<RestoreSpec> endedEarlier = new HashSet<>();

    private @Nullable RestoreSpec jobsRequest;
    private boolean jobWasDeleted;
    private Instant askedAt = Instant.EPOCH;

    /** How long the present request has waited, as far as an operator can know. */
    private long waitedMs;

    /** The wait since the operator has last looked. An outage erases its evidence, unless the operator saw members serve. */
    private long unseenMs;

    private boolean sawServing;

    /** The time that an operator may count toward any request: all but a Job's run, and outages that it has seen. */
    private long countableMs;

    ModelRestore(ClusterModel cluster) {
        this.cluster = cluster;
        this.job = new ModelJob(cluster);
        this.results = new ModelRestoreResults(cluster);
    }

    /** Requests a restore for the present cluster. */
    void request(String file) {
        var source = new BackupSource(new BackupStorage(null, new PvcStorage("backups", null), null, null), file);
        set(new RestoreSpec(source, Objects.requireNonNull(cluster.bootstrapped), null));
    }

    /** Makes another try at the present request. */
    void retry() {
        set(Objects.requireNonNull(cluster.spec.restore()).toBuilder()
                .requestedAt(cluster.uid())
                .build());
    }

    void set(@Nullable RestoreSpec request) {
        if (!Objects.equals(request, cluster.spec.restore())) {
            cluster.spec = cluster.spec.toBuilder().restore(request).build();
            restartClock();
        }
    }

    private void restartClock() {
        askedAt = cluster.now();
        waitedMs = 0;
        unseenMs = 0;
        sawServing = false;
    }

    List<ManagedFieldsEntry> managedFields() {
        var fields = new FieldsV1();
        fields.setAdditionalProperty("f:spec", Map.of("f:restore", Map.of()));
        return cluster.spec.restore() == null
                ? List.of()
                : List.of(new ManagedFieldsEntry("v1", "FieldsV1", fields, "user", "Update", null, askedAt.toString()));
    }

    /** To create an Ensemble with a request is to ask again, unless the user was told that it has ended. */
    void onEnsembleDeleted() {
        endedEarlier.addAll(ended.keySet());
        ended.keySet().retainAll(reported);
        results.onEnsembleDeleted();
        restartClock();
    }

    /** Lets time pass in which nothing changes. */
    void pass(Duration time) {
        boolean serving = !cluster.serving().isEmpty();
        if (!serving && !sawServing) {
            unseenMs = 0;
        } else if (serving && !job.runs()) {
            unseenMs += time.toMillis();
        }
        if (!job.runs() && (serving || sawServing)) {
            countableMs += time.toMillis();
        }
        cluster.nowMs += time.toMillis();
    }

    void settle() {
        if (job.settle()) {
            check(
                    !reported.contains(jobsRequest),
                    "A Job runs for a request that has ended: " + ended.get(jobsRequest));
        }
    }

    /** Makes one pass of the operator's reconciler of Jobs, if it has a reason to. */
    void reconcileJob() {
        if (!RestoreJob.isRequested(cluster.ensemble(), cluster.owner)
                && job.job().isEmpty()) {
            return;
        }
        cluster.api.run(() -> {
            var access = new AccessCheck(cluster.policy, name -> Optional.empty());
            var pvcs = cluster.allPvcs().map(ModelPvc::object).toList();
            new RestoreJob(
                            cluster.api,
                            ClusterModel.NAMES,
                            cluster.owner,
                            toolsImage,
                            access,
                            ensemble -> IssuedPasswords.NONE,
                            pvcs,
                            cluster.now())
                    .advance(message -> {});
            afterPass();
        });
    }

    private void afterPass() {
        RestoreRequest request = RestoreRequest.of(
                        cluster.spec,
                        cluster.owner,
                        cluster.ensemble().getMetadata().getAnnotations())
                .orElse(null);
        if (request == null || request.record(cluster.annotations).isEmpty()) {
            return;
        }
        checkStuckPodIsNamed(request);
        waitedMs += unseenMs;
        unseenMs = 0;
        sawServing = !cluster.serving().isEmpty();
        RestoreSpec spec = Objects.requireNonNull(cluster.spec.restore());
        if (request.hasEnded(cluster.annotations) && reported.add(spec)) {
            check(
                    ended.containsKey(spec)
                            || endedEarlier.contains(spec)
                            || jobWasDeleted
                            || countableMs + SLACK_MS >= HOUR_MS,
                    "A request has ended without a cause: " + request.record(cluster.annotations));
            ended.putIfAbsent(spec, "the operator has ended it");
        }
        check(
                reported.contains(spec) || (!ended.containsKey(spec) && waitedMs < HOUR_MS + SLACK_MS),
                "A request has not ended after " + waitedMs + " ms, with the cause: " + ended.get(spec));
    }

    private void checkStuckPodIsNamed(RestoreRequest request) {
        job.terminating()
                .filter(pod -> job.job().filter(Job::isMarkedForDeletion).isPresent()
                        && Instant.parse(pod.getMetadata().getDeletionTimestamp())
                                .plusSeconds(60)
                                .isBefore(cluster.now())
                        && !request.hasEnded(cluster.annotations))
                .ifPresent(pod -> cluster.pvcs.values().stream()
                        .filter(pvc -> pvc.staged()
                                && !pvc.terminating()
                                && pvc.identity().clusterId().equals(request.clusterId()))
                        .flatMap(pvc -> Stream.ofNullable(pvc.restore()))
                        .forEach(state -> check(
                                state.endsWith("delete pod --force "
                                        + pod.getMetadata().getName()),
                                "A restore waits for a terminating Pod, and says: " + state)));
    }

    /** Forgets the causes for which a request may end. */
    void forgetCauses() {
        countableMs = 0;
        jobWasDeleted = false;
    }

    void onJobCreated() {
        jobsRequest = cluster.spec.restore();
        check(!ended.containsKey(jobsRequest), "A request that has ended gets a Job: " + ended.get(jobsRequest));
    }

    void onJobRetired() {
        check(
                !job.hasFailed()
                        || !Objects.equals(jobsRequest, cluster.spec.restore())
                        || job.pvc().filter(ModelPvc::terminating).isPresent()
                        || !Objects.requireNonNull(jobsRequest)
                                .replacesClusterId()
                                .equals(cluster.bootstrapped),
                "The failed Job is deleted before its request is withdrawn");
        job.deleteInForeground();
    }

    void userDeletesJob() {
        jobWasDeleted |= job.job().isPresent();
        job.delete();
    }

    /** Lets the Job's container exit for good, if it runs. Each backup is from the first epoch. */
    void exitJob(@Nullable String failure) {
        if (!job.exit(failure, false)) {
            return;
        }
        if (failure != null) {
            ended.put(jobsRequest, failure);
            return;
        }
        ModelPvc pvc = job.pvc().orElseThrow();
        pvc.diskOf = job.option("--cluster-id").orElseThrow();
        pvc.backup = job.file();
        long after = job.option("--after-zxid").map(Long::decode).orElse(0L) >> Integer.SIZE;
        firstEpochByCluster.put(pvc.diskOf, after + SKIPPED_EPOCHS);
    }

    /** Lets the operator start the Job and see its end, if a PVC waits for one. */
    void finishJob(@Nullable String failure) {
        for (int pass = 0; pass < 5 && !job.runs(); pass++) {
            reconcileJob();
        }
        exitJob(failure);
        reconcileJob();
    }

    boolean fitsQuota() {
        return maxPvcs == null || cluster.allPvcs().count() < maxPvcs;
    }

    Optional<ResourceQuota> quota() {
        return Optional.ofNullable(maxPvcs)
                .map(max -> new ResourceQuotaBuilder()
                        .withNewMetadata()
                        .withName("team")
                        .endMetadata()
                        .withNewSpec()
                        .addToHard("persistentvolumeclaims", new Quantity(max.toString()))
                        .endSpec()
                        .withNewStatus()
                        .addToUsed(
                                "persistentvolumeclaims",
                                new Quantity(Long.toString(cluster.allPvcs().count())))
                        .endStatus()
                        .build());
    }

    /** Checks a stop of old members that was planned from the present state. */
    void checkCanRun(boolean quorumStayed) {
        ModelPvc target = verified().orElseThrow(() -> new AssertionError("Members stop without a verified backup"));
        check(cluster.nodeState(target.home) == NodeState.READY, "Members stop for a volume on a lost node");
        int perMember = target.separateLog() ? 2 : 1;
        check(
                !quorumStayed
                        || maxPvcs == null
                        || cluster.allPvcs().count() + (cluster.spec.replicas() - 1L) * perMember <= maxPvcs,
                "Members stop although the quota refuses their successors");
    }

    private Optional<ModelPvc> verified() {
        RestoreSpec request = cluster.spec.restore();
        return cluster.pvcs.values().stream()
                .filter(pvc -> request != null
                        && pvc.staged()
                        && !pvc.terminating()
                        && request.fromBackup().file().equals(pvc.backup))
                .reduce((earlier, later) -> later);
    }

    /** Checks that the old members may stop, or the switch begin. */
    void checkAsked() {
        RestoreSpec request = cluster.spec.restore();
        check(
                request != null && request.replacesClusterId().equals(cluster.bootstrapped),
                "Data is replaced without a request");
        check(!ended.containsKey(request), "A request that has ended replaces the data: " + ended.get(request));
        check(
                waitedMs + unseenMs < HOUR_MS + SLACK_MS,
                "Data is replaced after a wait of " + (waitedMs + unseenMs) + " ms");
        check(!firstEpochByCluster.isEmpty(), "Members stop for an unverified backup");
    }

    Optional<ModelPvc> committed() {
        return cluster.pvcs.values().stream()
                .filter(pvc -> pvc.staged() && pvc.bootstrapMark() != null)
                .findFirst();
    }

    /** Checks a write of a PVC's annotations against the order of the switch, and follows the switch. */
    void beforeChange(ModelPvc pvc, Map<String, String> next) {
        int id = Integer.parseInt(pvc.object().getMetadata().getLabels().get(Labels.MEMBER_ID));
        if (pvc.staged() && pvc.bootstrapMark() == null && next.containsKey(Labels.FOUNDED)) {
            checkAsked();
            check(
                    pvc.identity().clusterId().equals(pvc.diskOf)
                            && Objects.requireNonNull(cluster.spec.restore())
                                    .fromBackup()
                                    .file()
                                    .equals(pvc.backup),
                    "The switch begins without the verified backup");
            results.onCommit();
        } else if (pvc.staged() && !next.containsKey(Labels.REMOVED)) {
            check(
                    pvc.identity().clusterId().equals(cluster.bootstrapped),
                    "A restored PVC is released while its request is in force");
            if (cluster.pvcs.containsValue(pvc)) {
                activate(id, pvc);
            }
        } else if (!pvc.removed() && next.containsKey(Labels.REMOVED)) {
            check(
                    !cluster.isMember(id) || committed().isPresent(),
                    "A member's PVC is marked as removed before a switch is committed");
            committed().ifPresent(target -> kept.add(pvc));
        }
    }

    void beforeEnsembleMark(@Nullable String clusterId) {
        check(
                committed().isEmpty()
                        || !committed().get().identity().clusterId().equals(clusterId)
                        || cluster.pvcs.values().stream().allMatch(ModelPvc::removed),
                "The Ensemble names the restored cluster while old PVCs are in use");
    }

    private void activate(int id, ModelPvc target) {
        check(
                kept.stream().allMatch(pvc -> pvc.processNode == null)
                        && cluster.pods.keySet().stream().noneMatch(cluster::runs),
                "The restored member may start while an old one runs");
        check(cluster.pvcs.values().stream().allMatch(ModelPvc::removed), "An old PVC is left to start on");
        check(
                !target.separateLog()
                        || !cluster.pvc(ClusterModel.NAMES.logPvc(id)).removed(),
                "The restored member may start before its log PVC is released");
        long firstEpoch =
                Objects.requireNonNull(firstEpochByCluster.get(target.identity().clusterId()));
        check(firstEpoch > cluster.balance.epoch(), "The restored cluster repeats zxids");
        restored.add(Objects.requireNonNull(target.annotation(Labels.RESTORED_FROM)));
        cluster.continueAs(target.identity());
        cluster.balance.skipTo(firstEpoch);
    }
}
