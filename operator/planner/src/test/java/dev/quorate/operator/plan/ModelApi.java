package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.ClusterModel.check;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.ServerSettings;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.execute.ClusterApi.Codes;
import dev.quorate.operator.execute.MetadataPatch;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The API server of a {@link ClusterModel}. It checks the preconditions of a write as Kubernetes does, and nothing on
 * behalf of the operator. It fails the test if a write violates an invariant.
 */
final class ModelApi implements ClusterApi {
    /** The operator's process has exited before a write. */
    static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final ClusterModel cluster;
    private int writesUntilKill = Integer.MAX_VALUE;

    ModelApi(ClusterModel cluster) {
        this.cluster = cluster;
    }

    /** Sometimes kills the operator within its next {@link #run}, between any two writes. */
    void maybeKill(Random random) {
        if (random.nextInt(4) == 0) {
            killAfter(1 + random.nextInt(random.nextBoolean() ? 2 : 10));
        }
    }

    void killAfter(int writes) {
        writesUntilKill = writes;
    }

    /** Runs the operator's code up to its end, a kill, or a failure after which it would plan again. */
    void run(Runnable operator) {
        try {
            operator.run();
        } catch (Killed e) {
            cluster.operatorRestarts();
        } catch (StaleViewException | StepRefusedException | KubernetesClientException e) {
            // The writes so far stay.
        } finally {
            writesUntilKill = Integer.MAX_VALUE;
        }
    }

    /** Counts a write, or a command to a member. */
    void beforeWrite() {
        if (writesUntilKill-- <= 0) {
            throw new Killed();
        }
    }

    private static void require(boolean holds, int code) {
        if (!holds) {
            throw new KubernetesClientException(new StatusBuilder()
                    .withCode(code)
                    .withMessage("HTTP " + code)
                    .build());
        }
    }

    static int id(String name) {
        return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
    }

    private static String key(HasMetadata object) {
        return object.getKind() + "/" + object.getMetadata().getName();
    }

    @Override
    public <T extends HasMetadata> @Nullable T get(Class<T> kind, String name) {
        if (kind == Ensemble.class) {
            return kind.cast(cluster.ensemble());
        } else if (kind == Pod.class) {
            return cluster.pods.containsKey(id(name)) ? kind.cast(pod(id(name))) : null;
        } else if (kind == PersistentVolumeClaim.class) {
            ModelPvc pvc = cluster.findPvc(name);
            return pvc == null ? null : kind.cast(pvc.object());
        }
        return kind.cast(cluster.objects.get(kind.getSimpleName() + "/" + name));
    }

    @Override
    public <T extends HasMetadata> List<T> list(Class<T> kind, Map<String, String> labels) {
        Stream<? extends HasMetadata> all = kind == Pod.class
                ? labels.containsKey(Labels.ENSEMBLE)
                        ? cluster.pods.keySet().stream().map(this::pod)
                        : cluster.restore.job.pods().stream()
                : kind == PersistentVolumeClaim.class
                        ? cluster.allPvcs().map(ModelPvc::object)
                        : cluster.objects.values().stream();
        return all.filter(kind::isInstance)
                .filter(object -> object.getMetadata().getLabels().entrySet().containsAll(labels.entrySet()))
                .map(kind::cast)
                .toList();
    }

