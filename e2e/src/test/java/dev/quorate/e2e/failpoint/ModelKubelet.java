package dev.quorate.e2e.failpoint;

import dev.quorate.admin.RecentDigests;
import dev.quorate.admin.TlsStatus;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.e2e.RestoreResults;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A scheduler and kubelet for any number of ensembles in the namespace "default". It starts each Pod without delay as a
 * {@link StandInMember} that answers from its ensemble's {@link ModelMembers}. It also binds PVCs, and records each
 * bootstrap. It works from watches, so that it costs the API server little.
 */
final class ModelKubelet implements AutoCloseable {
    static final int MEMBERS = 3;

    /** The only backup that can be restored. */
    static final String BACKUP = "model.qbk";

    private static final System.Logger LOG = System.getLogger(ModelKubelet.class.getName());
    private static final int PERIOD_MS = 60;
    private static final int ADDRESSES_PER_NETWORK = 250;

    /**
     * What a member learns from its Pod.
     *
     * @param toldBootstrapped whether it is told that the ensemble exists
     */
    private record Identity(String ensemble, int id, String clusterId, String pvcUid, boolean toldBootstrapped) {
        static Identity of(Pod pod) {
            var env = new HashMap<String, String>();
            pod.getSpec().getContainers().getFirst().getEnv().forEach(each -> env.put(each.getName(), each.getValue()));
            return new Identity(
                    Objects.requireNonNull(pod.getMetadata().getLabels().get(Labels.ENSEMBLE)),
                    Integer.parseInt(env.get("QUORATE_ID")),
                    Objects.requireNonNull(env.get("QUORATE_CLUSTER_ID")),
                    Objects.requireNonNull(env.get("QUORATE_CLAIM_UID")),
                    "true".equals(pod.getMetadata().getAnnotations().get(Labels.FOUNDED)));
        }
    }

    private record Running(Identity identity, StandInMember member) {}

