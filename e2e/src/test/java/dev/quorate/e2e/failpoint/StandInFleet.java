package dev.quorate.e2e.failpoint;

import dev.quorate.admin.RecentDigests;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Rollout;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A scheduler and kubelet for many ensembles of three simulated members in the namespace "default". It works from
 * watches, so that it costs the API server little.
 */
final class StandInFleet implements AutoCloseable {
    static final int MEMBERS = 3;

    private static final System.Logger LOG = System.getLogger(StandInFleet.class.getName());
    private static final int PERIOD_MS = 100;
    private static final int ADDRESSES_PER_NETWORK = 250;

    private record Running(String ensemble, int id, StandInMember member) {}

    private final KubernetesClient client;
    private final String network;
    private final SharedIndexInformer<Pod> pods;
    private final SharedIndexInformer<ConfigMap> configMaps;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, ModelMembers> ensembles = new ConcurrentHashMap<>();

    /** By the uid of the Pod. */
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    private int started;

    /** @param network the first two octets of the Pod addresses, on the loopback interface */
    StandInFleet(KubernetesClient client, String network) {
        this.client = client;
        this.network = network;
        StandInNode.create(client);
        pods = client.pods().inNamespace("default").inform();
        configMaps = client.configMaps().inNamespace("default").inform();
        var unused = timer.scheduleWithFixedDelay(this::sync, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    /** Returns an Ensemble that follows the rollout, in the wave of this tier. */
    static Ensemble ensemble(String name, String tier) {
        var spec = EnsembleSpec.of(MEMBERS, "", StorageSpec.defaults()).toBuilder()
                .rolloutName(Rollout.NAME)
                .build();
        var ensemble = Clusters.ensemble("default", name, spec);
        ensemble.getMetadata().getLabels().put("tier", tier);
        return ensemble;
    }

    ModelMembers members(String ensemble) {
        return Objects.requireNonNull(ensembles.get(ensemble));
    }

    /** Makes the members with the lowest ids hang. Member 1 is the leader. */
    void hang(String ensemble, int members) {
        running.values().stream()
                .filter(each -> each.ensemble.equals(ensemble) && each.id <= members)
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
        for (Pod pod : all) {
            try {
                run(pod);
            } catch (KubernetesClientException concurrent) {
                // The cache lags. The next round retries.
            } catch (RuntimeException failed) {
                LOG.log(Level.ERROR, "Sync failed; retrying", failed); // An exception would cancel the timer.
            }
        }
    }

    private void run(Pod pod) {
        String name = pod.getMetadata().getName();
        if (pod.isMarkedForDeletion()) {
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
        } else if (pod.getSpec().getNodeName() == null) {
            StandInNode.bind(client, pod);
        } else if (pod.getStatus().getPodIP() == null
                && configMaps.getStore().getByKey("default/" + DesiredState.admission(pod)) != null) {
            Running member = running.computeIfAbsent(pod.getMetadata().getUid(), uid -> start(pod));
            reportRunning(member.ensemble);
            StandInNode.reportReady(client, pod, member.member.ip());
        }
    }

    private Running start(Pod pod) {
        var env = new HashMap<String, String>();
        pod.getSpec()
                .getContainers()
                .getFirst()
                .getEnv()
                .forEach(variable -> env.put(variable.getName(), variable.getValue()));
        int id = Integer.parseInt(env.get("QUORATE_ID"));
        String cluster = Objects.requireNonNull(env.get("QUORATE_CLUSTER_ID"));
        String ensemble = Objects.requireNonNull(pod.getMetadata().getLabels().get(Labels.ENSEMBLE));
        ModelMembers members = ensembles.computeIfAbsent(ensemble, name -> {
            var bootstrapped = new ModelMembers();
            bootstrapped.bootstrap(MEMBERS);
            return bootstrapped;
        });
        String ip = network + "." + started / ADDRESSES_PER_NETWORK + "." + (1 + started % ADDRESSES_PER_NETWORK);
        started++;
        return new Running(ensemble, id, new StandInMember(ip, (path, body) -> switch (path) {
            case "/v1/status" -> new ModelMembers.Response(200, members.status(id, cluster, true));
            case "/v1/handover" -> members.handOver(id);
            case "/v1/level" -> members.raiseLevel(body);
            case "/commands/hash" -> ModelMembers.Response.of(200, new RecentDigests(List.of()));
            default -> ModelMembers.Response.error(404, "No such route");
        }));
    }

    private void stop(String podUid) {
        Running stopped = Objects.requireNonNull(running.remove(podUid));
        stopped.member.close();
        reportRunning(stopped.ensemble);
    }

    private void reportRunning(String ensemble) {
        members(ensemble)
                .running(running.values().stream()
                        .filter(each -> each.ensemble.equals(ensemble))
                        .map(Running::id)
                        .toList());
    }

    @Override
    public void close() {
        timer.close();
        pods.close();
        configMaps.close();
        running.values().forEach(each -> each.member.close());
    }
}