    /** Returns a member's Pod with what the scheduler and the kubelet have written. */
    Pod pod(int id) {
        ClusterModel.Member member = Objects.requireNonNull(cluster.pods.get(id));
        Pod pod = member.pod;
        pod.getMetadata()
                .setDeletionTimestamp(member.terminating ? cluster.now().toString() : null);
        pod.getSpec().setNodeName(member.node);
        boolean ready = cluster.isReady(id);
        var status = new PodStatusBuilder()
                .withPhase(member.terminal ? "Failed" : member.started ? "Running" : "Pending")
                .withPodIP(member.started ? "127.0.0.1" : null)
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready ? "True" : "False")
                .withLastTransitionTime(Instant.ofEpochMilli(ready ? member.readySinceMs : member.unreadySinceMs)
                        .toString())
                .endCondition()
                .addNewCondition()
                .withType("ContainersReady")
                .withStatus(ready ? "True" : "False")
                .endCondition();
        if (member.started) {
            status.addNewContainerStatus()
                    .withName(EnsembleNames.MEMBER_CONTAINER)
                    .withReady(cluster.inSync(id))
                    .withNewState()
                    .withNewRunning()
                    .endRunning()
                    .endState()
                    .endContainerStatus();
        }
        pod.setStatus(status.build());
        return pod;
    }

    @Override
    public NodeState nodeState(String node, @Nullable String volume) {
        return cluster.nodeState(node);
    }

    @Override
    public <T extends HasMetadata> T create(T object) {
        beforeWrite();
        String name = object.getMetadata().getName();
        require(get(object.getClass(), name) == null, Codes.CONFLICT);
        if (object instanceof Pod pod) {
            start(id(name), pod);
        } else if (object instanceof PersistentVolumeClaim pvc) {
            require(cluster.restore.fitsQuota(), Codes.FORBIDDEN);
            (name.startsWith("log-") ? cluster.logPvcs : cluster.pvcs)
                    .put(id(name), new ModelPvc(cluster.uid(), pvc, cluster.now()));
        } else {
            store(object, cluster.uid())
                    .getMetadata()
                    .setCreationTimestamp(cluster.now().toString());
            if (object instanceof Job) {
                cluster.restore.onJobCreated();
            } else if (name.equals(ClusterModel.NAMES.credentials())) {
                cluster.credentials = object;
            }
        }
        return object;
    }

    private void start(int id, Pod pod) {
        ModelPvc pvc = cluster.pvcs.get(id);
        if (pvc == null || !pvc.uid.equals(DesiredState.pvcUid(pod))) {
            throw new AssertionError("Member " + id + " is started without its PVC");
        }
        check(!pvc.terminating(), "Member " + id + " is started on a terminating PVC");
        check(!pvc.removed(), "Member " + id + " is started on a PVC that is marked as removed");
        check(pvc.processNode == null, "Member " + id + " is started while its old process runs");
        check(
                pvc.separateLog()
                        == pod.getSpec().getVolumes().stream()
                                .anyMatch(volume -> volume.getName().equals("txnlog")),
                "Member " + id + " is started with its log on another volume");
        var member = new ClusterModel.Member(cluster.uid(), pod, ServerSettings.live(cluster.spec));
        pod.getMetadata().setUid(member.uid);
        pod.getMetadata().setResourceVersion(member.uid);
        member.unreadySinceMs = cluster.nowMs;
        member.readySinceMs = cluster.nowMs;
        member.createdAtMs = cluster.nowMs;
        cluster.pods.put(id, member);
    }

    private <T extends HasMetadata> T store(T object, @Nullable String uid) {
        object.setMetadata(object.getMetadata()
                .edit()
                .withUid(uid)
                .withResourceVersion(cluster.uid())
                .build());
        cluster.objects.put(key(object), object);
        return object;
    }

    /** Stores what a controller has written. */
    void update(Job job) {
        store(job, job.getMetadata().getUid());
    }

    @Override
    public void suspend(Job job, boolean suspended) {
        beforeWrite();
        requireUnchanged(job);
        update(job.edit().editSpec().withSuspend(suspended).endSpec().build());
        cluster.restore.settle();
    }

    @Override
    public void dryRun(HasMetadata object) {}

    @Override
    public HasMetadata apply(HasMetadata object, @Nullable HasMetadata live) {
        beforeWrite();
        return store(object, live == null ? cluster.uid() : live.getMetadata().getUid());
    }

    @Override
    public Secret update(Secret secret) {
        beforeWrite();
        return store(
                secret.edit().build(), requireUnchanged(secret).getMetadata().getUid());
    }

    private HasMetadata requireUnchanged(HasMetadata object) {
        HasMetadata live = get(object.getClass(), object.getMetadata().getName());
        require(live != null, Codes.NOT_FOUND);
        require(
                Objects.equals(
                        Objects.requireNonNull(live).getMetadata().getResourceVersion(),
                        object.getMetadata().getResourceVersion()),
                Codes.CONFLICT);
        return live;
    }

    @Override
    public <T extends HasMetadata> @Nullable T patch(Class<T> kind, String name, MetadataPatch patch) {
        beforeWrite();
        T live = get(kind, name);
        if (live == null) {
            return null;
        }
        Optional<ObjectMeta> patched = patch.applyTo(live.getMetadata());
        require(patched.isPresent(), Codes.CONFLICT);
        switch (live) {
            case Ensemble _ -> annotateEnsemble(patched.get().getAnnotations());
            case PersistentVolumeClaim _ -> change(cluster.pvc(name), patched.get());
            case Pod pod -> pod.setMetadata(patched.get());
            default -> {
                HasMetadata next = live instanceof Secret secret ? secret.edit().build() : live;
                next.setMetadata(patched.get());
                store(next, live.getMetadata().getUid());
            }
        }
        return get(kind, name);
    }

    private void annotateEnsemble(Map<String, String> annotations) {
        String mark = annotations.remove(Labels.FOUNDED);
        if (!Objects.equals(mark, cluster.bootstrapped)) {
            check(
                    cluster.isBootstrapped() || cluster.restore.committed().isPresent(),
                    "Marked as bootstrapped before bootstrap");
            cluster.restore.beforeEnsembleMark(mark);
        }
        cluster.bootstrapped = mark;
        cluster.annotations.clear();
        cluster.annotations.putAll(annotations);
    }

    private void change(ModelPvc pvc, ObjectMeta next) {
        check(
                cluster.isBootstrapped()
                        || pvc.staged()
                        || Objects.equals(
                                pvc.bootstrapMark(), next.getAnnotations().get(Labels.FOUNDED)),
                "Marked as bootstrapped before bootstrap");
        cluster.restore.beforeChange(pvc, next.getAnnotations());
        pvc.change(next);
    }

    @Override
    public void resize(String name, String size) {
        beforeWrite();
        ModelPvc pvc = cluster.pvc(name);
        require(!ClusterModel.FIXED.equals(pvc.className()), Codes.FORBIDDEN);
        pvc.setSize(size);
    }

    @Override
    public void delete(HasMetadata live) {
        beforeWrite();
        requireUnchanged(live);
        String name = live.getMetadata().getName();
        switch (live) {
            case Pod _ -> cluster.deletePod(id(name));
            case PersistentVolumeClaim _ -> deletePvc(id(name), cluster.pvc(name));
            case Job _ -> cluster.restore.onJobRetired();
            default -> cluster.objects.remove(key(live));
        }
    }

    private void deletePvc(int id, ModelPvc pvc) {
        if (pvc.staged()) {
            ModelPvc data = cluster.pvcs.get(id);
            check(
                    data == null || !data.staged() || data.bootstrapMark() == null,
                    "A PVC of a committed switch is deleted");
        } else if (!pvc.pending()) {
            check(!cluster.runs(id), "The PVC of a running member is deleted");
            check(pvc.toDelete() && !cluster.isMember(id), "A retained PVC with a volume is deleted");
        }
        if (cluster.restore.job.holds(pvc)) {
            pvc.terminate();
        } else {
            Stream.of(cluster.pvcs, cluster.logPvcs).forEach(all -> all.values().remove(pvc));
        }
    }

    @Override
    public boolean evict(String pod, String uid) {
        beforeWrite();
        ClusterModel.Member member = cluster.pods.get(id(pod));
        require(member != null && member.uid.equals(uid), Codes.CONFLICT);
        return cluster.evict(id(pod));
    }
}