    private final KubernetesClient client;
    private final String network;
    private final int initialMembers;
    private final SharedIndexInformer<Pod> pods;
    private final SharedIndexInformer<ConfigMap> configMaps;
    private final SharedIndexInformer<PersistentVolumeClaim> pvcs;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("model-kubelet").daemon().factory());
    private final Map<String, ModelMembers> ensembles = new ConcurrentHashMap<>();
    /** By the uid of the Pod. */
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    private final Map<String, String> ipByPodName = new HashMap<>();
    private final Set<String> pvcUidsWithData = ConcurrentHashMap.newKeySet();
    private final Set<String> restoredPvcUids = ConcurrentHashMap.newKeySet();
    private final List<String> overlaps = new CopyOnWriteArrayList<>();
    private final List<String> bootstraps = new CopyOnWriteArrayList<>();
    private final Map<String, Long> polledAtNsByPvc = new ConcurrentHashMap<>();
    private volatile boolean reportsExits;
    private volatile CountDownLatch recoveryMayBeAnswered = new CountDownLatch(0);

    ModelKubelet(KubernetesClient client, String network) {
        this(client, network, MEMBERS);
    }

    /** @param network the first three octets of the first 250 Pod addresses. Further Pods get the following networks */
    ModelKubelet(KubernetesClient client, String network, int initialMembers) {
        this.client = client;
        this.network = network;
        this.initialMembers = initialMembers;
        StandInNode.create(client);
        pods = client.pods().inNamespace("default").inform();
        configMaps = client.configMaps().inNamespace("default").inform();
        pvcs = client.persistentVolumeClaims().inNamespace("default").inform();
        var _ = timer.scheduleWithFixedDelay(this::sync, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    ModelMembers members(String ensemble) {
        return ensembles.computeIfAbsent(ensemble, _ -> new ModelMembers());
    }

    /** Sets whether a deleted Pod's last status shows its exit. Otherwise it vanishes, as in a forced deletion. */
    void reportExits(boolean report) {
        reportsExits = report;
    }

    /** Delays the response to a recovery, which has already taken effect, until the latch opens. */
    void answerRecoveriesAfter(CountDownLatch event) {
        recoveryMayBeAnswered = event;
    }

    private static void await(CountDownLatch event) {
        try {
            event.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The cluster id of each bootstrap so far. */
    List<String> bootstraps() {
        return List.copyOf(bootstraps);
    }

    /** One entry for each start of a member while one of another cluster of its ensemble ran. */
    List<String> overlaps() {
        return List.copyOf(overlaps);
    }

    /** How long the least recently polled member has not been asked for its status. */
    Duration longestUnpolled() {
        return Duration.ofNanos(System.nanoTime() - Collections.min(polledAtNsByPvc.values()));
    }

    /** Makes the members with the lowest ids hang. Member 1 is the leader. */
    void hang(String ensemble, int members) {
        running.values().stream()
                .filter(each -> each.identity.ensemble.equals(ensemble) && each.identity.id <= members)
                .forEach(each -> each.member.hang());
    }

    /** Reports that the server of a Pod has just exited, and runs again. */
    void crash(String pod) {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        var container = new ContainerStatusBuilder()
                .withName(EnsembleNames.MEMBER_CONTAINER)
                .withReady(true)
                .withRestartCount(1)
                .withNewLastState()
                .withNewTerminated()
                .withExitCode(3)
                .withFinishedAt(now)
                .endTerminated()
                .endLastState()
                .build();
        client.pods()
                .inNamespace("default")
                .withName(pod)
                .editStatus(live -> new PodBuilder(live)
                        .editStatus()
                        .withContainerStatuses(container)
                        .endStatus()
                        .build());
    }

    private void sync() {
        List<Pod> all = pods.getStore().list();
        Set<String> living = all.stream()
                .filter(pod -> !pod.isMarkedForDeletion())
                .map(pod -> pod.getMetadata().getUid())
                .collect(Collectors.toSet());
        Set.copyOf(running.keySet()).stream()
                .filter(uid -> !living.contains(uid))
                .forEach(this::stop);
        pvcs.getStore().list().forEach(pvc -> attempt(() -> provision(pvc)));
        pvcs.getStore().list().forEach(pvc -> attempt(() -> restore(pvc)));
        all.forEach(pod -> attempt(() -> run(pod)));
    }

    private static void attempt(Runnable change) {
        try {
            change.run();
        } catch (KubernetesClientException concurrent) {
            // The cache lags, or the API server is down. The next round retries.
        } catch (RuntimeException failed) {
            LOG.log(Level.ERROR, "Sync failed; retrying", failed); // An exception would cancel the timer.
        }
    }

    /** Every volume gets the requested size. */
    private void provision(PersistentVolumeClaim pvc) {
        var wanted = pvc.getSpec().getResources().getRequests();
        if (pvc.getStatus() == null || !wanted.equals(pvc.getStatus().getCapacity())) {
            client.resource(pvc)
                    .editStatus(now -> new PersistentVolumeClaimBuilder(now)
                            .withNewStatus()
                            .withPhase("Bound")
                            .withCapacity(wanted)
                            .endStatus()
                            .build());
        }
    }

    /** Stands in for the Job of {@code spec.restore}, and for the reconciler that records its success. */
    private void restore(PersistentVolumeClaim pvc) {
        if (Labels.isStaged(pvc) && Labels.annotation(pvc, Labels.RESTORE).isPresent()) {
            restoredPvcUids.add(pvc.getMetadata().getUid());
            RestoreResults.recordSuccess(client, pvc, BACKUP);
        }
    }

    private void run(Pod pod) {
        String name = pod.getMetadata().getName();
        String node = pod.getSpec().getNodeName();
        if (node != null && !node.equals(StandInNode.NAME)) {
            return;
        }
        if (pod.isMarkedForDeletion()) {
            if (reportsExits) {
                StandInNode.reportExit(client, pod);
            }
            // The precondition protects the successor of the same name.
            client.raw(
                    "/api/v1/namespaces/default/pods/" + name,
                    "DELETE",
                    new DeleteOptionsBuilder()
                            .withGracePeriodSeconds(0L)
                            .withNewPreconditions()
                            .withUid(pod.getMetadata().getUid())
                            .endPreconditions()
                            .build());
        } else if (node == null) {
            StandInNode.bind(client, pod);
        } else if (!isReportedReady(pod) && isAdmitted(pod)) {
            Running started = running.computeIfAbsent(pod.getMetadata().getUid(), _ -> start(pod));
            if (!started.member.hangs()) {
                reportRunning(started.identity.ensemble);
                StandInNode.reportReady(client, pod, started.member.ip());
            }
        }
    }

    /** A kubelet also restores the condition after the operator has marked a member as unreachable. */
    private static boolean isReportedReady(Pod pod) {
        return pod.getStatus() != null
                && pod.getStatus().getPodIP() != null
                && pod.getStatus().getConditions().stream()
                        .noneMatch(condition -> "MemberUnreachable".equals(condition.getReason()));
    }

    /** Until then the container lacks a required variable. */
    private boolean isAdmitted(Pod pod) {
        return configMaps.getStore().getByKey("default/" + DesiredState.admission(pod)) != null;
    }

    private Running start(Pod pod) {
        var identity = Identity.of(pod);
        if (restoredPvcUids.remove(identity.pvcUid)) {
            members(identity.ensemble).restore(identity.id);
        }
        running.values().stream()
                .map(Running::identity)
                .filter(other ->
                        other.ensemble.equals(identity.ensemble) && !other.clusterId.equals(identity.clusterId))
                .forEach(other -> overlaps.add(identity + " beside " + other));
        String ip = ipByPodName.computeIfAbsent(pod.getMetadata().getName(), _ -> address(ipByPodName.size()));
        StandInCertificate certificate = StandInCertificate.of(client, pod, identity.ensemble);
        return new Running(
                identity,
                new StandInMember(
                        ip, certificate.context(), (path, body) -> answer(identity, certificate.status(), path, body)));
    }

    private String address(int index) {
        int third = network.lastIndexOf('.') + 1;
        int subnet = Integer.parseInt(network.substring(third)) + index / ADDRESSES_PER_NETWORK;
        return network.substring(0, third) + subnet + "." + (1 + index % ADDRESSES_PER_NETWORK);
    }

    private ModelMembers.Response answer(Identity member, TlsStatus tls, String path, String body) {
        ModelMembers members = members(member.ensemble);
        return switch (path) {
            case "/v1/status" -> new ModelMembers.Response(200, status(member, tls, members));
            case "/v1/reconfig" -> members.reconfig(body);
            case "/v1/handover" -> members.handOver(member.id);
            case "/v1/level" -> members.raiseLevel(body);
            case "/v1/recover" -> {
                var response = members.recover(member.id, body);
                await(recoveryMayBeAnswered);
                yield response;
            }
            case "/commands/hash" -> ModelMembers.Response.of(200, new RecentDigests(List.of()));
            default -> ModelMembers.Response.error(404, "No such route");
        };
    }

    private String status(Identity member, TlsStatus tls, ModelMembers members) {
        polledAtNsByPvc.put(member.pvcUid, System.nanoTime());
        if (member.toldBootstrapped && !members.voters().isEmpty()) {
            pvcUidsWithData.add(member.pvcUid); // It catches up from the others.
        }
        return members.status(member.id, member.clusterId, pvcUidsWithData.contains(member.pvcUid), tls);
    }

    private void stop(String podUid) {
        Running stopped = Objects.requireNonNull(running.remove(podUid));
        stopped.member.close();
        reportRunning(stopped.identity.ensemble);
    }

    /** Bootstraps if all initial members run with empty disks, and none was told that the ensemble exists. */
    private void reportRunning(String ensemble) {
        List<Identity> all = running.values().stream()
                .map(Running::identity)
                .filter(each -> each.ensemble.equals(ensemble))
                .toList();
        if (all.size() == initialMembers
                && all.stream().noneMatch(each -> each.toldBootstrapped || pvcUidsWithData.contains(each.pvcUid))) {
            bootstraps.add(all.stream().map(Identity::clusterId).distinct().collect(Collectors.joining(" and ")));
            members(ensemble).bootstrap(initialMembers);
            all.forEach(each -> pvcUidsWithData.add(each.pvcUid));
        }
        members(ensemble).running(all.stream().map(Identity::id).toList());
    }

    @Override
    public void close() {
        timer.close();
        pods.close();
        configMaps.close();
        pvcs.close();
        running.values().forEach(each -> each.member.close());
    }
}
